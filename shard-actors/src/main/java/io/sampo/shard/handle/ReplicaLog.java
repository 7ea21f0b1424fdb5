package io.sampo.shard.handle;

import io.sampo.shard.model.ReplicaFsmState;
import io.sampo.shard.model.ReplicaPosition;
import io.sampo.shard.model.VersionToWalOffsetIndex;
import io.sampo.shard.model.VersionVector;
import io.sampo.shard.model.WalDelta;
import java.util.concurrent.CompletionStage;

/**
 * What a local replica has written to its WAL. A closed replica responds from its summary, and
 * opens only for its operations and its FSM state. Thread-safe.
 */
public interface ReplicaLog {
  /** Returns the last WAL event's sequence number; 0 if there is none or before the replay. */
  long lastOperation();

  /**
   * Returns the version vector of the replicated operations that this replica has logged. It is
   * empty until the WAL has been replayed.
   */
  VersionVector versionVector();

  /** Returns the checkpoints of the WAL. A closed replica has none in memory. */
  default VersionToWalOffsetIndex checkpoints() {
    return VersionToWalOffsetIndex.NONE;
  }

  /** Returns true if the replica has been closed before, and has received no operation since. */
  default boolean isUnchangedSinceClosing() {
    return false;
  }

  /** Returns the position after all events logged so far. */
  default CompletionStage<ReplicaPosition> position() {
    return fsmState().thenApply(ReplicaFsmState::position);
  }

  /** Opens the replica, and returns the FSM state after all events logged so far. */
  CompletionStage<ReplicaFsmState> fsmState();

  /**
   * Returns the operations that a replica with version vector {@code known} is missing.
   *
   * @param maxBytes approximate size limit; a single operation may exceed it
   */
  CompletionStage<WalDelta> missing(VersionVector known, long maxBytes);

  /**
   * Returns the operations logged after sequence number {@code operation}, up to about {@code
   * maxBytes}. Returns {@code Truncated} if the replica's state has changed since.
   */
  CompletionStage<WalDelta> loggedAfter(long operation, long maxBytes);

  /** Completes when all operations logged so far, and the catalog's schema, are applied. */
  CompletionStage<Void> settled();
}
