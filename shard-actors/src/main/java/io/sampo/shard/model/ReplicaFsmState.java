package io.sampo.shard.model;

/**
 * The state of one replica's FSM.
 *
 * @param versionVector the stamped operations that it has
 * @param latestHlt the largest hybrid logical timestamp that it has seen; new ones must be larger
 * @param lastOperation sequence number of its last event
 * @param coverage where in its WAL the operations start that other replicas may be missing
 */
public record ReplicaFsmState(
    ReplicaState state,
    VersionVector versionVector,
    long latestHlt,
    long lastOperation,
    VersionToWalOffsetIndex coverage) {
  /** The state of a newly created replica. */
  public static final ReplicaFsmState NEW =
      new ReplicaFsmState(
          ReplicaState.INITIALIZING, VersionVector.NONE, 0, 0, VersionToWalOffsetIndex.NONE);

  /**
   * Returns the state after this replica's data is replaced by a copy of another replica. The
   * result takes over the version vector of {@code other}, although the local WAL lacks those
   * operations.
   */
  public ReplicaFsmState adopting(ReplicaFsmState other) {
    return new ReplicaFsmState(
        state,
        other.versionVector,
        Math.max(latestHlt, other.latestHlt),
        lastOperation,
        VersionToWalOffsetIndex.NONE.emptied(lastOperation).merged(other.versionVector));
  }

  /** Returns the state after an event that changes the replica state. */
  public ReplicaFsmState after(long operation, ReplicaState next) {
    return new ReplicaFsmState(next, versionVector, latestHlt, operation, coverage);
  }

  /** Returns the state after event number {@code operation}, with version vector {@code now}. */
  public ReplicaFsmState after(
      long operation, VersionVector now, long hlt, VersionToWalOffsetIndex covered) {
    return new ReplicaFsmState(
        state, now, Math.max(latestHlt, hlt), operation, covered.after(operation, now));
  }
}
