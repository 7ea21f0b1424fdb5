package io.sampo.cluster.data.routing.read;

import io.sampo.cluster.data.routing.replica.ReplicaNotServingException;
import io.sampo.cluster.data.routing.replica.SilentPeerException;
import io.sampo.cluster.wire.CoarseTimeoutScheduler;
import io.sampo.runtime.Futures;
import io.sampo.shard.replication.ReadFanOutSettings;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.shard.ViewLostException;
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
public final class HedgedRead<T> {
  private final List<Supplier<CompletionStage<T>>> candidates;
  private final int needed;
  private final ReadFanOutSettings spread;
  private final CompletableFuture<List<T>> result = new CompletableFuture<>();
  private final List<T> responses = new ArrayList<>();
  private final List<String> failures = new ArrayList<>();
  private int started;

  private int notServing;
  private int silent;
  private int broken;

  private HedgedRead(
      List<Supplier<CompletionStage<T>>> candidates, int needed, ReadFanOutSettings spread) {
    this.candidates = candidates;
    this.needed = needed;
    this.spread = spread;
  }

  /**
   * Starts the read and completes with the first {@code needed} responses.
   *
   * @param candidates one call per replica, in order of preference
   * @param needed the number of responses required; at most the number of candidates
   * @param spread how many extra replicas to query at once, and the delay before hedging
   */
  public static <T> CompletionStage<List<T>> ask(
      List<Supplier<CompletionStage<T>>> candidates, int needed, ReadFanOutSettings spread) {
    var fan = new HedgedRead<>(candidates, needed, spread);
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
    CoarseTimeoutScheduler.later(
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
    stage.whenComplete((response, failure) -> {
      if (failure == null) {
        responded(response);
      } else {
        failed(failure);
      }
    });
    return true;
  }

  private void responded(T response) {
    List<T> all;
    synchronized (this) {
      responses.add(response);
      if (responses.size() < needed) {
        return;
      }
      all = List.copyOf(responses.subList(0, needed));
    }
    result.complete(all);
  }

  private void failed(Throwable failure) {
    if (result.isDone()) {
      return;
    }
    var cause = Futures.cause(failure);
    if (!mayFailOver(cause)) {
      result.completeExceptionally(cause);
      return;
    }
    var text =
        cause instanceof RejectedException refused
            ? refused.rejection().text()
            : String.valueOf(cause.getMessage());
    boolean hopeless;
    synchronized (this) {
      failures.add(text);
      notServing += ReplicaNotServingException.matches(cause) ? 1 : 0;
      broken += StorageException.rejectionOf(cause) instanceof Rejection.Internal ? 1 : 0;
      silent += cause instanceof SilentPeerException ? 1 : 0;
      hopeless = candidates.size() - failures.size() < needed;
    }
    if (hopeless) {
      result.completeExceptionally(
          cause instanceof RejectedException refused
                  && (candidates.size() == 1
                      || refused.rejection() instanceof Rejection.Overloaded
                      || refused.rejection() instanceof Rejection.Timeout)
              ? cause
              : allFailures());
    } else {
      startNext();
    }
  }

  /** Returns true if another replica may serve a read that has failed on one. */
  static boolean mayFailOver(Throwable cause) {
    return !(cause instanceof RejectedException rejected)
        || (rejected.rejection().isRetryableElsewhere() && !(cause instanceof ViewLostException));
  }

  private synchronized RejectedException allFailures() {
    var text =
        "%d of %d read operations failed:\n  %s"
            .formatted(failures.size(), candidates.size(), String.join("\n  ", failures));
    Rejection all =
        broken == failures.size() ? new Rejection.Internal(text) : new Rejection.Unavailable(text);
    if (candidates.size() - failures.size() + notServing + silent < needed) {
      return new RejectedException(all);
    }
    return silent > 0 ? new SilentPeerException(all) : new ReplicaNotServingException(all);
  }
}
