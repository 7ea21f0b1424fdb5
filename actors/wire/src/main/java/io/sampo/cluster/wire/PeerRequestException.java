package io.sampo.cluster.wire;

import io.sampo.storage.model.OutageException;

/** Thrown if a request failed on another peer, or the connection to that peer failed. */
public final class PeerRequestException extends OutageException {
  private static final long serialVersionUID = 1;

  private final boolean silent;
  private final boolean mayHaveArrived;

  public PeerRequestException(String reason) {
    this(reason, false, true);
  }

  private PeerRequestException(String reason, boolean silent, boolean mayHaveArrived) {
    super(reason);
    this.silent = silent;
    this.mayHaveArrived = mayHaveArrived;
  }

  /** Returns the error of a request that never left this process. */
  public static PeerRequestException notSent(String reason) {
    return new PeerRequestException(reason, false, false);
  }

  static PeerRequestException silent(long member, boolean mayHaveArrived) {
    return new PeerRequestException(
        Hello.name(member) + " sends no heartbeats", true, mayHaveArrived);
  }

  /** A request that does not need the disk may be repeated, like one to a suspected peer. */
  static PeerRequestException stalled(long member, boolean needsDisk) {
    return new PeerRequestException(
        "the disk of " + Hello.name(member) + " hangs or has failed", !needsDisk, true);
  }

  /** Returns true if the peer is only suspected: it may be paused or short of CPU, not down. */
  public boolean isSilent() {
    return silent;
  }

  /**
   * Returns false only if the request never left this process and never will: no connection could
   * be opened, or it was rejected before it was queued.
   */
  public boolean mayHaveArrived() {
    return mayHaveArrived;
  }
}
