package io.sampo.cluster.data.write;

import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.data.routing.RoutingTable;
import io.sampo.cluster.data.routing.ShardRouter;
import io.sampo.runtime.Futures;
import io.sampo.runtime.Scheduler;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.WriteOptions;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.UpdateResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Delays the response to a {@code wait=true} write until its points are searchable. This is needed
 * with {@code prevent_unoptimized}, which hides points until they are indexed. The wait begins
 * after all replicas have applied the write. It holds no thread, lock or update permit, so it does
 * not block other writes.
 */
public record WriteVisibilityWaiter(RoutingTable routes, Scheduler scheduler) {
  /** How long to wait for a write's visibility if the request sets no timeout, as in Qdrant. */
  private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(60);

  /**
   * Runs the updates and waits until they are visible to reads. If the wait times out, their status
   * is {@code wait_timeout}.
   */
  public CompletionStage<List<UpdateResult>> after(
      CollectionEntry entry,
      List<UpdateRequest> updates,
      WriteOptions options,
      Supplier<CompletionStage<List<UpdateResult>>> write) {
    if (!options.await() || !entry.config().optimizers().hidesUnindexed()) {
      return write.get();
    }
    var timeout = Objects.requireNonNullElse(options.timeout(), DEFAULT_TIMEOUT);
    long startNanos = scheduler.nanoTime();
    Supplier<Duration> left = () -> timeout.minusNanos(scheduler.nanoTime() - startNanos);
    return write
        .get()
        .exceptionallyCompose(failure ->
            awaitApplied(entry, updates, failure, left.get())
                .thenCompose(_ -> CompletableFuture.failedFuture(failure)))
        .thenCompose(results -> await(entry, updates, results, left.get()));
  }

  /**
   * Waits for what a failed request has applied: an edit with an unknown id changes the known ones,
   * and a batch keeps the operations before a condition that was not met.
   */
  private CompletionStage<?> awaitApplied(
      CollectionEntry entry, List<UpdateRequest> updates, Throwable failure, Duration timeout) {
    if (!(Futures.cause(failure) instanceof RejectedException rejected)
        || !(rejected.rejection() instanceof Rejection.NotFound
            || (rejected.rejection() instanceof Rejection.ConditionNotMet && updates.size() > 1))) {
      return CompletableFuture.completedFuture(null);
    }
    return Futures.all(
        updates.stream()
            .flatMap(update -> shards(entry, update).stream())
            .distinct()
            .map(shard -> await(routes.router(shard), timeout)));
  }

  private CompletionStage<List<UpdateResult>> await(
      CollectionEntry entry,
      List<UpdateRequest> updates,
      List<UpdateResult> results,
      Duration timeout) {
    var waits = new HashMap<ReplicaId, CompletionStage<Boolean>>();
    var all = new ArrayList<CompletableFuture<UpdateResult>>();
    for (int i = 0; i < updates.size(); i++) {
      var result = results.get(i);
      var visible = CompletableFuture.completedFuture(true);
      for (var shard : shards(entry, updates.get(i))) {
        var wait = waits.computeIfAbsent(shard, id -> await(routes.router(id), timeout));
        visible = visible.thenCombine(wait, Boolean::logicalAnd);
      }
      all.add(
          visible.thenApply(inTime ->
              inTime
                  ? result
                  : new UpdateResult(result.operationId(), UpdateResult.Status.WAIT_TIMEOUT)));
    }
    return Futures.results(all);
  }

  /**
   * Waits, one shard at a time, until reads show the points that it has. Yields false at the
   * timeout, and at once if no optimizer may index them.
   */
  public CompletionStage<Boolean> awaitShards(
      CollectionEntry entry, List<ShardId> shards, Duration timeout) {
    var optimizers = entry.config().optimizers();
    var visible = CompletableFuture.completedFuture(true);
    if (!optimizers.hidesUnindexed()) {
      return visible;
    }
    long endNanos = scheduler.nanoTime() + (optimizers.hasThreads() ? timeout.toNanos() : 0);
    for (var shard : shards) {
      visible =
          visible.thenCompose(inTime ->
              inTime
                  ? await(
                      routes.router(entry.replica(shard)),
                      Duration.ofNanos(endNanos - scheduler.nanoTime()))
                  : CompletableFuture.completedFuture(false));
    }
    return visible;
  }

  private CompletionStage<Boolean> await(ShardRouter shard, Duration timeout) {
    return new WriteVisibilityPoller(shard::readers, shard::visibility, scheduler, timeout).start();
  }

  /** Returns the shards in which the update may have left points hidden until they are indexed. */
  private List<ReplicaId> shards(CollectionEntry entry, UpdateRequest update) {
    if (update instanceof UpdateRequest.Delete) {
      return List.of(); // deletions are visible at once
    }
    try {
      return routes.of(entry.name()).writers(update.shardKey()).stream()
          .flatMap(ring -> UpdateSplitter.split(ring, update).keySet().stream())
          .map(entry::replica)
          .toList();
    } catch (RejectedException _) {
      return List.of(); // the collection or shard key was deleted after the write
    }
  }
}
