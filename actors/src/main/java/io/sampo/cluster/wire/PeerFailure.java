package io.sampo.cluster.wire;

/** Thrown if a request failed on another peer, or the connection to that peer failed. */
public final class PeerFailure extends RuntimeException {
  private static final long serialVersionUID = 1;

  public PeerFailure(String why) {
    super(why);
  }
}
