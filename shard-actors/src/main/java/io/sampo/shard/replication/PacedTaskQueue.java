package io.sampo.shard.replication;

import io.sampo.runtime.Scheduler;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Starts asynchronous tasks in order, a few at a time. Requests for thousands of replicas at once
 * would delay heartbeats, and a peer that seems to have stalled must check all its replicas again.
 * At most one task waits per key. Thread-safe.
 */
final class PacedTaskQueue<K> {
  static final int MAX_RUNNING = 32;

  /** After this time, running tasks no longer count: they may be waiting for a silent peer. */
  static final Duration ROUND = Duration.ofMillis(100);

  /**
   * The limit of unfinished tasks of all rounds. Without it, a peer that completes fewer tasks than
   * the rounds start would be slowed further by their pending requests, and never recover.
   */
  static final int MAX_UNFINISHED = 4 * MAX_RUNNING;

  private final Scheduler scheduler;
  private final Executor executor;
  private final SequencedMap<K, Supplier<CompletionStage<?>>> waiting = new LinkedHashMap<>();
  private int running;
  private int unfinished;
  private long round;
  private boolean isRoundTimed;

  PacedTaskQueue(Scheduler scheduler, Executor executor) {
    this.scheduler = scheduler;
    this.executor = executor;
  }

  /**
   * Starts the task on the calling thread if there is room, and otherwise later on the executor.
   * Drops it if a task with an equal key has yet to start.
   */
  void submit(K key, Supplier<CompletionStage<?>> task) {
    long started;
    synchronized (this) {
      if (!hasRoom()) {
        waiting.putIfAbsent(key, task);
        timeRound();
        return;
      }
      running++;
      unfinished++;
      started = round;
    }
    run(task, started);
  }

  /** Makes the task with this key the next one to start, if it is waiting. */
  synchronized void prioritize(K key) {
    var task = waiting.get(key);
    if (task != null) {
      waiting.putFirst(key, task);
    }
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
    unfinished--;
    if (started == round) {
      running--;
    }
    assert 0 <= running && running <= unfinished : running + " of " + unfinished + " tasks run";
    startWaiting();
  }

  private boolean hasRoom() {
    return running < MAX_RUNNING && unfinished < MAX_UNFINISHED;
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
    while (hasRoom() && !waiting.isEmpty()) {
      var task = waiting.pollFirstEntry().getValue();
      running++;
      unfinished++;
      executor.execute(() -> run(task, started));
    }
  }
}
