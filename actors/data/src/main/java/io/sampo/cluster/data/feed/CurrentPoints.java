package io.sampo.cluster.data.feed;

import io.sampo.cluster.api.changes.ChangesApi;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.data.resharding.MigratedPointVersionAdjuster;
import io.sampo.cluster.data.resharding.ReshardingHashRings;
import io.sampo.cluster.data.routing.key.ShardKeyHashRing;
import io.sampo.shard.model.VersionVector;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.PointWriteTimestamps;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.model.VectorSelector;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads points from the shards that own them now, and never returns an older state of a point than
 * the reader has received. For one round; blocks.
 */
final class CurrentPoints {
  private final FeedPeers peers;
  private final FeedRound round;
  private final CollectionEntry entry;
  private final Optional<ReshardingHashRings> resharding;
  private final Reservation memory;
  private final Map<ShardLog, VersionVector> seen;

  CurrentPoints(
      FeedPeers peers, FeedRound round, Map<ShardLog, VersionVector> seen, Reservation memory) {
    this.peers = peers;
    this.round = round;
    this.entry = round.plan().entry();
    this.resharding = ReshardingHashRings.of(entry);
    this.memory = memory;
    this.seen = new HashMap<>(seen);
  }

  /** Returns, by log, the operations whose effects the points that were read so far may show. */
  Map<ShardLog, VersionVector> seen() {
    return seen;
  }

  /** Reads points of one shard key, and returns those that exist. */
  Map<PointId, PointRecord> read(
      @Nullable ShardKey key, Collection<PointId> ids, ChangesApi.Request request) {
    var ring = ShardKeyHashRing.of(key, round.plan().readers(key));
    var found = new HashMap<PointId, PointRecord>();
    for (var owned : ids.stream().collect(Collectors.groupingBy(ring::owner)).entrySet()) {
      var log = FeedPlan.logOf(entry, owned.getKey());
      resharding
          .filter(rings ->
              rings.change().stage().readsUseNewRing()
                  && rings.targetShards().contains(log.shard()))
          .ifPresent(rings -> checkMigrated(rings, log, owned.getValue()));
      var read = read(log, owned.getValue(), request);
      seen.merge(log, read.versions(), VersionVector::with);
      read.points().forEach(point -> found.put(point.id(), key == null ? point : point.of(key)));
    }
    return found;
  }

  /** Reads points from one shard, without those of the request's vectors that have been deleted. */
  private FeedPeer.Points read(ShardLog log, List<PointId> ids, ChangesApi.Request request) {
    var vectors =
        request.vectors() instanceof VectorSelector.Named(var names)
            ? new VectorSelector.Named(names.stream().filter(this::hasVector).toList())
            : request.vectors();
    try {
      return read(log, new FeedPeer.Selection(ids, null, 0, request.payload(), vectors));
    } catch (RejectedException e) {
      // The replica lacks a selected vector because its catalog is newer or older than the round's.
      // A later round will agree with it.
      throw e.rejection() instanceof Rejection.BadInput && vectors instanceof VectorSelector.Named
          ? LocalFeed.unavailable("the vectors of the collection are changing")
          : e;
    }
  }

  boolean hasVector(String name) {
    var params = entry.config().params();
    return params.vectors().byName().containsKey(name) || params.sparseVectors().containsKey(name);
  }

  /**
   * Returns the first ids that a shard stores, from {@code from} on. During a resharding, they
   * include points that another shard owns.
   */
  List<PointId> list(ShardId shard, @Nullable PointId from, int limit) {
    var selection =
        new FeedPeer.Selection(List.of(), from, limit, PayloadSelector.NONE, VectorSelector.NONE);
    return read(FeedPlan.logOf(entry, shard), selection).points().stream()
        .map(PointRecord::id)
        .toList();
  }

  /**
   * Throws if a moved point's new owner lacks a write that its old shard has. The reader may have
   * seen that write on a replica that was isolated during the handover, so the point would go back
   * in time. The resharding forwards the write later.
   */
  private void checkMigrated(ReshardingHashRings rings, ShardLog owner, List<PointId> ids) {
    var left = new ArrayList<ReplicatedPoint>();
    ids.stream()
        .filter(rings::moves)
        .collect(Collectors.groupingBy(rings::previous))
        .forEach((shard, moved) -> left.addAll(readStamps(FeedPlan.logOf(entry, shard), moved)));
    if (left.isEmpty()) {
      return;
    }
    var arrived = new HashMap<PointId, PointWriteTimestamps>();
    readStamps(owner, left.stream().map(ReplicatedPoint::id).toList())
        .forEach(state -> arrived.put(state.id(), state.stamps()));
    for (var state : left) {
      var stamps = arrived.getOrDefault(state.id(), PointWriteTimestamps.UNKNOWN);
      if (!MigratedPointVersionAdjuster.isMigrated(state, stamps, rings.change().number())) {
        throw LocalFeed.unavailable(
            "the resharding has not forwarded all writes to shard " + owner.shard());
      }
    }
  }

  private List<ReplicatedPoint> readStamps(ShardLog log, List<PointId> ids) {
    var query = query(log, FeedPeer.Selection.bare(ids));
    return FeedPeers.join(
        peers.of(source(log).peer()).stamps(entry.replica(log.shard()), query, memory));
  }

  private FeedPeer.Points read(ShardLog log, FeedPeer.Selection selection) {
    return FeedPeers.join(
        peers
            .of(source(log).peer())
            .points(entry.replica(log.shard()), query(log, selection), memory));
  }

  private FeedPeer.PointQuery query(ShardLog log, FeedPeer.Selection selection) {
    return new FeedPeer.PointQuery(
        log.incarnation(), entry.readRing(), source(log).head().versions(), selection);
  }

  private FeedPeers.Source source(ShardLog log) {
    return Optional.ofNullable(round.sources().byLog().get(log))
        .orElseThrow(() -> LocalFeed.unavailable(round.describeUnavailable(log)));
  }
}
