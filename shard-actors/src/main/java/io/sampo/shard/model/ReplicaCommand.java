package io.sampo.shard.model;

import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation;

/** A command to the replica state machine. */
public sealed interface ReplicaCommand {
  /** Logs an operation; if {@code forced}, even in a state that rejects writes. */
  record Append(Stamp stamp, UpdateOperation update, boolean forced) implements ReplicaCommand {}

  /** Sets the replica's state to the one committed through Raft. */
  record SetState(ReplicaState state) implements ReplicaCommand {}

  /** Records that all points of another replica, which had this version vector, were merged in. */
  record Adopt(VersionVector versionVector, long latestHlt) implements ReplicaCommand {}
}
