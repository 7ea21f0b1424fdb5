package io.sampo.runtime;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Combines futures, waits for them, and unwraps their exceptions. */
public final class Futures {
  private Futures() {}

  /** Returns the cause of a {@code CompletionException}, or any other failure unchanged. */
  public static Throwable cause(Throwable failure) {
    return failure instanceof CompletionException && failure.getCause() != null
        ? failure.getCause()
        : failure;
  }

  /** Completes a future with the outcome of another stage, as {@code whenComplete} gives it. */
  public static <T> void complete(
      CompletableFuture<T> future, @Nullable T value, @Nullable Throwable failure) {
    if (failure == null) {
      future.complete(value);
    } else {
      future.completeExceptionally(failure);
    }
  }

  /** Completes when every stage has completed, and then fails if one of them has. */
  public static CompletableFuture<Void> all(Stream<? extends CompletionStage<?>> stages) {
    return CompletableFuture.allOf(
        stages.map(CompletionStage::toCompletableFuture).toArray(CompletableFuture<?>[]::new));
  }

  public static CompletableFuture<Void> all(Collection<? extends CompletionStage<?>> stages) {
    return all(stages.stream());
  }

  /** As {@link #all(Stream)}, and yields the results in the order of the stages. */
  public static <T> CompletableFuture<List<T>> results(
      Collection<? extends CompletionStage<T>> stages) {
    return all(stages).thenApply(_ -> stages.stream().<T>map(Futures::join).toList());
  }

  /** Replaces a stage's {@code TimeoutException}, which tells a client nothing, with an error. */
  public static <T> CompletableFuture<T> explainTimeout(
      CompletionStage<T> stage, Supplier<? extends RuntimeException> error) {
    return stage
        .toCompletableFuture()
        .exceptionallyCompose(failure ->
            CompletableFuture.failedFuture(
                cause(failure) instanceof TimeoutException ? error.get() : failure));
  }

  /** Blocks until the stage completes. Throws as {@link CompletableFuture#join} does. */
  public static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  /** Joins the stage, and throws a {@code RuntimeException} of it as that was thrown. */
  public static <T> T joinUnwrapped(CompletionStage<T> stage) {
    try {
      return join(stage);
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }

  /** Joins the stage, or fails with a {@code TimeoutException} as the cause. The stage goes on. */
  public static <T> T join(CompletionStage<T> stage, Duration limit, Scheduler scheduler) {
    return scheduler.within(limit, stage.toCompletableFuture().copy()).join();
  }
}
