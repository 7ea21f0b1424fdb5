package io.sampo.shard.model;

/**
 * The state of one replica's FSM.
 *
 * @param versionVector the stamped operations that it has
 * @param latestHlt the largest hybrid logical timestamp that it has seen; new ones must be larger
 * @param lastOperation sequence number of its last event
 * @param coverage where in its WAL the operations start that other replicas may be missing
 */
public record Replica(
    ReplicaState state,
    VersionVector versionVector,
    long latestHlt,
    long lastOperation,
    Coverage coverage) {
  /** The state of a newly created replica. */
  public static final Replica NEW =
      new Replica(ReplicaState.INITIALIZING, VersionVector.NONE, 0, 0, Coverage.NONE);

  /**
   * Returns the state after this replica's points are replaced by another's. It then has that
   * replica's operations, but none of them in its own WAL.
   */
  public Replica adopting(Replica other) {
    return new Replica(
        state,
        other.versionVector,
        Math.max(latestHlt, other.latestHlt),
        lastOperation,
        Coverage.NONE.emptied(lastOperation).merged(other.versionVector));
  }

  /** Returns the state after an event that changes the replica state. */
  public Replica after(long operation, ReplicaState next) {
    return new Replica(next, versionVector, latestHlt, operation, coverage);
  }

  /** Returns the state after an event that advances the version vector. */
  public Replica after(long operation, VersionVector now, long hlt, Coverage covered) {
    return new Replica(
        state, now, Math.max(latestHlt, hlt), operation, covered.after(operation, now));
  }
}
