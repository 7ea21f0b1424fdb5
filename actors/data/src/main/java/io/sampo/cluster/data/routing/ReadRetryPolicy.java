package io.sampo.cluster.data.routing;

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
  /**
   * How long a read is retried. This is much longer than a failover, and still an acceptable delay
   * for a client.
   */
  private static final Duration RETRY_WINDOW = Duration.ofSeconds(2);

  /** The pauses grow, because every retry adds load to the healthy replicas. */
  private static final Backoff BACKOFF = Backoff.ofMillis(10, 160);

  /** Starts the retry window for a read. */
  public static ReadRetryPolicy begin(Scheduler scheduler) {
    long now = scheduler.nanoTime();
    return new ReadRetryPolicy(scheduler, now + RETRY_WINDOW.toNanos(), now);
  }

  /** Returns a copy that also retries until {@code nanos} while the read needs a silent peer. */
  public ReadRetryPolicy awaitSilentPeersUntil(long nanos) {
    return new ReadRetryPolicy(scheduler, endNanos, nanos);
  }

  /** Returns a copy whose retry window ends no later than {@code nanos}. */
  ReadRetryPolicy until(long nanos) {
    return nanos - endNanos < 0 ? new ReadRetryPolicy(scheduler, nanos, silentEndNanos) : this;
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
        .exceptionallyCompose(
            failure -> {
              var cause = Futures.cause(failure);
              boolean silent = cause instanceof SilentPeerException;
              var pause = BACKOFF.after(number);
              long retryNanos = scheduler.nanoTime() + pause.toNanos();
              if (!(silent || ReplicaNotServingException.matches(cause))
                  || retryNanos - (silent ? silentEndNanos : endNanos) >= 0) {
                return CompletableFuture.failedStage(failure);
              }
              // A peer that resumes first verifies that it is in sync, so the window starts again.
              var policy =
                  silent
                      ? begin(scheduler).until(silentEndNanos).awaitSilentPeersUntil(silentEndNanos)
                      : this;
              return scheduler
                  .pause(pause)
                  .thenCompose(_ -> policy.attempt(next, next, number + 1));
            });
  }
}
