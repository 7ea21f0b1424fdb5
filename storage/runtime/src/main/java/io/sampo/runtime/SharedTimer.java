package io.sampo.runtime;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * Repeats short tasks for the requests that are running, on one timer. A timer for each would wake
 * a thread twice per request. It would also keep its objects alive long after most requests have
 * ended, and the collector would have to copy them. Thread-safe.
 */
public final class SharedTimer {

  private final Scheduler scheduler;
  private final Duration interval;
  private final Set<BooleanSupplier> tasks = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean isTimerSet = new AtomicBoolean();

  public SharedTimer(Scheduler scheduler, Duration interval) {
    this.interval = interval;
    this.scheduler = scheduler;
  }

  /** Runs the task in every interval, until it returns false or is removed. */
  public void add(BooleanSupplier task) {
    tasks.add(task);
    setTimer();
  }

  public void remove(BooleanSupplier task) {
    tasks.remove(task);
  }

  private void setTimer() {
    if (!isTimerSet.get() && isTimerSet.compareAndSet(false, true)) {
      scheduler.later(interval, this::tick);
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
