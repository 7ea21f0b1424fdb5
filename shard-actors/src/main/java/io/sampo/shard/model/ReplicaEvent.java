package io.sampo.shard.model;

import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation;

/**
 * An event in a replica's WAL. {@code operation} is its journal sequence number, which starts at 1
 * and has no gaps except before {@link RestartedEmpty}.
 */
public sealed interface ReplicaEvent {
  long operation();

  /** An update was appended to the WAL. It is applied to the storage engine afterwards. */
  record OperationLogged(long operation, Stamp stamp, UpdateOperation update, WriteTag tag)
      implements ReplicaEvent {

    public OperationLogged(long operation, Stamp stamp, UpdateOperation update) {
      this(operation, stamp, update, WriteTag.NONE);
    }

    /**
     * Returns true for a conditional update that an elected leader has ordered. The leading chunks
     * of a large one have no receipt.
     */
    public boolean isCondition() {
      return tag.epoch() > 0
          && !(update instanceof UpdateOperation.MergePoints)
          && !update.equals(ReplicaWriteRequest.NO_OP)
          && tag.receipts().stream().allMatch(receipt -> receipt.effect().changed() != null);
    }
  }

  /** The replica's state changed, following a decision that Raft committed. */
  record StateChanged(long operation, ReplicaState from, ReplicaState to) implements ReplicaEvent {}

  /**
   * The replica's data was deleted, and the replica restarted empty. Its earlier operations survive
   * on other replicas. This is the only event that may follow a gap in the WAL sequence numbers.
   */
  record RestartedEmpty(long operation) implements ReplicaEvent {}

  /**
   * All points of another replica were merged into this one. This replica now has every operation
   * in {@code versionVector}.
   */
  record Adopted(long operation, VersionVector versionVector, long latestHlt)
      implements ReplicaEvent {}
}
