package io.sampo.cluster.backup.restore;

import io.sampo.cluster.backup.task.BackupContext;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.RestoreEntry;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.ShardId;
import java.time.Duration;
import java.util.UUID;
import java.util.function.Predicate;

/** One attempt at a step of a restore, on the peer that has the source. */
record RestoreRun(
    BackupContext context, UUID collection, RestoreEntry restore, RestoreSource source) {
  private static final Duration POLL = Duration.ofMillis(20);

  RestorePlan plan() {
    return source.outline().plans().get(restore.job().position());
  }

  RestoreSource.Retention retention() {
    return source.outline().retention();
  }

  /** Returns the collection as it is now. Throws if the step must not change it any more. */
  CollectionEntry entry() {
    var entry =
        context
            .state()
            .collection(collection)
            .orElseThrow(
                () -> RejectedException.notFound("A collection was deleted during its restore"));
    if (entry.runningRestore().filter(now -> now.since() == restore.since()).isEmpty()) {
      throw RejectedException.precondition("this step of the restore is over");
    }
    return entry;
  }

  /** Blocks until the condition holds, and returns false if it does not in time. */
  boolean await(Duration limit, Predicate<CollectionEntry> condition) {
    return context.scheduler().pollUntil(limit, POLL, () -> condition.test(entry()));
  }

  static RejectedException unavailable(ShardId shard, String reason) {
    return RejectedException.shardUnavailable(
        "shard %s is not restored: %s".formatted(shard, reason));
  }
}
