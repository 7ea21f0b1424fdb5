package io.sampo.cluster.raft;

import java.util.ArrayDeque;

/**
 * A simulated thread that runs tasks sequentially in virtual time. Tasks declare their own
 * duration.
 */
final class SimThread implements RaftThread {
  private final EventScheduler scheduler;
  private final ArrayDeque<Runnable> ready = new ArrayDeque<>();
  private long busyUntilNanos;
  private boolean waking;
  private boolean ended;

  SimThread(EventScheduler scheduler) {
    this.scheduler = scheduler;
  }

  @Override
  public void execute(Runnable task) {
    if (!ended) {
      ready.add(task);
      wake();
    }
  }

  @Override
  public void schedule(Runnable task, long delayNanos) {
    scheduler.at(nanoTime() + delayNanos, () -> execute(task));
  }

  private void wake() {
    if (!waking && !ready.isEmpty()) {
      waking = true;
      scheduler.at(busyUntilNanos, this::runNext);
    }
  }

  private void runNext() {
    waking = false;
    if (scheduler.nowNanos() < busyUntilNanos) {
      wake(); // the thread was paused after this wake-up was scheduled
    } else if (!ended && !ready.isEmpty()) {
      ready.remove().run();
      wake();
    }
  }

  /**
   * Adds {@code nanos} to the duration of the running task, or of the next one if none is running.
   */
  void busy(long nanos) {
    busyUntilNanos = nanoTime() + nanos;
  }

  /** Returns the virtual time as seen by the running task. */
  @Override
  public long nanoTime() {
    return Math.max(scheduler.nowNanos(), busyUntilNanos);
  }

  boolean ended() {
    return ended;
  }

  @Override
  public void end() {
    ended = true;
    ready.clear();
  }
}
