package io.sampo.cluster.data.routing.read;

import io.sampo.cluster.data.routing.replica.ReplicaNotServingException;
import io.sampo.cluster.data.routing.replica.SilentPeerException;
import io.sampo.runtime.Backoff;
import io.sampo.runtime.Futures;
import io.sampo.runtime.Scheduler;
import io.sampo.storage.model.RejectedException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Retries a read with backoff while replicas report that they are not serving. This happens briefly
 * while a failover propagates, or while a restarted replica verifies that it is in sync. It can
 * also wait for silent peers.
 *
 * @param endNanos the latest start of an attempt, on the scheduler's clock
 * @param silentEndNanos the same, after a {@link SilentPeerException}
 */
public record ReadRetryPolicy(Scheduler scheduler, long endNanos, long silentEndNanos) {
  /** Longer than a replica that cannot compare itself with the others waits before it serves. */
  private static final Duration RETRY_WINDOW = Duration.ofSeconds(12);

  /** For a read that can do without the shard. This is still much longer than a failover. */
  private static final Duration BRIEF_WINDOW = Duration.ofSeconds(2);

  /** The pauses grow, because every retry adds load to the healthy replicas. */
  private static final Backoff BACKOFF = Backoff.ofMillis(10, 160);

  /** Starts the retries of a read that waits for silent peers until its deadline. */
  public static ReadRetryPolicy patient(Scheduler scheduler, long deadlineNanos) {
    return new ReadRetryPolicy(
        scheduler, end(scheduler, RETRY_WINDOW, deadlineNanos), deadlineNanos);
  }

  /** Starts the retries of a read that only waits for a failover. */
  static ReadRetryPolicy brief(Scheduler scheduler, long deadlineNanos) {
    return new ReadRetryPolicy(
        scheduler, end(scheduler, BRIEF_WINDOW, deadlineNanos), scheduler.nanoTime());
  }

  private static long end(Scheduler scheduler, Duration window, long deadlineNanos) {
    long now = scheduler.nanoTime();
    return now + Math.min(window.toNanos(), deadlineNanos - now);
  }

  /**
   * Runs {@code attempt} with retries, and returns the first success or the last failure. An
   * attempt may fail by throwing or by returning a failed stage.
   */
  public <A> CompletionStage<A> of(Supplier<CompletionStage<A>> attempt) {
    return of(attempt, attempt);
  }

  /** Runs a read with retries: {@code first} makes the first attempt, {@code next} the rest. */
  <A> CompletionStage<A> of(Supplier<CompletionStage<A>> first, Supplier<CompletionStage<A>> next) {
    return attempt(first, next, 1);
  }

  private <A> CompletionStage<A> attempt(
      Supplier<CompletionStage<A>> now, Supplier<CompletionStage<A>> next, int number) {
    return RejectedException.catching(now)
        .exceptionallyCompose(failure -> {
          var cause = Futures.cause(failure);
          boolean silent = cause instanceof SilentPeerException;
          var pause = BACKOFF.after(number);
          long retryNanos = scheduler.nanoTime() + pause.toNanos();
          if (!(silent || ReplicaNotServingException.matches(cause))
              || retryNanos - (silent ? silentEndNanos : endNanos) >= 0) {
            return CompletableFuture.failedStage(failure);
          }
          // A peer that resumes first verifies that it is in sync, so the window starts again.
          var policy = silent ? patient(scheduler, silentEndNanos) : this;
          return scheduler.pause(pause).thenCompose(_ -> policy.attempt(next, next, number + 1));
        });
  }
}
