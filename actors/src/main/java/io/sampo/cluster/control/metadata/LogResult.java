package io.sampo.cluster.control.metadata;

/** The result of applying a Raft log operation. */
public sealed interface LogResult {
  /** The operation was applied. */
  record Done() implements LogResult {}

  /** The caller owns the journal, and has all of it once this entry is applied locally. */
  record Acquired(long epoch, long sequence) implements LogResult {}

  /** Rejected, because another coordinator has acquired the journal. */
  record Fenced(long epoch) implements LogResult {}

  /** The operation was rejected for an outdated sequence, generation or incarnation number. */
  record Conflict(long current) implements LogResult {}
}
