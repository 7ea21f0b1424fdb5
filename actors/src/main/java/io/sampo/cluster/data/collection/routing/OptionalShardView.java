package io.sampo.cluster.data.collection.routing;

import io.sampo.shard.port.Scheduler;
import io.sampo.storage.model.MissingShards;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.Failures;
import io.sampo.storage.shard.ShardRead;
import io.sampo.storage.shard.ShardView;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * A shard that a partial read can do without. If it is unavailable, it is recorded as missing and
 * appears empty for the rest of the request.
 */
record OptionalShardView(ShardId shard, ShardView view, MissingShards missing, Scheduler scheduler)
    implements ShardView {
  /** A remote shard gets all but a fifth of the remaining time, so that later stages can finish. */
  private static final int RESERVE_DIVISOR = 5;

  /** Opens the shard's view, or records the shard as missing if it has too few replicas. */
  static ShardView open(
      ShardId shard, Supplier<ShardView> view, MissingShards missing, Scheduler scheduler) {
    try {
      return new OptionalShardView(shard, view.get(), missing, scheduler);
    } catch (RejectedException e) {
      if (!isUnavailable(e)) {
        throw e;
      }
      return skip(shard, missing);
    }
  }

  /** Records the shard as missing and returns an empty view. */
  static ShardView skip(ShardId shard, MissingShards missing) {
    missing.add(shard);
    return OptionalShardView::empty;
  }

  @Override
  public <A> CompletionStage<A> read(ShardRead<A> request, Deadline deadline) {
    if (missing.contains(shard)) {
      return empty(request, deadline);
    }
    var response = view.read(request, deadline);
    long left = deadline.atNanos() - scheduler.nanoTime();
    if (view.isRemote() && left > 0) {
      var limit = Duration.ofNanos(left - left / RESERVE_DIVISOR);
      response = scheduler.within(limit, response.toCompletableFuture());
    }
    // Asynchronous, because the rest of the query must not run on the timer thread.
    return response.exceptionallyComposeAsync(
        failure ->
            isUnavailable(Failures.cause(failure))
                ? skip(shard, missing).read(request, deadline)
                : CompletableFuture.failedStage(failure),
        scheduler);
  }

  @Override
  public boolean isRemote() {
    return view.isRemote();
  }

  /** Returns false for errors of the request itself, such as bad input or a lack of memory. */
  private static boolean isUnavailable(Throwable failure) {
    return failure instanceof TimeoutException
        || ReplicaNotServingException.matches(failure)
        || (failure instanceof RejectedException rejected
            && rejected.rejection() instanceof Rejection.Internal);
  }

  private static <A> CompletionStage<A> empty(ShardRead<A> request, Deadline unused) {
    Object nothing =
        switch (request) {
          case ShardRead.Count _ -> 0L;
          case ShardRead.Retrieve _,
              ShardRead.Scroll _,
              ShardRead.OrderedScrollRead _,
              ShardRead.Sample _,
              ShardRead.Search _,
              ShardRead.ByExamples _,
              ShardRead.SearchText _,
              ShardRead.EvaluateFormula _,
              ShardRead.LoadContent _,
              ShardRead.Facet _ ->
              List.of();
          case ShardRead.MatchingIds _, ShardRead.ReadPointStates _, ShardRead.ComputeDigest _ ->
              throw new IllegalArgumentException(
                  "reads for updates and replication are never partial");
        };
    return CompletableFuture.completedFuture(request.respond(nothing));
  }
}
