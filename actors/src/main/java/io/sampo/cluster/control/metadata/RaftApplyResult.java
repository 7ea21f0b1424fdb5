package io.sampo.cluster.control.metadata;

public sealed interface RaftApplyResult {
  /** The operation was applied. */
  record Done() implements RaftApplyResult {}

  /** The caller is now the journal's only writer, with {@code epoch} as its fencing token. */
  record Acquired(long epoch, long sequence) implements RaftApplyResult {}

  /** The append was rejected: a coordinator with a newer epoch now writes the catalog. */
  record Fenced(long epoch) implements RaftApplyResult {}

  /**
   * The operation was rejected because it was based on outdated state. Its journal sequence number,
   * Pekko cluster generation or Raft member id is no longer current.
   */
  record Conflict(long current) implements RaftApplyResult {}
}
