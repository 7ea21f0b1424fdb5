package io.sampo.cluster.data.routing.write;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.PersistentMap;
import io.sampo.cluster.control.catalog.ReshardingStage;
import io.sampo.cluster.control.catalog.StandbyRules;
import io.sampo.cluster.data.resharding.ReshardingHashRings;
import io.sampo.cluster.data.routing.key.ShardKeyResolver;
import io.sampo.cluster.data.routing.replica.ShardWriteRequest;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.model.UpdateRequest;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Fences writes during resharding, based on the local catalog. It rejects writes routed with an
 * outdated hash ring and writes to points whose ownership is being switched. It also keeps a
 * tenant's writes out of the fallback key that it is leaving, and all but the current follower from
 * writing to a standby's collection. Thread-safe.
 */
public final class ReshardingWriteFence {
  private final Catalog catalog;
  private volatile CachedRings known = new CachedRings(CatalogState.EMPTY, PersistentMap.empty());

  /**
   * The cached hash ring state of each collection that has ever been resharded. It is valid for
   * catalog version {@code state}.
   */
  private record CachedRings(CatalogState state, PersistentMap<UUID, RingState> collections) {}

  private record RingState(long ring, Optional<ReshardingHashRings> division) {}

  public ReshardingWriteFence(Catalog catalog) {
    this.catalog = catalog;
  }

  boolean admits(ReplicaId shard, ShardWriteRequest write) {
    var state = catalog.state();
    var divided = known(state).get(shard.collection());
    return switch (write) {
      case ShardWriteRequest.Points _
          when StandbyRules.role(state, shard.collection()).isPresent() ->
          false;
      case ShardWriteRequest.Points points when hasLeft(state, shard, points.target()) -> false;
      case ShardWriteRequest.Mirrored(var term, var ring, _) ->
          (divided == null ? ring == 0 : ring == divided.ring() && divided.division().isEmpty())
              && (term == 0
                  ? StandbyRules.role(state, shard.collection()).isEmpty()
                  : term == StandbyRules.writerTerm(state, shard.collection()));
      case ShardWriteRequest.Points(var part, var ring, _, _, _) ->
          divided == null
              ? ring == null
              : Objects.requireNonNullElse(ring, 0L) == divided.ring()
                  && divided.division().filter(now -> holds(now, shard, part)).isEmpty();
      case ShardWriteRequest.Receipts _ -> true;
      case ShardWriteRequest.Barrier(var index) -> catalog.state().index() >= index;
      case ShardWriteRequest.Moved(var number, var points, var lastDrop) ->
          points.stream().noneMatch(ReshardingWriteFence::isAlive)
              || (divided != null
                  && lastDrop(state, shard) <= Math.max(number, lastDrop)
                  && divided
                      .division()
                      .map(ReshardingHashRings::change)
                      .filter(change -> change.number() == number)
                      .filter(change -> change.stage() != ReshardingStage.ABORTING)
                      .isPresent());
    };
  }

  /**
   * Keeps an update by filter from matching the copies of points that another shard serves. Its
   * sender has not excluded them if it routed the update before the resharding began.
   */
  UpdateRequest excludeCopies(ReplicaId shard, UpdateRequest part) {
    return Optional.ofNullable(known(catalog.state()).get(shard.collection()))
        .flatMap(RingState::division)
        .flatMap(now -> now.served(shard.shard()))
        .map(ranges -> UpdateSelections.within(part, ranges))
        .orElse(part);
  }

  /**
   * Returns true while the shard's points are about to be read from, and written to, other shards.
   */
  public boolean isHandingOver(ReplicaId shard) {
    var divided = known(catalog.state()).get(shard.collection());
    return divided != null
        && divided
            .division()
            .filter(now ->
                now.change().stage() == ReshardingStage.HANDING_OVER && now.concerns(shard.shard()))
            .isPresent();
  }

  /**
   * Returns true until this resharding has switched reads to the new shards. What migrates later
   * may be a write that reads have not seen yet.
   */
  boolean isCopying(ReplicaId shard, long resharding) {
    return Optional.ofNullable(known(catalog.state()).get(shard.collection()))
        .flatMap(RingState::division)
        .map(ReshardingHashRings::change)
        .filter(change -> change.number() == resharding && !change.stage().readsUseNewRing())
        .isPresent();
  }

  private Map<UUID, RingState> known(CatalogState state) {
    var now = known;
    if (now.state().index() != state.index()) {
      var collections = now.collections();
      for (var change : state.changesSince(now.state())) {
        var entry = change.entry();
        boolean resharded =
            change.after() != null && (entry.resharding() != null || entry.ring() != 0);
        collections =
            collections.with(
                entry.uuid(),
                resharded ? new RingState(entry.ring(), ReshardingHashRings.of(entry)) : null);
      }
      now = new CachedRings(state, collections);

      known = now;
    }
    return now.collections();
  }

  private static boolean hasLeft(CatalogState state, ReplicaId shard, @Nullable ShardKey target) {
    return target != null
        && state
            .collection(shard.collection())
            .filter(entry -> ShardKeyResolver.hasLeftFallback(entry, target))
            .isPresent();
  }

  /** Points that were read before this version may have the values of a deleted vector. */
  private static long lastDrop(CatalogState state, ReplicaId shard) {
    return state
        .collection(shard.collection())
        .map(entry -> entry.config().versions().lastDrop())
        .orElse(0L);
  }

  private static boolean isAlive(ReplicatedPoint state) {
    return state.stamps().alive();
  }

  /**
   * Returns true if the write must wait, because resharding is handing its points over to another
   * shard.
   */
  private static boolean holds(ReshardingHashRings now, ReplicaId shard, UpdateRequest part) {
    return now.change().stage().blocksWrites()
        && now.concerns(shard.shard())
        && UpdateSelections.ids(part).map(ids -> ids.stream().anyMatch(now::moves)).orElse(true);
  }
}
