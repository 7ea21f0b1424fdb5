package io.sampo.cluster.backup.restore;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.RestoreEntry;
import io.sampo.runtime.Scheduler;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardId;
import java.time.Duration;
import java.util.UUID;
import java.util.function.Predicate;

/** One attempt at a step of a restore, on the peer that has the source. */
record RestoreRun(
    Catalog catalog,
    UUID collection,
    RestoreEntry restore,
    RestoreSource source,
    Scheduler scheduler) {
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
            .orElseThrow(() ->
                new RejectedException(
                    new Rejection.NotFound("A collection was deleted during its restore")));
    if (entry.runningRestore().filter(now -> now.since() == restore.since()).isEmpty()) {
      throw new RejectedException(new Rejection.Precondition("this step of the restore is over"));
    }
    return entry;
  }

  /** Blocks until the condition holds, and returns false if it does not in time. */
  boolean await(Duration limit, Predicate<CollectionEntry> condition) {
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

  static RejectedException unavailable(ShardId shard, String reason) {
    return new RejectedException(
        new Rejection.ShardUnavailable("shard %s is not restored: %s".formatted(shard, reason)));
  }
}
