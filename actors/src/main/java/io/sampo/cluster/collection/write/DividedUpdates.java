package io.sampo.cluster.collection.write;

import io.sampo.cluster.collection.routing.CollectionRoutes;
import io.sampo.cluster.collection.routing.KeyRing;
import io.sampo.cluster.collection.routing.PointsMovedException;
import io.sampo.cluster.collection.routing.RoutingTable;
import io.sampo.cluster.collection.routing.ShardWrite;
import io.sampo.cluster.collection.routing.UpdateGather;
import io.sampo.shard.port.Scheduler;
import io.sampo.storage.model.Refusal;
import io.sampo.storage.model.RefusedException;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.UpdateResult;
import io.sampo.storage.model.WriteOptions;
import io.sampo.storage.shard.Failures;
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
public record DividedUpdates(RoutingTable routes, Scheduler scheduler) {
  /**
   * How long a write waits at the resharding fence. The switch usually takes under a second, or a
   * few seconds if a peer dies.
   */
  private static final Duration LONGEST_WAIT = Duration.ofSeconds(10);

  private static final Duration POLL = Duration.ofMillis(10);

  /** Writes an update to the shards of the given hash rings. */
  public CompletionStage<UpdateResult> write(
      CollectionRoutes target, List<KeyRing> rings, UpdateRequest request, WriteOptions options) {
    var limit = Objects.requireNonNullElse(options.timeout(), LONGEST_WAIT);
    long untilNanos =
        scheduler.nanoTime() + (limit.compareTo(LONGEST_WAIT) < 0 ? limit : LONGEST_WAIT).toNanos();
    return write(target, rings, request, new Way(options, untilNanos));
  }

  /** The write options and the retry deadline of one update. */
  private record Way(WriteOptions options, long untilNanos) {}

  private CompletionStage<UpdateResult> write(
      CollectionRoutes target, List<KeyRing> rings, UpdateRequest request, Way way) {
    var answers = new ArrayList<CompletableFuture<UpdateResult>>();
    for (var ring : rings) {
      UpdateSplit.split(ring, request)
          .forEach(
              (shard, part) ->
                  answers.add(send(target, ring, shard, part, way).toCompletableFuture()));
    }
    return UpdateGather.gather(answers);
  }

  private CompletionStage<UpdateResult> send(
      CollectionRoutes target, KeyRing ring, ShardId shard, UpdateRequest part, Way way) {
    return target
        .router(shard)
        .write(ShardWrite.Points.of(part, target.entry().ring()), way.options())
        .exceptionallyCompose(
            failure ->
                Failures.cause(failure) instanceof PointsMovedException
                    ? later(target, ring, shard, part, way)
                    : CompletableFuture.failedFuture(failure));
  }

  /**
   * Retries a fenced part. It is split again only if the hash ring has changed, because a filter
   * would be resent to every shard.
   */
  private CompletionStage<UpdateResult> later(
      CollectionRoutes before, KeyRing ring, ShardId shard, UpdateRequest part, Way way) {
    if (scheduler.nanoTime() - way.untilNanos() > 0) {
      return CompletableFuture.failedFuture(
          new RefusedException(
              new Refusal.ShardUnavailable(
                  "points of shard " + shard + " are handed over to another one")));
    }
    return scheduler
        .pause(POLL)
        .thenCompose(
            _ -> {
              var now = routes.of(before.entry().name());
              if (!now.entry().uuid().equals(before.entry().uuid())) {
                throw new RefusedException(Refusal.NotFound.collection(before.entry().name()));
              }
              return now.entry().ring() == before.entry().ring()
                  ? send(now, ring, shard, part, way)
                  : write(now, List.of(now.writer(ring.key())), part, way);
            });
  }
}
