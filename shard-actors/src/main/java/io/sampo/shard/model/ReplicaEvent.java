package io.sampo.shard.model;

import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation;

/**
 * An event in a replica's WAL. {@code operation} is its journal sequence number, which starts at 1
 * and has no gaps except before {@link RestartedEmpty}.
 */
public sealed interface ReplicaEvent {
  long operation();

  /** An operation was logged. It is applied afterwards. */
  record OperationLogged(long operation, Stamp stamp, UpdateOperation update)
      implements ReplicaEvent {}

  /** The replica changed to a committed state. */
  record StateChanged(long operation, ReplicaState from, ReplicaState to) implements ReplicaEvent {}

  /**
   * The replica's data was deleted, and it continues empty with the next sequence number. Other
   * replicas retain its operations. This is the only event that may skip numbers.
   */
  record RestartedEmpty(long operation) implements ReplicaEvent {}

  /** The points of another replica were merged, so this replica now covers its version vector. */
  record Adopted(long operation, VersionVector versionVector, long latestHlt)
      implements ReplicaEvent {}
}
