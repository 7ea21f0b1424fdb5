package io.sampo.cluster.data.write;

import io.sampo.cluster.api.points.UpdateOptions;
import io.sampo.cluster.data.routing.CollectionRouting;
import io.sampo.cluster.data.routing.RoutingTable;
import io.sampo.cluster.data.routing.key.ShardKeyHashRing;
import io.sampo.cluster.data.routing.replica.ShardWriteRequest;
import io.sampo.cluster.data.routing.write.PointsMovedException;
import io.sampo.cluster.data.routing.write.UpdateResultMerger;
import io.sampo.cluster.data.routing.write.UpdateSelections;
import io.sampo.runtime.Futures;
import io.sampo.runtime.Scheduler;
import io.sampo.shard.model.RequestId;
import io.sampo.shard.model.RingSlice;
import io.sampo.shard.model.WriteId;
import io.sampo.shard.model.WriteOptions;
import io.sampo.storage.model.PointSelector;
import io.sampo.storage.model.ProfileDetail;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.UpdateResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Splits updates by shard and sends the parts. A part that is fenced by a resharding or a tenant's
 * move is retried, and split again once its route changes. All attempts of a part have the same
 * {@link WriteId}.
 */
public final class ShardUpdateDispatcher {
  /**
   * How long a write without a timeout is retried while resharding blocks it. Switching hash rings
   * usually takes under a second, or a few seconds if a peer dies.
   */
  private static final Duration FENCE_TIMEOUT = Duration.ofSeconds(10);

  /** No retry begins later than this after the request, however long its timeout is. */
  private static final Duration MAX_RETRY_TIME = Duration.ofSeconds(60);

  private static final Duration POLL = Duration.ofMillis(10);

  private static final UpdateRequest NO_OP =
      new UpdateRequest.Delete(new PointSelector.Ids(List.of()), null);

  private final RoutingTable routes;
  private final Scheduler scheduler;
  private final RequestIds ids;

  public ShardUpdateDispatcher(RoutingTable routes, Scheduler scheduler) {
    this.routes = routes;
    this.scheduler = scheduler;
    this.ids = new RequestIds(routes.newOrigin());
  }

  /** Writes an update to the shards of the given hash rings. */
  public CompletionStage<UpdateResult> write(
      CollectionRouting target,
      List<ShardKeyHashRing> rings,
      UpdateRequest request,
      UpdateOptions options) {
    routes.checkWritable(target.entry());
    long untilNanos = deadlineNanos(options.write());
    var parts = split(rings, request, List.of());
    parts.forEach(part -> target.router(part.shard()).checkMinInSync());
    var purpose =
        UpdateSelections.isCompareAndSet(request)
                || (request.hasCondition() && options.context().headers().requiresChange())
            ? Purpose.COMPARE_AND_SET
            : Purpose.UPDATE;
    var key = options.idempotencyKey();
    if (key != null) {
      var original = options.originals().isEmpty() ? request : options.originals().getFirst();
      var id = RequestIds.of(key, original);
      return send(target, parts, new RetryContext(id, options.write(), untilNanos, purpose));
    }
    var id = ids.begin();
    return CompletableFuture.completedFuture(id)
        .thenCompose(
            _ -> send(target, parts, new RetryContext(id, options.write(), untilNanos, purpose)))
        .whenComplete((_, _) -> ids.finish(id));
  }

  /**
   * Stores the receipt of a whole batch on the shards that its operations address, before any of
   * them runs. It fails if a shard knows the key from another update or batch.
   */
  public CompletionStage<?> claimKey(
      CollectionRouting target, String key, List<UpdateRequest> batch, UpdateOptions options) {
    routes.checkWritable(target.entry());
    var parts = new LinkedHashMap<ShardId, Part>();
    for (var operation : batch) {
      try {
        split(target.writers(operation.shardKey()), operation, List.of())
            .forEach(part -> parts.putIfAbsent(part.shard(), part));
      } catch (RejectedException _) {
        break; // the batch will end at this operation, with this error
      }
    }
    parts.keySet().forEach(shard -> target.router(shard).checkMinInSync());
    var id = RequestIds.ofBatch(key, options.originals().isEmpty() ? batch : options.originals());
    var logged = new WriteOptions(false, options.write().ordering(), options.write().timeout());
    return send(
        target,
        List.copyOf(parts.values()),
        new RetryContext(id, logged, deadlineNanos(logged), Purpose.CLAIM));
  }

  private long deadlineNanos(WriteOptions options) {
    var limit = Objects.requireNonNullElse(options.timeout(), MAX_RETRY_TIME);
    return scheduler.nanoTime()
        + (limit.compareTo(MAX_RETRY_TIME) < 0 ? limit : MAX_RETRY_TIME).toNanos();
  }

  enum Purpose {
    UPDATE,
    COMPARE_AND_SET,
    /** The parts only select the shards, which store nothing but a receipt. */
    CLAIM
  }

  /** The identity, the write options and the retry deadline of one update. */
  record RetryContext(
      RequestId id, WriteOptions options, long untilNanos, Purpose purpose, boolean retried) {
    RetryContext(RequestId id, WriteOptions options, long untilNanos, Purpose purpose) {
      this(id, options, untilNanos, purpose, false);
    }

    /**
     * Returns the context of the next attempt. {@link #FENCE_TIMEOUT} counts from the first fence,
     * because the update may have waited for a leader before it.
     */
    RetryContext retry(long nowNanos) {
      long leftNanos = untilNanos - nowNanos;
      if (options.timeout() == null) {
        leftNanos = Math.min(leftNanos, FENCE_TIMEOUT.toNanos());
      }
      return new RetryContext(id, options, nowNanos + leftNanos, purpose, true);
    }
  }

  /** One shard's part of an update, which covers the points in all slices of {@code scope}. */
  private record Part(
      @Nullable ShardKey key, ShardId shard, List<RingSlice> scope, UpdateRequest request) {
    /** Returns the shard key that the client named, if the part goes to its fallback. */
    @Nullable ShardKey target() {
      var selector = request.shardKey();
      return selector == null || selector.fallback() == null || selector.keys().contains(key)
          ? null
          : selector.keys().getFirst();
    }
  }

  private static List<Part> split(
      List<ShardKeyHashRing> rings, UpdateRequest request, List<RingSlice> within) {
    var parts = new ArrayList<Part>();
    for (var ring : rings) {
      UpdateSplitter.split(ring, request)
          .forEach((shard, part) -> {
            var scope = new ArrayList<>(within);
            scope.add(RingSlice.of(shard, ring.shards()));
            parts.add(new Part(ring.key(), shard, scope, part));
          });
    }
    return parts;
  }

  private CompletionStage<UpdateResult> send(
      CollectionRouting target, List<Part> parts, RetryContext retry) {
    return UpdateResultMerger.gather(
        parts.stream().map(part -> send(target, part, retry).toCompletableFuture()).toList());
  }

  private CompletionStage<UpdateResult> send(
      CollectionRouting target, Part part, RetryContext retry) {
    var id = new WriteId(retry.id(), part.scope(), 0);
    var router = target.router(part.shard());
    var write =
        ShardWriteRequest.Points.of(
                retry.purpose() == Purpose.CLAIM ? NO_OP : part.request(),
                target.entry().ring(),
                id)
            .withTarget(part.target())
            .withCompareAndSet(retry.purpose() == Purpose.COMPARE_AND_SET);
    var step =
        retry.options().profile().begin("shard").set(ProfileDetail.SHARD, part.shard().value());
    var options = retry.options().within(step);
    return step.endAfter(
            retry.retried() ? router.retry(write, options) : router.write(write, options))
        .exceptionallyCompose(failure ->
            Futures.cause(failure) instanceof PointsMovedException
                ? later(target, part, retry.retry(scheduler.nanoTime()))
                : CompletableFuture.failedFuture(failure));
  }

  /**
   * Retries one shard's part of an update after it was fenced. The part is split again only if its
   * shard key or the hash ring has changed, and a filter then keeps to the points that the shard
   * owned.
   */
  private CompletionStage<UpdateResult> later(
      CollectionRouting before, Part part, RetryContext retry) {
    if (scheduler.nanoTime() - retry.untilNanos() > 0) {
      return RejectedException.failed(
          new Rejection.ShardUnavailable(
              "points of shard " + part.shard() + " are handed over to another one"));
    }
    return scheduler
        .pause(POLL)
        .thenCompose(_ -> {
          var now = routes.of(before.entry().name());
          if (!now.entry().uuid().equals(before.entry().uuid())) {
            throw new RejectedException(Rejection.NotFound.collection(before.entry().name()));
          }
          routes.checkWritable(now.entry());
          var ring =
              part.target() == null
                  ? now.writer(part.key())
                  : now.writers(part.request().shardKey()).getFirst();
          boolean sameKey = Objects.equals(ring.key(), part.key());
          if (sameKey && now.entry().ring() == before.entry().ring()) {
            return send(now, part, retry);
          }
          var own = UpdateSelections.within(part.request(), UpdateSelections.ranges(part.scope()));
          // The receipts that a tenant's move has copied name only the new shard.
          var within =
              part.scope().stream().filter(slice -> sameKey || !slice.coversAll()).toList();
          return send(now, split(List.of(ring), own, within), retry);
        });
  }
}
