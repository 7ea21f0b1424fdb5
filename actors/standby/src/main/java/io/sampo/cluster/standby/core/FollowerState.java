package io.sampo.cluster.standby.core;

import io.sampo.cluster.control.catalog.model.Checkpoint;

/**
 * The state of one collection's follower.
 *
 * @param current the progress so far; its floor may be ahead of the committed one
 * @param action what the follower does next
 * @param failures the failed actions since the follower last made progress
 * @param drained true if the source is fenced, and the collection has all of its writes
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
   * @param atMillis when it was committed
   * @param agingFloor a floor that was already committed at {@code agingMillis}. Once it is old
   *     enough, replicas may purge up to it.
   * @param outdated true if points were merged since the commit. A different cursor does not show
   *     that, because a cursor also changes with the source's catalog index, which is not worth a
   *     commit for each idle collection.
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
