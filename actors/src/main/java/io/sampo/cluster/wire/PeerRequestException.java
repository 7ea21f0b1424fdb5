package io.sampo.cluster.wire;

/** Thrown if a request failed on another peer, or the connection to that peer failed. */
public final class PeerRequestException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final boolean silent;

  public PeerRequestException(String why) {
    this(why, false);
  }

  private PeerRequestException(String why, boolean silent) {
    super(why);
    this.silent = silent;
  }

  static PeerRequestException silent(PeerAddress peer) {
    return new PeerRequestException(peer + " sends no heartbeats", true);
  }

  /** Returns true if the peer is only suspected: it may be paused or short of CPU, not down. */
  public boolean isSilent() {
    return silent;
  }
}
