package io.sampo.cluster.data.collection.routing;

import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.ReshardingRules;
import io.sampo.cluster.control.placement.HashRing;
import io.sampo.cluster.operations.resharding.ReshardingHashRings;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaSet;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ReadOptions;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.model.ShardKeySelector;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Maps a collection's shard keys and point ids to shards. Immutable, except for its routers. */
public final class CollectionRoutes {
  private final CollectionEntry entry;
  private final Function<ReplicaId, ReplicaSet> sets;
  private final List<ShardKeyHashRing> rings;
  private final List<ShardKeyHashRing> writing;
  private final Map<ShardKey, ShardKeyHashRing> byKey = new HashMap<>();
  private final Map<ShardId, ShardRouter> routers = new LinkedHashMap<>();

  /** Builds the routes for a catalog entry; {@code sets} looks up current replica sets. */
  CollectionRoutes(
      CollectionEntry entry,
      Function<ShardId, ShardRouter> router,
      Function<ReplicaId, ReplicaSet> sets) {
    this.entry = entry;
    this.sets = sets;
    var division = ReshardingHashRings.of(entry);
    this.rings = rings(entry, division, ReshardingHashRings::readers);
    this.writing =
        division.filter(now -> !now.readers().equals(now.writers())).isPresent()
            ? rings(entry, division, ReshardingHashRings::writers)
            : rings;
    for (var ring : rings) {
      if (ring.key() != null) {
        byKey.put(ring.key(), ring);
      }
    }
    entry.shardIds().forEach(shard -> routers.put(shard, router.apply(shard)));
  }

  private static List<ShardKeyHashRing> rings(
      CollectionEntry entry,
      Optional<ReshardingHashRings> division,
      Function<ReshardingHashRings, List<ShardId>> shards) {
    return entry.isKeyed()
        ? entry.keys().stream()
            .map(key -> ring(key.key(), key.shardIds(), division, shards))
            .toList()
        : List.of(ring(null, entry.shardIds(), division, shards));
  }

  private static ShardKeyHashRing ring(
      @Nullable ShardKey key,
      List<ShardId> all,
      Optional<ReshardingHashRings> division,
      Function<ReshardingHashRings, List<ShardId>> shards) {
    return division
        .filter(now -> Objects.equals(now.change().key(), key))
        .map(
            now ->
                now.hidesPoints()
                    ? ShardKeyHashRing.hiding(key, shards.apply(now))
                    : ShardKeyHashRing.of(key, shards.apply(now)))
        .orElseGet(() -> ShardKeyHashRing.of(key, all));
  }

  public CollectionEntry entry() {
    return entry;
  }

  public Collection<ShardRouter> all() {
    return routers.values();
  }

  public ShardRouter router(ShardId shard) {
    var router = routers.get(shard);
    if (router == null) {
      throw new IllegalArgumentException("no shard " + shard + " in " + entry.name());
    }
    return router;
  }

  /** Returns the shard that owns a point; {@code key} is {@code null} with automatic sharding. */
  public ShardId owner(@Nullable ShardKey key, PointId id) {
    return ring(key).owner(id);
  }

  private ShardKeyHashRing ring(@Nullable ShardKey key) {
    var ring = key == null ? rings.getFirst() : byKey.get(key);
    if (ring == null) {
      throw new IllegalArgumentException("no key " + key + " in " + entry.name());
    }
    return ring;
  }

  /** Returns the shards that a read with this shard key selector must query. */
  public List<ShardReadTarget> readers(@Nullable ShardKeySelector selector) {
    return selected(selector).stream()
        .flatMap(ring -> ring.shards().stream().map(shard -> reader(ring, shard)))
        .filter(shard -> mustQueryShard(selector, shard.shard()))
        .toList();
  }

  /** Returns the shards that a scroll, count or query must read. */
  public List<ShardReadTarget> readers(@Nullable ShardKeySelector selector, ReadOptions options) {
    var local = options.local();
    return local == null ? readers(selector) : List.of(localReader(local));
  }

  /** Returns the shard to read for a request that explicitly addresses a replica on this peer. */
  public ShardReadTarget localReader(ReadOptions.LocalShard local) {
    var shard = local.shard();
    if (!routers.containsKey(shard)) {
      throw new RejectedException(new Rejection.NotFound(noShard(shard)));
    }
    var owner = local.owner();
    return new ShardReadTarget(
        entry.keyOf(shard).orElse(null),
        shard,
        router(shard),
        owner == null ? null : ownedBy(owner));
  }

  /**
   * Returns a filter for the points that hash to the shard. During resharding, the hash ring
   * includes the shard that is being added or removed.
   */
  private Filter ownedBy(ShardId shard) {
    if (!routers.containsKey(shard)) {
      throw new RejectedException(new Rejection.BadRequest(noShard(shard)));
    }
    var ring = new HashRing(ReshardingRules.shards(entry, entry.keyOf(shard).orElse(null)));
    return Filter.must(ring.owns(shard));
  }

  private String noShard(ShardId shard) {
    return "shard %s does not exist in collection %s"
        .formatted(Integer.toUnsignedString(shard.value()), entry.name());
  }

  /** Groups point ids by the shard that owns them, once for each selected shard key. */
  public Map<ShardReadTarget, List<PointId>> holders(
      @Nullable ShardKeySelector selector, Collection<PointId> ids) {
    var byShard = new LinkedHashMap<ShardReadTarget, List<PointId>>();
    for (var ring : selected(selector)) {
      for (var id : ids) {
        var shard = ring.owner(id);
        if (mustQueryShard(selector, shard)) {
          byShard.computeIfAbsent(reader(ring, shard), _ -> new ArrayList<>()).add(id);
        }
      }
    }
    return byShard;
  }

  private ShardReadTarget reader(ShardKeyHashRing ring, ShardId shard) {
    return new ShardReadTarget(ring.key(), shard, router(shard), ring.own().get(shard));
  }

  private List<ShardKeyHashRing> selected(@Nullable ShardKeySelector selector) {
    return selector == null
        ? rings
        : ShardKeyResolver.readers(selector, this::replicas).stream().map(this::ring).toList();
  }

  /**
   * Returns true if a read must query this shard. With custom sharding, a read without a shard key
   * skips shards that have no Active replica. A key that is still being created therefore does not
   * block the read.
   */
  private boolean mustQueryShard(@Nullable ShardKeySelector selector, ShardId shard) {
    return selector != null || !entry.isKeyed() || entry.hasActive(shard);
  }

  /** Returns the hash ring of each shard key that a write addresses. The list is never empty. */
  public List<ShardKeyHashRing> writers(@Nullable ShardKeySelector selector) {
    if (selector != null) {
      return ShardKeyResolver.writers(selector, this::replicas).stream().map(this::writer).toList();
    }
    if (entry.isKeyed()) {
      throw new RejectedException(new Rejection.BadInput("Shard key not specified"));
    }
    return writing;
  }

  /**
   * Returns the hash ring that routes writes for a shard key. {@code key} is null with automatic
   * sharding.
   */
  public ShardKeyHashRing writer(@Nullable ShardKey key) {
    return writing.stream()
        .filter(ring -> Objects.equals(ring.key(), key))
        .findFirst()
        .orElseThrow(
            () ->
                new RejectedException(
                    new Rejection.BadInput(
                        "Shard key %s not found".formatted(key == null ? "" : key.shown()))));
  }

  private Optional<List<ReplicaSet>> replicas(ShardKey key) {
    return Optional.ofNullable(byKey.get(key))
        .map(ring -> ring.shards().stream().map(entry::replica).map(sets).toList());
  }
}
