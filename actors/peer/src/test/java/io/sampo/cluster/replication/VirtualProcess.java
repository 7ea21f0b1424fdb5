package io.sampo.cluster.replication;

import io.sampo.cluster.raft.EventScheduler;
import io.sampo.runtime.Scheduler;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * The scheduler of one simulated peer process, in virtual time. It can be paused, or ended
 * permanently.
 */
public final class VirtualProcess implements Scheduler {
  private static final int MAX_HOP_NANOS = 100_000;

  private final EventScheduler time;
  private final SplittableRandom random;
  private final Consumer<Throwable> bugs;
  private long pausedUntilNanos;
  private boolean ended;

  /**
   * Creates a running process.
   *
   * @param bugs receives the exceptions that tasks throw
   */
  public VirtualProcess(EventScheduler time, SplittableRandom random, Consumer<Throwable> bugs) {
    this.time = time;
    this.random = random;
    this.bugs = bugs;
  }

  /** Runs the task now, or when a paused process resumes. */
  void run(Runnable task) {
    if (ended) {
      return;
    }
    if (isPaused()) {
      time.at(pausedUntilNanos, () -> run(task));
      return;
    }
    try {
      task.run();
    } catch (RuntimeException | AssertionError e) {
      bugs.accept(e);
    }
  }

  void pause(long nanos) {
    pausedUntilNanos = time.nowNanos() + nanos;
  }

  boolean isPaused() {
    return time.nowNanos() < pausedUntilNanos;
  }

  boolean runs() {
    return !ended;
  }

  public void end() {
    ended = true;
  }

  @Override
  public long nanoTime() {
    return time.nowNanos();
  }

  @Override
  public void execute(Runnable task) {
    time.after(random.nextInt(MAX_HOP_NANOS), () -> run(task));
  }

  @Override
  public void later(Duration delay, Executor executor, Runnable task) {
    time.after(delay.toNanos(), () -> run(() -> executor.execute(task)));
  }

  @Override
  public <T> CompletableFuture<T> within(Duration limit, CompletableFuture<T> future) {
    time.after(
        limit.toNanos(),
        () -> {
          if (!future.isDone()) {
            run(() -> future.completeExceptionally(new TimeoutException("too late")));
          }
        });
    return future;
  }
}
