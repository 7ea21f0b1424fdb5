package io.sampo.cluster.collection.routing;

import io.sampo.cluster.wire.Timers;
import io.sampo.shard.replication.ReadSpread;
import io.sampo.storage.model.Refusal;
import io.sampo.storage.model.RefusedException;
import io.sampo.storage.shard.Failures;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Fans one read out to as many replicas as its consistency level requires. Tries the next replica
 * when one fails, or as a hedged request when one is slow. Surplus responses are dropped.
 *
 * @param <T> the response type
 */
public final class ReadFan<T> {
  private final List<Supplier<CompletionStage<T>>> candidates;
  private final int needed;
  private final ReadSpread spread;
  private final CompletableFuture<List<T>> result = new CompletableFuture<>();
  private final List<T> answers = new ArrayList<>();
  private final List<String> failures = new ArrayList<>();
  private int started;

  /** The number of failures from replicas that were temporarily not serving. */
  private int notServing;

  private ReadFan(List<Supplier<CompletionStage<T>>> candidates, int needed, ReadSpread spread) {
    this.candidates = candidates;
    this.needed = needed;
    this.spread = spread;
  }

  /**
   * Starts the read and completes with the first {@code needed} responses.
   *
   * @param candidates one call per replica, in order of preference
   * @param needed the number of responses required; at most the number of candidates
   */
  public static <T> CompletionStage<List<T>> ask(
      List<Supplier<CompletionStage<T>>> candidates, int needed, ReadSpread spread) {
    var fan = new ReadFan<>(candidates, needed, spread);
    int atOnce = Math.min(candidates.size(), needed + spread.more());
    for (int i = 0; i < atOnce; i++) {
      fan.startNext();
    }
    if (candidates.size() > atOnce) {
      fan.hedge();
    }
    return fan.result;
  }

  private void hedge() {
    Timers.later(
        spread.hedgeDelay(),
        () -> !result.isDone(),
        () -> {
          if (startNext()) {
            hedge();
          }
        });
  }

  private boolean startNext() {
    Supplier<CompletionStage<T>> next;
    synchronized (this) {
      if (started == candidates.size()) {
        return false;
      }
      next = candidates.get(started++);
    }
    CompletionStage<T> stage;
    try {
      stage = next.get();
    } catch (RuntimeException e) {
      stage = CompletableFuture.failedFuture(e);
    }
    stage.whenComplete(
        (answer, failure) -> {
          if (failure == null) {
            answered(answer);
          } else {
            failed(failure);
          }
        });
    return true;
  }

  private void answered(T answer) {
    List<T> all;
    synchronized (this) {
      answers.add(answer);
      if (answers.size() < needed) {
        return;
      }
      all = List.copyOf(answers.subList(0, needed));
    }
    result.complete(all);
  }

  private void failed(Throwable failure) {
    if (result.isDone()) {
      return;
    }
    var cause = Failures.cause(failure);
    if (cause instanceof RefusedException refused && !passes(refused.refusal())) {
      result.completeExceptionally(refused);
      return;
    }
    var text =
        cause instanceof RefusedException refused
            ? refused.refusal().text()
            : String.valueOf(cause.getMessage());
    boolean hopeless;
    synchronized (this) {
      failures.add(text);
      notServing += NotServedException.isOne(cause) ? 1 : 0;
      hopeless = candidates.size() - failures.size() < needed;
    }
    if (hopeless) {
      result.completeExceptionally(
          cause instanceof RefusedException refused
                  && (candidates.size() == 1
                      || refused.refusal() instanceof Refusal.Overloaded
                      || refused.refusal() instanceof Refusal.Timeout)
              ? cause
              : allFailures());
    } else {
      startNext();
    }
  }

  private synchronized RefusedException allFailures() {
    var all =
        new Refusal.Internal(
            "%d of %d read operations failed:\n  %s"
                .formatted(failures.size(), candidates.size(), String.join("\n  ", failures)));
    return candidates.size() - failures.size() + notServing >= needed
        ? new NotServedException(all)
        : new RefusedException(all);
  }

  /** Returns true if another replica might succeed after this error. */
  private static boolean passes(Refusal refusal) {
    return switch (refusal) {
      case Refusal.Timeout _,
          Refusal.ShardUnavailable _,
          Refusal.Internal _,
          Refusal.Precondition _,
          Refusal.Overloaded _,
          Refusal.InsufficientStorage _ ->
          true;
      case Refusal.BadInput _,
          Refusal.BadRequest _,
          Refusal.Inference _,
          Refusal.ChecksumMismatch _,
          Refusal.NotFound _,
          Refusal.AlreadyExists _,
          Refusal.Forbidden _,
          Refusal.Locked _,
          Refusal.Standalone _,
          Refusal.RateLimited _,
          Refusal.TooLarge _,
          Refusal.NotImplemented _ ->
          false;
    };
  }
}
