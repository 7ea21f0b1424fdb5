package io.sampo.cluster.collection.routing;

import io.sampo.shard.port.Scheduler;
import io.sampo.storage.model.RefusedException;
import io.sampo.storage.shard.Failures;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Reads again where replicas say that they do not serve. Peers hear one after the other that one is
 * gone and another serves, and one that has just started first makes sure that it has all.
 *
 * @param endNanos no attempt begins later, on the clock of the scheduler
 */
public record ReadRetries(Scheduler scheduler, long endNanos) {
  /** Far longer than it takes until all have heard, and short for who waits in vain. */
  private static final Duration PATIENCE = Duration.ofSeconds(2);

  /** Pauses double, because replicas that do serve do their work again in each attempt. */
  private static final long FIRST_PAUSE_NANOS = Duration.ofMillis(10).toNanos();

  private static final long LONGEST_PAUSE_NANOS = Duration.ofMillis(160).toNanos();

  /** Of a read that begins now. */
  public static ReadRetries begin(Scheduler scheduler) {
    return new ReadRetries(scheduler, scheduler.nanoTime() + PATIENCE.toNanos());
  }

  /** The same, ending then at the latest. */
  ReadRetries until(long nanos) {
    return nanos - endNanos < 0 ? new ReadRetries(scheduler, nanos) : this;
  }

  /** The first answer, or the last failure. An attempt may throw its refusal. */
  public <A> CompletionStage<A> of(Supplier<CompletionStage<A>> attempt) {
    return of(attempt, attempt);
  }

  /** The same where the first attempt is another one than those that follow. */
  <A> CompletionStage<A> of(Supplier<CompletionStage<A>> first, Supplier<CompletionStage<A>> next) {
    return attempt(first, next, FIRST_PAUSE_NANOS);
  }

  private <A> CompletionStage<A> attempt(
      Supplier<CompletionStage<A>> now, Supplier<CompletionStage<A>> next, long pauseNanos) {
    CompletionStage<A> answer;
    try {
      answer = now.get();
    } catch (RefusedException e) {
      answer = CompletableFuture.failedStage(e);
    }
    return answer.exceptionallyCompose(
        failure ->
            NotServedException.isOne(Failures.cause(failure))
                    && scheduler.nanoTime() + pauseNanos - endNanos < 0
                ? scheduler
                    .pause(Duration.ofNanos(pauseNanos))
                    .thenCompose(
                        _ -> attempt(next, next, Math.min(2 * pauseNanos, LONGEST_PAUSE_NANOS)))
                : CompletableFuture.failedStage(failure));
  }
}
