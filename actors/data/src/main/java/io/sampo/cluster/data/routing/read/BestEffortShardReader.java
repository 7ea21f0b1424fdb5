package io.sampo.cluster.data.routing.read;

import io.sampo.cluster.api.points.MissingShards;
import io.sampo.cluster.data.routing.replica.ReplicaNotServingException;
import io.sampo.runtime.Futures;
import io.sampo.runtime.Scheduler;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ReadRound;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.storage.shard.ShardReader;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Wraps a shard for a read that allows partial results. If the shard is unavailable, it is recorded
 * as missing and appears empty for the rest of the request.
 */
public record BestEffortShardReader(
    ShardId shard, ShardReader view, MissingShards missing, Scheduler scheduler)
    implements ShardReader {
  /**
   * A remote shard's timeout is 1/5 shorter than the query's remaining time, which leaves time for
   * the later query stages.
   */
  private static final int RESERVE_DIVISOR = 5;

  /** Opens the shard's view, or records the shard as missing if it has too few replicas. */
  public static ShardReader open(
      ShardId shard, Supplier<ShardReader> view, MissingShards missing, Scheduler scheduler) {
    try {
      return new BestEffortShardReader(shard, view.get(), missing, scheduler);
    } catch (RejectedException e) {
      if (!isUnavailable(e)) {
        throw e;
      }
      return skip(shard, missing);
    }
  }

  /** Records that a partial read skipped this shard, and returns a view without any points. */
  public static ShardReader skip(ShardId shard, MissingShards missing) {
    missing.add(shard);
    return BestEffortShardReader::empty;
  }

  @Override
  public <A> CompletionStage<A> read(ShardReadRequest<A> request, Deadline deadline) {
    if (missing.contains(shard)) {
      return empty(request, deadline);
    }
    // In a message with others, a slow shard would make them all go missing.
    var response =
        view.isRemote()
            ? ReadRound.exclude(() -> view.read(request, deadline))
            : view.read(request, deadline);
    long left = deadline.atNanos() - scheduler.nanoTime();
    if (view.isRemote() && left > 0) {
      var limit = Duration.ofNanos(left - left / RESERVE_DIVISOR);
      response = scheduler.within(limit, response.toCompletableFuture());
    }
    // Asynchronous, because the rest of the query must not run on the timer thread.
    return response.exceptionallyComposeAsync(
        failure ->
            isUnavailable(Futures.cause(failure))
                ? skip(shard, missing).read(request, deadline)
                : CompletableFuture.failedStage(failure),
        scheduler);
  }

  @Override
  public boolean isRemote() {
    return view.isRemote();
  }

  /**
   * Returns true if the failure means that the shard is unavailable, rather than that the request
   * is invalid or lacks memory.
   */
  private static boolean isUnavailable(Throwable failure) {
    return failure instanceof TimeoutException
        || ReplicaNotServingException.matches(failure)
        || LocalFirstReader.mayBeDamage(failure);
  }

  private static <A> CompletionStage<A> empty(ShardReadRequest<A> request, Deadline unused) {
    Object nothing =
        switch (request) {
          case ShardReadRequest.Count _ -> 0L;
          case ShardReadRequest.Retrieve _,
              ShardReadRequest.Scroll _,
              ShardReadRequest.OrderedScrollRead _,
              ShardReadRequest.Sample _,
              ShardReadRequest.Search _,
              ShardReadRequest.ByExamples _,
              ShardReadRequest.SearchText _,
              ShardReadRequest.EvaluateFormula _,
              ShardReadRequest.LoadContent _,
              ShardReadRequest.Facet _ ->
              List.of();
          case ShardReadRequest.MatchingIds _,
              ShardReadRequest.ReadPointStates _,
              ShardReadRequest.ComputeDigest _ ->
              throw new IllegalArgumentException(
                  "reads for updates and replication are never partial");
        };
    return CompletableFuture.completedFuture(request.respond(nothing));
  }
}
