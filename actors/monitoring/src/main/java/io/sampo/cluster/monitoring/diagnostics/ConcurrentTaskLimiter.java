package io.sampo.cluster.monitoring.diagnostics;

import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/** Rejects a task while too many of its kind are running, instead of queueing it. Thread-safe. */
final class ConcurrentTaskLimiter {
  private final String error;
  private final Semaphore permits;

  /**
   * Creates a limit of {@code max} concurrent tasks. {@code tasks} describes the kind of task in
   * the error message.
   */
  ConcurrentTaskLimiter(String tasks, int max) {
    error = "too many %s are running (limit: %d)".formatted(tasks, max);
    permits = new Semaphore(max);
  }

  <T> CompletionStage<T> run(Supplier<CompletionStage<T>> task) {
    if (!permits.tryAcquire()) {
      return RejectedException.failed(new Rejection.Overloaded(error));
    }
    return CompletableFuture.completedStage(task)
        .thenCompose(Supplier::get)
        .whenComplete((_, _) -> permits.release());
  }
}
