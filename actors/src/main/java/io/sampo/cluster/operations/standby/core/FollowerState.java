package io.sampo.cluster.operations.standby.core;

import io.sampo.cluster.control.catalog.model.Checkpoint;

/**
 * The state of one collection's follower.
 *
 * @param current what has been applied; its floor may be ahead of the saved one
 * @param drained true if the collection has every write of a source that accepts no more
 */
public record FollowerState(
    Checkpoint current, Saved saved, FollowerAction action, int failures, boolean drained) {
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
    var unsaved =
        new Saved(
            saved.checkpoint(), saved.atMillis(), saved.agingFloor(), saved.agingMillis(), true);
    return new FollowerState(current, unsaved, action, failures, drained);
  }

  FollowerState with(Checkpoint changed) {
    return new FollowerState(changed, saved, action, failures, drained);
  }

  FollowerState then(FollowerAction next) {
    return new FollowerState(current, saved, next, failures, drained);
  }
}
