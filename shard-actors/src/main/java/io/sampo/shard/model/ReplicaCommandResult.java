package io.sampo.shard.model;

import io.sampo.storage.model.Rejection;

/** The replica state machine's decision on a command. */
public sealed interface ReplicaCommandResult {
  /** The command produces this event. */
  record Accepted(ReplicaEvent event) implements ReplicaCommandResult {}

  /** The command is not allowed; the caller gets the error. */
  record Rejected(Rejection rejection) implements ReplicaCommandResult {}

  /** The command is a duplicate or changes nothing. */
  record Ignored(String reason) implements ReplicaCommandResult {}
}
