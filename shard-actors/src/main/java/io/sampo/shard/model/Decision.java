package io.sampo.shard.model;

import io.sampo.storage.model.Rejection;

/** The replica state machine's decision on a command. */
public sealed interface Decision {
  /** The command produces this event. */
  record Accepted(ReplicaEvent event) implements Decision {}

  /** The command is not allowed; the caller gets the error. */
  record Rejected(Rejection why) implements Decision {}

  /** The command is a duplicate or changes nothing. */
  record Ignored(String why) implements Decision {}
}
