package io.sampo.cluster.standby.core;

import io.sampo.cluster.control.catalog.model.Checkpoint;

/**
 * The state of one collection's follower.
 *
 * @param current what has been applied; its floor may be ahead of the saved one
 * @param drained true if the collection has every write of a source that accepts no more
 * @param latestHlt the latest stamp that this follower has read
 */
public record FollowerState(
    Checkpoint current,
    Saved saved,
    FollowerAction action,
    int failures,
    boolean drained,
    long latestHlt) {
  /**
   * The last committed checkpoint.
   *
   * @param agingFloor a floor that has been committed since {@code agingMillis}
   * @param outdated true if points were merged since. A cursor also changes with the source's
   *     catalog, which is not worth a commit for each idle collection.
   */
  public record Saved(
      Checkpoint checkpoint, long atMillis, long agingFloor, long agingMillis, boolean outdated) {}

  FollowerState afterMerge() {
    return with(
        new Saved(
            saved.checkpoint(), saved.atMillis(), saved.agingFloor(), saved.agingMillis(), true));
  }

  FollowerState afterReading(long hlt) {
    return new FollowerState(current, saved, action, failures, drained, Math.max(latestHlt, hlt));
  }

  FollowerState with(Checkpoint changed) {
    return new FollowerState(changed, saved, action, failures, drained, latestHlt);
  }

  FollowerState with(Saved changed) {
    return new FollowerState(current, changed, action, failures, drained, latestHlt);
  }

  FollowerState withOutcome(int failuresInRow, boolean isDrained) {
    return new FollowerState(current, saved, action, failuresInRow, isDrained, latestHlt);
  }

  public FollowerState then(FollowerAction next) {
    return new FollowerState(current, saved, next, failures, drained, latestHlt);
  }
}
