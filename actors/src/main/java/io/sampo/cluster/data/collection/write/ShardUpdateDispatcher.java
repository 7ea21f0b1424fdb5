package io.sampo.cluster.data.collection.write;

import io.sampo.cluster.data.collection.routing.CollectionRoutes;
import io.sampo.cluster.data.collection.routing.PointsMovedException;
import io.sampo.cluster.data.collection.routing.RoutingTable;
import io.sampo.cluster.data.collection.routing.ShardKeyHashRing;
import io.sampo.cluster.data.collection.routing.ShardWriteRequest;
import io.sampo.cluster.data.collection.routing.UpdateResultMerger;
import io.sampo.shard.port.Scheduler;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.UpdateResult;
import io.sampo.storage.model.WriteOptions;
import io.sampo.storage.shard.FutureExceptionUnwrapper;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Splits updates by shard and sends the parts. A part that is fenced by resharding is retried, and
 * split again once the hash ring changes. Some points may then be written twice, which is safe
 * because writes are idempotent.
 */
public record ShardUpdateDispatcher(RoutingTable routes, Scheduler scheduler) {
  /**
   * How long a write is retried while resharding blocks it. Switching hash rings usually takes
   * under a second, or a few seconds if a peer dies.
   */
  private static final Duration FENCE_TIMEOUT = Duration.ofSeconds(10);

  private static final Duration POLL = Duration.ofMillis(10);

  /** Writes an update to the shards of the given hash rings. */
  public CompletionStage<UpdateResult> write(
      CollectionRoutes target,
      List<ShardKeyHashRing> rings,
      UpdateRequest request,
      WriteOptions options) {
    var limit = Objects.requireNonNullElse(options.timeout(), FENCE_TIMEOUT);
    long untilNanos =
        scheduler.nanoTime()
            + (limit.compareTo(FENCE_TIMEOUT) < 0 ? limit : FENCE_TIMEOUT).toNanos();
    return write(target, rings, request, new RetryContext(options, untilNanos));
  }

  /** The write options and the retry deadline of one update. */
  private record RetryContext(WriteOptions options, long untilNanos) {}

  private CompletionStage<UpdateResult> write(
      CollectionRoutes target,
      List<ShardKeyHashRing> rings,
      UpdateRequest request,
      RetryContext way) {
    var responses = new ArrayList<CompletableFuture<UpdateResult>>();
    for (var ring : rings) {
      UpdateSplitter.split(ring, request)
          .forEach(
              (shard, part) ->
                  responses.add(send(target, ring, shard, part, way).toCompletableFuture()));
    }
    return UpdateResultMerger.gather(responses);
  }

  private CompletionStage<UpdateResult> send(
      CollectionRoutes target,
      ShardKeyHashRing ring,
      ShardId shard,
      UpdateRequest part,
      RetryContext way) {
    return target
        .router(shard)
        .write(ShardWriteRequest.Points.of(part, target.entry().ring()), way.options())
        .exceptionallyCompose(
            failure ->
                FutureExceptionUnwrapper.cause(failure) instanceof PointsMovedException
                    ? later(target, ring, shard, part, way)
                    : CompletableFuture.failedFuture(failure));
  }

  /**
   * Retries one shard's part of an update after resharding blocked it. The part is split again only
   * if the hash ring has changed, because splitting resends an update by filter to every shard.
   */
  private CompletionStage<UpdateResult> later(
      CollectionRoutes before,
      ShardKeyHashRing ring,
      ShardId shard,
      UpdateRequest part,
      RetryContext way) {
    if (scheduler.nanoTime() - way.untilNanos() > 0) {
      return CompletableFuture.failedFuture(
          new RejectedException(
              new Rejection.ShardUnavailable(
                  "points of shard " + shard + " are handed over to another one")));
    }
    return scheduler
        .pause(POLL)
        .thenCompose(
            _ -> {
              var now = routes.of(before.entry().name());
              if (!now.entry().uuid().equals(before.entry().uuid())) {
                throw new RejectedException(Rejection.NotFound.collection(before.entry().name()));
              }
              return now.entry().ring() == before.entry().ring()
                  ? send(now, ring, shard, part, way)
                  : write(now, List.of(now.writer(ring.key())), part, way);
            });
  }
}
