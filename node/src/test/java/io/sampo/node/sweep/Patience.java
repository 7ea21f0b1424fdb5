package io.sampo.node.sweep;

import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** The pauses and the time limit of one wait. */
final class Patience {
  static final String PROPERTY = "sweep.patience";
  static final int DEFAULT_SECONDS = 120;

  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(1);
  private static final Duration LIMIT =
      Duration.ofSeconds(Integer.getInteger(PROPERTY, DEFAULT_SECONDS));

  private final long startNanos = System.nanoTime();
  private int pauses;

  /** Pauses, a little longer each time, or throws the violation at the limit. */
  void pauseOrThrow(Violation violation) {
    if (System.nanoTime() - startNanos > LIMIT.toNanos()) {
      throw violation;
    }
    LockSupport.parkNanos(LONGEST_PAUSE.toNanos() * Math.min(++pauses, 10) / 10);
  }

  /** Repeats a check until it passes. */
  static void retry(Runnable check) {
    var patience = new Patience();
    while (true) {
      try {
        check.run();
        return;
      } catch (Violation e) {
        patience.pauseOrThrow(e);
      }
    }
  }

  /** Runs an action for all items at once, waits for all, and throws the failure of one. */
  static <T> void inParallel(Collection<T> items, Consumer<T> action) {
    try {
      CompletableFuture.allOf(
              items.stream()
                  .map(item ->
                      CompletableFuture.runAsync(
                          () -> action.accept(item), Thread.ofPlatform()::start))
                  .toArray(CompletableFuture<?>[]::new))
          .join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }
}
