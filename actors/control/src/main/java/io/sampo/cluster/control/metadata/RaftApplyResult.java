package io.sampo.cluster.control.metadata;

import com.fasterxml.jackson.annotation.JsonProperty;

public sealed interface RaftApplyResult {
  /** The operation was applied. */
  record Done() implements RaftApplyResult {}

  /** The caller is now the journal's only writer. */
  record Acquired(@JsonProperty("epoch") long fencingToken, long sequence)
      implements RaftApplyResult {}

  /** The append was rejected: a coordinator with a newer fencing token now writes the catalog. */
  record Fenced(@JsonProperty("epoch") long fencingToken) implements RaftApplyResult {}

  /**
   * The operation was rejected because it was based on outdated state. Its journal sequence number,
   * Pekko cluster generation or Raft member id is no longer current.
   */
  record Conflict(long current) implements RaftApplyResult {}
}
