package io.sampo.cluster.control.metadata;

/** The result of applying a Raft log operation. */
public sealed interface RaftLogResult {
  /** The operation was applied. */
  record Done() implements RaftLogResult {}

  /** The caller is now the journal's only writer, with {@code epoch} as its fencing token. */
  record Acquired(long epoch, long sequence) implements RaftLogResult {}

  /** The append was rejected: a coordinator with a newer epoch now writes the catalog. */
  record Fenced(long epoch) implements RaftLogResult {}

  /**
   * The operation was rejected because it was based on outdated state. Its journal sequence number,
   * Pekko cluster generation or Raft member id is no longer current.
   */
  record Conflict(long current) implements RaftLogResult {}
}
