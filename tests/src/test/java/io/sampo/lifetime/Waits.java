package io.sampo.lifetime;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Supplier;

/** Pauses, and polls within a limit that only a failing server reaches. */
final class Waits {
  static final Duration LIMIT = Duration.ofSeconds(Integer.getInteger("lifetime.limit", 240));

  private static final int FIRST_PAUSE_MILLIS = 20;
  private static final int MAX_PAUSE_MILLIS = 500;

  private Waits() {}

  /** Polls until there is no obstacle. */
  static void until(String what, Supplier<Optional<String>> obstacle) {
    until(what, obstacle, found -> found);
  }

  /** Polls until a value shows no obstacle, and returns it. */
  static <T> T until(String what, Supplier<T> poll, Function<T, Optional<String>> obstacle) {
    long deadline = System.nanoTime() + LIMIT.toNanos();
    for (int pause = FIRST_PAUSE_MILLIS; ; pause = Math.min(2 * pause, MAX_PAUSE_MILLIS)) {
      boolean last = System.nanoTime() > deadline;
      var value = poll.get();
      var found = obstacle.apply(value);
      if (found.isEmpty()) {
        return value;
      }
      if (last) {
        throw new Violation("waited in vain until " + what, found.get());
      }
      pause(Duration.ofMillis(pause));
    }
  }

  static Optional<String> unless(boolean reached, Object state) {
    return reached ? Optional.empty() : Optional.of(state.toString());
  }

  static void pause(Duration time) {
    try {
      Thread.sleep(time);
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  static IllegalStateException interrupted(InterruptedException cause) {
    Thread.currentThread().interrupt();
    return new IllegalStateException(cause);
  }

  /** Starts an action on another thread. */
  static <T> CompletableFuture<T> start(Supplier<T> action) {
    return CompletableFuture.supplyAsync(action, task -> Thread.ofVirtual().start(task));
  }

  static CompletableFuture<Void> run(Runnable action) {
    return CompletableFuture.runAsync(action, task -> Thread.ofVirtual().start(task));
  }

  /** Returns the result of an action, or throws what it threw. */
  static <T> T join(CompletableFuture<T> action) {
    try {
      return action.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }
}
