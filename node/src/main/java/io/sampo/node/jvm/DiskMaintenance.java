package io.sampo.node.jvm;

import io.sampo.storage.io.DiskBudget;
import io.sampo.storage.io.LocalDisk;
import java.time.Duration;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Keeps the ballast of a node's {@link DiskBudget}, and collects garbage when its disk needs that.
 * A deleted file keeps its space until a collection unmaps it, and the periodic ones take minutes.
 */
public final class DiskMaintenance {
  private static final Duration INTERVAL = Duration.ofSeconds(5);

  /** A collection stops the process, so the next waits this many times as long as it took. */
  private static final int PAUSE_PER_COLLECTION = 50;

  /** A read may still use a deleted file during the first collection. */
  private static final int COLLECTIONS_PER_RELEASE = 2;

  private final DiskBudget budget;
  private long releases = LocalDisk.INSTANCE.releases();
  private long earliestNanos = System.nanoTime();
  private int dueCollections;

  private DiskMaintenance(DiskBudget budget) {
    this.budget = budget;
  }

  /** Starts a timer that ends with the actor system. */
  public static void start(ActorSystem<?> system, DiskBudget budget) {
    var _ =
        system
            .scheduler()
            .scheduleWithFixedDelay(
                INTERVAL, INTERVAL, new DiskMaintenance(budget)::run, system.executionContext());
  }

  private synchronized void run() {
    budget.maintain();
    long released = LocalDisk.INSTANCE.releases();
    if (released != releases && budget.level() == DiskBudget.Level.FULL) {
      releases = released;
      dueCollections = COLLECTIONS_PER_RELEASE;
    }
    if (budget.takeDeniedCopies()) {
      dueCollections = COLLECTIONS_PER_RELEASE;
    }
    long startNanos = System.nanoTime();
    if (dueCollections > 0 && startNanos - earliestNanos >= 0) {
      dueCollections--;
      System.gc();
      earliestNanos = startNanos + PAUSE_PER_COLLECTION * (System.nanoTime() - startNanos);
    }
  }
}
