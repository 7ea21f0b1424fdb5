package io.sampo.node.cli.collection;

import io.sampo.node.cli.failure.InterruptibleWait;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;

/**
 * Runs batches in parallel, and returns their results in the order of submission. A slow batch
 * delays later results, but not later batches. Only one thread may use the pool.
 */
public final class BatchPool<T> implements AutoCloseable {
  private final int size;
  private final ExecutorService threads;
  private final Semaphore idle;
  private final Deque<Future<T>> results = new ArrayDeque<>();
  private volatile boolean failed;

  public BatchPool(String name, int size) {
    this.size = size;
    threads =
        Executors.newFixedThreadPool(
            size, Thread.ofPlatform().name(name + "-", 0).daemon().factory());
    idle = new Semaphore(size);
  }

  public int size() {
    return size;
  }

  /**
   * Waits for an idle thread, and starts the batch on it. After a failure, batches are dropped,
   * because {@link #take} throws before it would reach them.
   */
  public void submit(Callable<T> batch) {
    try {
      idle.acquire();
    } catch (InterruptedException e) {
      throw InterruptibleWait.cancel();
    }
    if (failed) {
      idle.release();
      return;
    }
    var task = new FutureTask<>(batch);
    results.add(task);
    threads.execute(() -> {
      task.run();
      if (task.state() == Future.State.FAILED) {
        failed = true;
      }
      idle.release();
    });
  }

  public boolean isEmpty() {
    return results.isEmpty();
  }

  /** Returns true if the oldest result is ready, or if a failure is waiting to be taken. */
  public boolean isDue() {
    return !results.isEmpty() && (failed || results.getFirst().isDone());
  }

  /** Waits for the oldest batch, and returns its result or throws its failure. */
  public T take() {
    return InterruptibleWait.resultOf(results.removeFirst());
  }

  /** Interrupts the running batches and waits for them. */
  @Override
  public void close() {
    threads.shutdownNow();
    threads.close();
  }
}
