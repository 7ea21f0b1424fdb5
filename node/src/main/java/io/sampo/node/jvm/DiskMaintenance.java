package io.sampo.node.jvm;

import io.sampo.storage.io.DiskBudget;
import io.sampo.storage.io.Unmapper;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.actor.typed.ActorSystem;

/** Keeps the ballast of a node's {@link DiskBudget}, and sweeps each busy {@link Unmapper}. */
public final class DiskMaintenance {
  private static final Duration BALLAST_INTERVAL = Duration.ofSeconds(5);
  private static final Duration SWEEP_INTERVAL = Duration.ofSeconds(1);

  private static final AtomicBoolean IS_SWEEPING = new AtomicBoolean();

  private DiskMaintenance() {}

  /** Starts timers that end with the actor system. */
  public static void start(ActorSystem<?> system, DiskBudget budget) {
    repeat(system, BALLAST_INTERVAL, budget::maintain);
    repeat(system, SWEEP_INTERVAL, DiskMaintenance::startSweep);
  }

  private static void repeat(ActorSystem<?> system, Duration interval, Runnable task) {
    var _ =
        system
            .scheduler()
            .scheduleWithFixedDelay(interval, interval, task, system.executionContext());
  }

  /** A sweep has its own thread, because freeing a large file can take seconds. */
  private static void startSweep() {
    if (!Unmapper.busy().isEmpty() && IS_SWEEPING.compareAndSet(false, true)) {
      Thread.ofPlatform().daemon().name("sampo-unmap").start(DiskMaintenance::sweep);
    }
  }

  private static void sweep() {
    try {
      Unmapper.busy().forEach(Unmapper::sweep);
    } finally {
      IS_SWEEPING.set(false);
    }
  }
}
