package io.sampo.cluster.data.read;

import io.sampo.runtime.Scheduler;
import io.sampo.storage.io.Hold;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * Repeats short tasks for the reads that are running, on one timer. A timer for each read would
 * keep its objects alive long after most reads have ended, and the collector would have to copy
 * them. Thread-safe.
 */
final class ReadTicker {
  /** Below the shortest idle time of a replica, which is a second. */
  static final Duration INTERVAL = Duration.ofMillis(500);

  private final Scheduler scheduler;
  private final Set<BooleanSupplier> tasks = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean isTimerSet = new AtomicBoolean();

  ReadTicker(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  /** Runs the task in every interval, until it returns false or the result is closed. */
  Hold add(BooleanSupplier task) {
    tasks.add(task);
    setTimer();
    return () -> tasks.remove(task);
  }

  private void setTimer() {
    if (!isTimerSet.get() && isTimerSet.compareAndSet(false, true)) {
      scheduler.later(INTERVAL, this::tick);
    }
  }

  private void tick() {
    isTimerSet.set(false);
    try {
      tasks.removeIf(task -> !task.getAsBoolean());
    } finally {
      if (!tasks.isEmpty()) {
        setTimer();
      }
    }
  }
}
