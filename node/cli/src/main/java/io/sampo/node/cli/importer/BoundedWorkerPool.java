package io.sampo.node.cli.importer;

import io.sampo.runtime.Futures;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;

/**
 * Runs tasks in parallel without a queue. Only one thread may submit tasks, and the first task
 * failure is rethrown on that thread.
 */
final class BoundedWorkerPool implements AutoCloseable {
  @FunctionalInterface
  interface Task {
    void run() throws ImportException, InterruptedException;
  }

  private final int size;
  private final ExecutorService threads;
  private final CompletionService<Boolean> finished;
  private final Semaphore exclusive = new Semaphore(1);
  private int running;

  BoundedWorkerPool(int size) {
    this.size = size;
    this.threads =
        Executors.newFixedThreadPool(
            size, Thread.ofPlatform().name("import-", 0).daemon().factory());
    this.finished = new ExecutorCompletionService<>(threads);
  }

  int size() {
    return size;
  }

  /** Waits for a free worker, and starts the task on it. */
  void submit(Task task) throws ImportException, InterruptedException {
    if (running == size) {
      awaitOne();
    }
    running++;
    var _ =
        finished.submit(() -> {
          task.run();
          return true;
        });
  }

  /** Runs a memory-intensive task on the calling thread. Only one such task runs at a time. */
  void runExclusively(Task task) throws ImportException, InterruptedException {
    exclusive.acquire();
    try {
      task.run();
    } finally {
      exclusive.release();
    }
  }

  void awaitAll() throws ImportException, InterruptedException {
    while (running > 0) {
      awaitOne();
    }
  }

  private void awaitOne() throws ImportException, InterruptedException {
    running--;
    Futures.await(finished.take(), ImportException.class);
  }

  /** Interrupts the running tasks and waits for them. */
  @Override
  public void close() {
    threads.shutdownNow();
    threads.close();
  }
}
