package io.sampo.cluster.wire;

/** Thrown if a request failed on another peer, or the connection to that peer failed. */
public final class PeerRequestException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public PeerRequestException(String why) {
    super(why);
  }
}
