package io.sampo.shard.replication;

import io.sampo.runtime.Scheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Starts asynchronous tasks in order, a few at a time. Requests for thousands of replicas at once
 * would delay heartbeats, and a peer that seems to have stalled must check all its replicas again.
 * Callers bound the queue by submitting one task per replica. Thread-safe.
 */
final class PacedTaskQueue {
  static final int MAX_RUNNING = 32;

  /** After this time, running tasks no longer count: they may be waiting for a silent peer. */
  static final Duration ROUND = Duration.ofMillis(100);

  private final Scheduler scheduler;
  private final Executor executor;
  private final Queue<Supplier<CompletionStage<?>>> waiting = new ArrayDeque<>();
  private int running;
  private long round;
  private boolean isRoundTimed;

  PacedTaskQueue(Scheduler scheduler, Executor executor) {
    this.scheduler = scheduler;
    this.executor = executor;
  }

  /**
   * Starts the task on the calling thread if there is room, and otherwise later on the executor.
   */
  void submit(Supplier<CompletionStage<?>> task) {
    long started;
    synchronized (this) {
      if (running == MAX_RUNNING) {
        waiting.add(task);
        timeRound();
        return;
      }
      running++;
      started = round;
    }
    run(task, started);
  }

  private void run(Supplier<CompletionStage<?>> task, long started) {
    CompletionStage<?> result = CompletableFuture.completedStage(null);
    try {
      result = task.get();
    } finally {
      result.whenComplete((_, _) -> finished(started));
    }
  }

  private synchronized void finished(long started) {
    if (started == round) {
      running--;
      startWaiting();
    }
  }

  private void timeRound() {
    if (!isRoundTimed && !waiting.isEmpty()) {
      isRoundTimed = true;
      scheduler.later(ROUND, executor, this::nextRound);
    }
  }

  private synchronized void nextRound() {
    isRoundTimed = false;
    round++;
    running = 0;
    startWaiting();
    timeRound();
  }

  private void startWaiting() {
    long started = round;
    while (running < MAX_RUNNING && !waiting.isEmpty()) {
      var task = waiting.remove();
      running++;
      executor.execute(() -> run(task, started));
    }
  }
}
