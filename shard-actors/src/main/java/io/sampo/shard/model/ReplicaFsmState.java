package io.sampo.shard.model;

/**
 * The state of one replica's state machine.
 *
 * @param versionVector identifies the replicated operations that the replica has
 * @param latestHlt the largest hybrid logical timestamp seen so far; new ones must be larger
 * @param lastOperation the sequence number of the last WAL event
 * @param coverage an index that finds the WAL position from which another replica can catch up
 * @param receipts identifies the writes that must not run again
 */
public record ReplicaFsmState(
    ReplicaState state,
    VersionVector versionVector,
    long latestHlt,
    long lastOperation,
    VersionToWalOffsetIndex coverage,
    Receipts receipts) {

  /** The state of a newly created replica. */
  public static final ReplicaFsmState NEW =
      new ReplicaFsmState(
          ReplicaState.INITIALIZING,
          VersionVector.NONE,
          0,
          0,
          VersionToWalOffsetIndex.NONE,
          Receipts.NONE);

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
        VersionToWalOffsetIndex.NONE.emptied(lastOperation).merged(other.versionVector),
        other.receipts);
  }

  /**
   * Returns a copy in which the replica state is {@code next} and the last WAL sequence number is
   * {@code operation}.
   */
  public ReplicaFsmState after(long operation, ReplicaState next) {
    return new ReplicaFsmState(next, versionVector, latestHlt, operation, coverage, receipts);
  }

  public ReplicaPosition position() {
    return new ReplicaPosition(versionVector, latestHlt);
  }

  public ReplicaFsmState with(Receipts changed) {
    return new ReplicaFsmState(state, versionVector, latestHlt, lastOperation, coverage, changed);
  }

  /**
   * Returns a copy that is advanced to WAL sequence number {@code operation} and has the version
   * vector {@code now}.
   */
  public ReplicaFsmState after(
      long operation, VersionVector now, long hlt, VersionToWalOffsetIndex covered) {
    return new ReplicaFsmState(
        state, now, Math.max(latestHlt, hlt), operation, covered.after(operation, now), receipts);
  }
}
