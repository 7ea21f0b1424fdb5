package io.sampo.cluster.operations.snapshot.restore;

import io.sampo.shard.actor.SystemClockScheduler;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/** Waits for a step of a shard's restore. */
public final class RestoreWait {
  private static final Duration POLL = Duration.ofMillis(20);

  private RestoreWait() {}

  /** Blocks until the condition holds, or fails the restore with the reason {@code otherwise}. */
  public static void until(
      ReplicaId id, String otherwise, Duration limit, BooleanSupplier condition) {
    var scheduler = SystemClockScheduler.INSTANCE;
    long start = scheduler.nanoTime();
    while (!condition.getAsBoolean()) {
      if (scheduler.nanoTime() - start > limit.toNanos()) {
        throw new RejectedException(
            new Rejection.ShardUnavailable(
                "shard %s is not restored: %s; restore it again".formatted(id.shard(), otherwise)));
      }
      scheduler.pause(POLL).join();
    }
  }
}
