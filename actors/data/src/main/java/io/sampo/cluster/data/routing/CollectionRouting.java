package io.sampo.cluster.data.routing;

import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.PersistentMap;
import io.sampo.cluster.control.catalog.ReshardingRules;
import io.sampo.cluster.control.catalog.RestoreRules;
import io.sampo.cluster.control.catalog.ShardKeyEntry;
import io.sampo.cluster.control.ring.HashRing;
import io.sampo.cluster.data.resharding.ReshardingHashRings;
import io.sampo.cluster.data.routing.key.ShardKeyHashRing;
import io.sampo.cluster.data.routing.key.ShardKeyResolver;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaSet;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.model.ShardKeySelector;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Maps a collection's shard keys and point ids to shards. Immutable, except for its routers. */
public final class CollectionRouting {
  /** The position of the only ring with automatic sharding. */
  private static final int UNKEYED = -1;

  private final CollectionEntry entry;
  private final Function<ReplicaId, ShardRouter> routers;
  private final Function<ReplicaId, ReplicaSet> sets;

  /** The ring over all shards of each key, by the key's first shard, as if none were resharded. */
  private final PersistentMap<Integer, ShardKeyHashRing> complete;

  private final PersistentMap<Integer, ShardKeyHashRing> reading;
  private final PersistentMap<Integer, ShardKeyHashRing> writing;

  /**
   * Builds the routes for a catalog entry.
   *
   * @param previous the routes of another version of the collection, whose rings are reused
   * @param sets looks up current replica sets
   */
  CollectionRouting(
      CollectionEntry entry,
      @Nullable CollectionRouting previous,
      Function<ReplicaId, ShardRouter> routers,
      Function<ReplicaId, ReplicaSet> sets) {
    this.entry = entry;
    this.routers = routers;
    this.sets = sets;
    this.complete = entry.isKeyed() ? keyedRings(entry, previous) : unkeyedRing(entry, previous);
    var division = ReshardingHashRings.of(entry).orElse(null);
    if (division == null) {
      this.reading = complete;
      this.writing = complete;
    } else {
      int position = position(entry, division.change().key()).orElseThrow();
      this.reading = complete.with(position, ring(division, division.readers()));
      this.writing =
          division.readers().equals(division.writers())
              ? reading
              : complete.with(position, ring(division, division.writers()));
    }
  }

  private static PersistentMap<Integer, ShardKeyHashRing> keyedRings(
      CollectionEntry entry, @Nullable CollectionRouting previous) {
    PersistentMap<Integer, ShardKeyHashRing> rings =
        previous == null ? PersistentMap.empty() : previous.complete;
    PersistentMap<Integer, ShardKeyEntry> known =
        previous == null ? PersistentMap.empty() : previous.entry.keys().byFirstShard();
    for (var change : entry.keys().byFirstShard().changesSince(known)) {
      var key = change.after();
      rings =
          rings.with(
              change.key(), key == null ? null : ShardKeyHashRing.of(key.key(), key.shardIds()));
    }
    return rings;
  }

  private static PersistentMap<Integer, ShardKeyHashRing> unkeyedRing(
      CollectionEntry entry, @Nullable CollectionRouting previous) {
    if (previous != null
        && entry.shards().changesSince(previous.entry.shards()).stream()
            .allMatch(change -> change.before() != null && change.after() != null)) {
      return previous.complete;
    }
    return PersistentMap.copyOf(Map.of(UNKEYED, ShardKeyHashRing.of(null, entry.shardIds())));
  }

  private static ShardKeyHashRing ring(ReshardingHashRings division, List<ShardId> shards) {
    var key = division.change().key();
    return division.hidesPoints()
        ? ShardKeyHashRing.hiding(key, shards)
        : ShardKeyHashRing.of(key, shards);
  }

  private static Optional<Integer> position(CollectionEntry entry, @Nullable ShardKey key) {
    return key == null ? Optional.of(UNKEYED) : entry.key(key).map(ShardKeyEntry::firstShard);
  }

  public CollectionEntry entry() {
    return entry;
  }

  public ShardRouter router(ShardId shard) {
    if (!entry.hasShard(shard)) {
      throw new IllegalArgumentException("no shard " + shard + " in " + entry.name());
    }
    var router = routers.apply(entry.replica(shard));
    return RestoreRules.unfilled(entry, shard).map(router::closed).orElse(router);
  }

  /** Returns the shard that owns a point; {@code key} is {@code null} with automatic sharding. */
  public ShardId owner(@Nullable ShardKey key, PointId id) {
    return ring(key).owner(id);
  }

  /** Returns the part of its shard key's points that a shard is expected to own. */
  public double fraction(ShardReadTarget target) {
    return ring(target.key()).ring().fraction(target.shard());
  }

  private ShardKeyHashRing ring(@Nullable ShardKey key) {
    return position(entry, key)
        .map(reading::get)
        .orElseThrow(() -> new IllegalArgumentException("no key " + key + " in " + entry.name()));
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
    return local == null ? readers(selector) : List.of(localReader(selector, local));
  }

  /** Returns the shard to read for a request that explicitly addresses a replica on this peer. */
  public ShardReadTarget localReader(
      @Nullable ShardKeySelector selector, ReadOptions.LocalShard local) {
    var shard = local.shard();
    if (!entry.hasShard(shard)) {
      throw RejectedException.notFound(noShard(shard));
    }
    if (selector != null
        && selected(selector).stream().noneMatch(ring -> ring.shards().contains(shard))) {
      throw RejectedException.badRequest("shard " + shard + " has none of the selected shard keys");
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
    if (!entry.hasShard(shard)) {
      throw RejectedException.badRequest(noShard(shard));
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

  private Collection<ShardKeyHashRing> selected(@Nullable ShardKeySelector selector) {
    RejectedException.throwIfPresent(RestoreRules.unfilled(entry));
    return selector == null
        ? reading.values()
        : filled(ShardKeyResolver.readers(selector, this::replicas)).map(this::ring).toList();
  }

  private Stream<ShardKey> filled(List<ShardKey> keys) {
    keys.forEach(key -> RejectedException.throwIfPresent(RestoreRules.unfilled(entry, key)));
    return keys.stream();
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
    RejectedException.throwIfPresent(RestoreRules.unfilled(entry));
    if (selector != null) {
      return filled(ShardKeyResolver.writers(selector, this::replicas)).map(this::writer).toList();
    }
    if (entry.isKeyed()) {
      throw RejectedException.badInput("Shard key not specified");
    }
    return List.of(writer(null));
  }

  /**
   * Returns the hash ring that routes writes for a shard key. {@code key} is null with automatic
   * sharding.
   */
  public ShardKeyHashRing writer(@Nullable ShardKey key) {
    return position(entry, key)
        .map(writing::get)
        .orElseThrow(() ->
            RejectedException.badInput(
                "Shard key %s not found".formatted(key == null ? "" : key.shown())));
  }

  private Optional<List<ReplicaSet>> replicas(ShardKey key) {
    return position(entry, key)
        .map(reading::get)
        .map(ring -> ring.shards().stream().map(entry::replica).map(sets).toList());
  }
}
