package io.sampo.shard.model;

import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation;

public sealed interface ReplicaCommand {
  /** Appends an operation to the WAL. */
  record Append(Stamp stamp, UpdateOperation update, Admission admission, WriteTag tag)
      implements ReplicaCommand {

    public Append(Stamp stamp, UpdateOperation update, boolean forced) {
      this(stamp, update, forced ? Admission.FORCED : Admission.NORMAL, WriteTag.NONE);
    }
  }

  /** When a replica accepts an operation. */
  enum Admission {
    /** Only in a state that accepts writes. */
    NORMAL,
    /** In every state. */
    FORCED,
    /** In every state, but an in-sync replica must have the writer's previous operation. */
    IN_ORDER
  }

  /** Sets the replica's state to the one committed through Raft. */
  record SetState(ReplicaState state) implements ReplicaCommand {}

  /**
   * Records that all points of another replica were merged into this one. {@code versionVector} is
   * the other replica's version vector.
   */
  record Adopt(VersionVector versionVector, long latestHlt) implements ReplicaCommand {}
}
