package io.sampo.cluster.metadata;

/** The result of applying a Raft log operation. */
public sealed interface LogAnswer {
  /** The operation was applied. */
  record Done() implements LogAnswer {}

  /**
   * The caller now owns the journal, and has its full content once this entry is applied locally.
   */
  record Acquired(long epoch, long sequence) implements LogAnswer {}

  /** Rejected, because another coordinator has acquired the journal. */
  record Fenced(long epoch) implements LogAnswer {}

  /**
   * Rejected, because the operation is based on an outdated sequence, generation or incarnation
   * number.
   */
  record Conflict(long current) implements LogAnswer {}
}
