package io.sampo.shard.model;

import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation;

public sealed interface ReplicaCommand {
  /**
   * Appends an operation to the WAL. If {@code forced} is true, the operation is accepted even in a
   * replica state that rejects writes.
   */
  record Append(Stamp stamp, UpdateOperation update, boolean forced) implements ReplicaCommand {}

  /** Sets the replica's state to the one committed through Raft. */
  record SetState(ReplicaState state) implements ReplicaCommand {}

  /**
   * Records that all points of another replica were merged into this one. {@code versionVector} is
   * the other replica's version vector.
   */
  record Adopt(VersionVector versionVector, long latestHlt) implements ReplicaCommand {}
}
