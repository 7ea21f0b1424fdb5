package io.sampo.harness;

import java.time.Duration;
import java.util.Collection;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Pauses, and polls within a limit that only a failing server reaches. */
public final class Waits {
  public static final Duration LIMIT = Duration.ofSeconds(Integer.getInteger("sampo.limit", 300));

  private static final Patience PATIENCE = new Patience(LIMIT, Duration.ofMillis(500));

  private Waits() {}

  /** Polls until there is no obstacle. */
  public static void until(String what, Supplier<Optional<String>> obstacle) {
    PATIENCE.requireNo("waited in vain until " + what, obstacle);
  }

  /** Polls until a value shows no obstacle, and returns it. */
  public static <T> T until(String what, Supplier<T> poll, Function<T, Optional<String>> obstacle) {
    var last = new AtomicReference<T>();
    until(what, () -> obstacle.apply(last.updateAndGet(_ -> poll.get())));
    return Objects.requireNonNull(last.get());
  }

  public static void untilTrue(String what, BooleanSupplier condition) {
    until(what, () -> unless(condition.getAsBoolean(), "it is not so"));
  }

  public static Optional<String> unless(boolean reached, Object state) {
    return reached ? Optional.empty() : Optional.of(state.toString());
  }

  public static void pause(Duration time) {
    await(() -> Thread.sleep(time));
  }

  /** A call that blocks until something happens or its thread is interrupted. */
  public interface Blocking {
    void run() throws InterruptedException;
  }

  /** Makes a call, and fails if it is interrupted. */
  public static void await(Blocking call) {
    try {
      call.run();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  /** Returns the time since a reading of {@link System#nanoTime}. */
  public static Duration since(long nanos) {
    return Duration.ofNanos(System.nanoTime() - nanos);
  }

  /** Starts an action on another thread. */
  public static <T> CompletableFuture<T> start(Supplier<T> action) {
    return CompletableFuture.supplyAsync(action, task -> Thread.ofVirtual().start(task));
  }

  public static CompletableFuture<Void> run(Runnable action) {
    return CompletableFuture.runAsync(action, task -> Thread.ofVirtual().start(task));
  }

  /** Runs an action for all items at once, waits for all, and throws the failure of one. */
  public static <T> void inParallel(Collection<T> items, Consumer<T> action) {
    var runs = items.stream().map(item -> run(() -> action.accept(item)));
    join(CompletableFuture.allOf(runs.toArray(CompletableFuture<?>[]::new)));
  }

  /** Returns the result of an action, or throws what it threw. */
  public static <T> T join(CompletableFuture<T> action) {
    try {
      return action.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }
}
