package io.sampo.cluster.data.transfer;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.ReshardingRules;
import io.sampo.cluster.control.catalog.ReshardingStage;
import io.sampo.cluster.control.ring.HashRing;
import io.sampo.cluster.data.resharding.MigratedPointVersionAdjuster;
import io.sampo.cluster.data.resharding.ReshardingHashRings;
import io.sampo.cluster.data.routing.RoutingTable;
import io.sampo.cluster.data.routing.replica.ShardWriteRequest;
import io.sampo.runtime.Futures;
import io.sampo.shard.codec.ReceiptCodec;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.WriteOptions;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointWriteTimestamps;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.transfer.points.ReplicaPointStreamer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Migrates points from local replicas to their new shards during resharding, and deletes the points
 * that a shard does not own. Thread-safe.
 */
public final class ReshardingPointMigrator {
  private static final int PAGE = 1000;
  private static final Duration STEP_DURATION = Duration.ofSeconds(10);

  private final Catalog catalog;
  private final ReplicaPointStreamer feed;
  private final RoutingTable routes;
  private final ReplicaRegistry replicas;
  private final LongSupplier nanoTime;

  /** The rings used last. Building them for each of many sources would delay the handover. */
  private volatile Optional<ReshardingHashRings> cachedRings = Optional.empty();

  public ReshardingPointMigrator(
      Catalog catalog,
      ReplicaPointStreamer feed,
      RoutingTable routes,
      ReplicaRegistry replicas,
      LongSupplier nanoTime) {
    this.catalog = catalog;
    this.feed = feed;
    this.routes = routes;
    this.replicas = replicas;
    this.nanoTime = nanoTime;
  }

  /**
   * Sends the next points that resharding moves out of {@code source} to their new shards. Each
   * call is time-limited and resumes where the previous one ended.
   *
   * @return true if the new shards have every write that preceded the call
   */
  public CompletionStage<Boolean> migrate(ReplicaId source, long resharding) {
    var division =
        rings(entry(source))
            .filter(found -> found.change().number() == resharding)
            .orElseThrow(() -> RejectedException.precondition("the resharding is not running"));
    boolean handsOver = division.change().stage() == ReshardingStage.HANDING_OVER;
    // The barrier ends when the leader has applied the handover, and its earlier writes have ended.
    CompletionStage<?> fenced =
        handsOver && entry(source).config().settings().isLinearizable()
            ? write(source, new ShardWriteRequest.Barrier(division.change().since()))
            : CompletableFuture.completedFuture(null);
    return fenced
        .thenCompose(_ -> feed.lastDrop(source))
        .thenCompose(lastDrop ->
            feed.send(
                source,
                resharding,
                division.leaving(source.shard()),
                division.targetShards().size(),
                states ->
                    awaitCommitted(source)
                        .thenCompose(_ -> migrate(source, division, states, lastDrop))))
        .thenCompose(done ->
            done && handsOver
                ? handOver(source, division).thenApply(_ -> true)
                : CompletableFuture.completedFuture(done));
  }

  private CompletionStage<Void> handOver(ReplicaId source, ReshardingHashRings division) {
    var targets =
        division.targetShards().stream()
            .map(shard -> new ReplicaId(source.collection(), shard))
            .toList();
    // This also shows that the source was still in sync, and so has not missed a write.
    return awaitCommitted(source)
        .thenCompose(_ -> copyReceipts(source, targets))
        .thenCompose(_ ->
            entry(source).config().optimizers().hidesUnindexed()
                ? reveal(targets, division.change().number())
                : CompletableFuture.completedFuture(null));
  }

  /** Copies the receipts of a local replica, so that its writes do not run again elsewhere. */
  private CompletionStage<Void> copyReceipts(ReplicaId source, List<ReplicaId> targets) {
    return replicas
        .find(source)
        .orElseThrow(
            () -> new RejectedException(Rejection.Precondition.noLocalReplica(source.shard())))
        .log()
        .fsmState()
        .thenCompose(state -> {
          var receipts = state.receipts().toList();
          if (receipts.isEmpty()) {
            return CompletableFuture.completedFuture(null);
          }
          var copy = new ShardWriteRequest.Receipts(ReceiptCodec.write(receipts));
          return awaitCommitted(source)
              .thenCompose(_ -> Futures.all(targets.stream().map(target -> write(target, copy))));
        });
  }

  /** Sends a merge of no points, at which replicas show the copies that are not indexed yet. */
  private CompletionStage<Void> reveal(List<ReplicaId> targets, long resharding) {
    return Futures.all(targets.stream().map(target -> merge(target, resharding, List.of(), 0)));
  }

  private Optional<ReshardingHashRings> rings(CollectionEntry entry) {
    var rings =
        cachedRings
            .filter(known -> known.change().equals(entry.resharding()))
            .or(() -> ReshardingHashRings.of(entry));
    cachedRings = rings;
    return rings;
  }

  private CompletionStage<Void> migrate(
      ReplicaId source, ReshardingHashRings division, List<ReplicatedPoint> states, long lastDrop) {
    long number = division.change().number();
    var byShard = new LinkedHashMap<ShardId, List<ReplicatedPoint>>();
    for (var state : states) {
      var given = MigratedPointVersionAdjuster.given(state, number);
      if (given.stamps().alive() || !given.stamps().equals(PointWriteTimestamps.UNKNOWN)) {
        byShard.computeIfAbsent(division.next(state.id()), _ -> new ArrayList<>()).add(given);
      }
    }
    return Futures.all(
        byShard.entrySet().stream()
            .map(part ->
                merge(
                    new ReplicaId(source.collection(), part.getKey()),
                    number,
                    part.getValue(),
                    lastDrop)));
  }

  /**
   * Deletes points that the hash ring assigns to other shards, stopping after about ten seconds.
   *
   * @return true if none remain; otherwise the caller must call again
   */
  public CompletionStage<Boolean> clean(ReplicaId shard) {
    long untilNanos = nanoTime.getAsLong() + STEP_DURATION.toNanos();
    return feed.settled(shard).thenCompose(_ -> new Cleanup(shard, untilNanos).forget(null));
  }

  /** Returns true if the resharding's migration is over; throws if points are still migrating. */
  private static boolean isHandedOver(ReshardingHashRings division) {
    if (!division.change().stage().mayEnd()) {
      throw RejectedException.precondition("the shard's points are still migrating");
    }
    return true;
  }

  private Filter foreign(CollectionEntry entry, ShardId shard) {
    var all = ReshardingRules.shards(entry, entry.keyOf(shard).orElse(null));
    return rings(entry)
        .filter(division -> division.concerns(shard))
        .filter(ReshardingPointMigrator::isHandedOver)
        .map(division -> division.foreign(shard))
        .orElseGet(() -> Filter.mustNot(new HashRing(all).owns(shard)));
  }

  /**
   * One time-limited pass that deletes the points that a shard does not own. The pass stops early
   * if the hash ring changes.
   */
  private final class Cleanup {
    private final ReplicaId shard;
    private final long untilNanos;
    private final CollectionEntry initialEntry;
    private final Filter foreign;

    Cleanup(ReplicaId shard, long untilNanos) {
      this.shard = shard;
      this.untilNanos = untilNanos;
      initialEntry = entry(shard);
      foreign = foreign(initialEntry, shard.shard());
    }

    CompletionStage<Boolean> forget(@Nullable PointId after) {
      long startNanos = nanoTime.getAsLong();
      return feed.read(shard, new ShardReadRequest.ReadPointStates(after, PAGE, foreign))
          .thenCompose(page -> mark(page, startNanos));
    }

    private CompletionStage<Boolean> mark(List<ReplicatedPoint> page, long startNanos) {
      if (!initialEntry.hasSameReshardingState(entry(shard))) {
        // The hash ring has changed, so the shard may own these points now.
        return CompletableFuture.completedFuture(false);
      }
      if (page.isEmpty()) {
        return CompletableFuture.completedFuture(true);
      }
      var last = page.getLast().id();
      var marks =
          page.stream()
              .filter(state -> state.stamps().alive())
              .map(MigratedPointVersionAdjuster::forgotten)
              .toList();
      if (marks.isEmpty()) {
        // Nothing to delete in this page, so continue regardless of the time limit. The next call
        // restarts from the first id, so stopping before a deletion would make no progress.
        return forget(last);
      }
      return merge(shard, 0, marks, 0)
          .thenCompose(_ -> feed.rest(startNanos))
          .thenCompose(_ ->
              nanoTime.getAsLong() - untilNanos < 0
                  ? forget(last)
                  : CompletableFuture.completedFuture(false));
    }
  }

  /**
   * Merges point states into a shard, and completes when its replicas have accepted them.
   *
   * @param resharding id of the resharding that must still be running; ignored for deletions
   * @param lastDrop see {@link ReplicaPointStreamer#lastDrop}
   */
  private CompletionStage<?> merge(
      ReplicaId shard, long resharding, List<ReplicatedPoint> points, long lastDrop) {
    return write(
        shard,
        new ShardWriteRequest.Moved(resharding, points, lastDrop > resharding ? lastDrop : 0));
  }

  private CompletionStage<?> write(ReplicaId shard, ShardWriteRequest write) {
    return routes.router(shard).write(write, WriteOptions.WAIT);
  }

  /** Completes when no operation of the local replica can be discarded any more. */
  private CompletionStage<Void> awaitCommitted(ReplicaId shard) {
    return routes.router(shard).awaitCommitted();
  }

  private CollectionEntry entry(ReplicaId shard) {
    return catalog
        .state()
        .collection(shard.collection())
        .orElseThrow(() -> RejectedException.precondition("the collection does not exist"));
  }
}
