package io.sampo.cluster.monitoring.diagnostics;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs a task at most once at a time; concurrent callers share its result. Thread-safe. */
public final class SingleFlight<T> {
  private final Supplier<CompletionStage<T>> task;
  private @Nullable CompletableFuture<T> running;

  public SingleFlight(Supplier<CompletionStage<T>> task) {
    this.task = task;
  }

  public synchronized CompletionStage<T> run() {
    if (running == null || running.isDone()) {
      running = task.get().toCompletableFuture();
    }
    return running.minimalCompletionStage();
  }
}
