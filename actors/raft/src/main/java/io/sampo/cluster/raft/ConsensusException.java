package io.sampo.cluster.raft;

/** The failure of a Raft operation. Its kind tells the caller whether a retry is safe. */
public final class ConsensusException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final Kind kind;

  /** The outcome of the failed operation. */
  public enum Kind {
    /** Not applied, because this member is not the leader. Retry on the leader. */
    NOT_LEADER,
    /** Not applied, because of a temporary condition. Safe to retry. */
    NOT_NOW,
    /** Indeterminate: the operation may have been applied, or may still be. */
    UNKNOWN,
    /** Not applied, because the operation is invalid. A retry fails too. */
    REFUSED
  }

  public ConsensusException(Kind kind, String message) {
    super(message);
    this.kind = kind;
  }

  public Kind kind() {
    return kind;
  }
}
