package io.sampo.cluster.backup.restore;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.RestoreEntry;
import io.sampo.runtime.SystemScheduler;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardId;
import java.time.Duration;
import java.util.UUID;
import java.util.function.Predicate;

/**
 * One attempt at a step of a restore, on the peer that has the source.
 *
 * @param isDurable false beside peers of an earlier release, when {@code restore} is not in the
 *     catalog and a crash ends it
 */
record RestoreRun(
    Catalog catalog,
    UUID collection,
    RestoreEntry restore,
    RestoreSource source,
    boolean isDurable) {
  private static final Duration POLL = Duration.ofMillis(20);

  RestorePlan plan() {
    return source.plans().get(restore.job().position());
  }

  /** Returns the collection as it is now. Throws if the step must not change it any more. */
  CollectionEntry entry() {
    var entry =
        catalog
            .state()
            .collection(collection)
            .orElseThrow(
                () ->
                    new RejectedException(
                        new Rejection.NotFound("A collection was deleted during its restore")));
    if (isDurable
        && entry.runningRestore().filter(now -> now.since() == restore.since()).isEmpty()) {
      throw new RejectedException(new Rejection.Precondition("this step of the restore is over"));
    }
    // The catalog rejects such a resharding if it knows the restore.
    if (entry.lastResharding() > restore.started()) {
      throw new RejectedException(
          new Rejection.Precondition(
              "a resharding of collection %s started during its restore, which may have left points in the wrong shards"
                  .formatted(entry.name())));
    }
    return entry;
  }

  /** Blocks until the condition holds, and returns false if it does not in time. */
  boolean await(Duration limit, Predicate<CollectionEntry> condition) {
    var scheduler = SystemScheduler.INSTANCE;
    long start = scheduler.nanoTime();
    while (!condition.test(entry())) {
      if (scheduler.nanoTime() - start > limit.toNanos()
          || Thread.currentThread().isInterrupted()) {
        return false;
      }
      scheduler.pause(POLL).join();
    }
    return true;
  }

  static RejectedException unavailable(ShardId shard, String why) {
    return new RejectedException(
        new Rejection.ShardUnavailable("shard %s is not restored: %s".formatted(shard, why)));
  }
}
