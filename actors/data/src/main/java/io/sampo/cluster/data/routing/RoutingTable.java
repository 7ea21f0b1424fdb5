package io.sampo.cluster.data.routing;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.StandbyRules;
import io.sampo.cluster.data.routing.read.PeerReadLatencyReport;
import io.sampo.cluster.data.routing.write.RouterDependencies;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.hash.SipHash;
import io.sampo.storage.model.RejectedException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** Caches the routes of all collections and updates them when the catalog changes. */
public final class RoutingTable {
  private final Catalog catalog;
  private final AtomicLong origins = new AtomicLong();
  private final RouterDependencies dependencies;
  private final Map<ReplicaId, ShardRouter> routers = new ConcurrentHashMap<>();
  private final Map<String, CachedRoutes> routes = new ConcurrentHashMap<>();

  /** The shards that were not in the catalog when their routers were created. */
  private final Set<ReplicaId> unlisted = ConcurrentHashMap.newKeySet();

  /** The state whose deleted shards have been evicted. Guarded by {@code this}. */
  private CatalogState evicted;

  /** Cached routes and the catalog index at which they were valid. */
  private record CachedRoutes(long index, CollectionRouting routes) {}

  public RoutingTable(Catalog catalog, RouterDependencies dependencies) {
    this.catalog = catalog;
    this.dependencies = dependencies;
    this.evicted = catalog.state();
    catalog.listenToCollections(this::evictDeleted);
  }

  /** Returns the routes of a collection or alias, or fails with a not-found error. */
  public CollectionRouting of(String nameOrAlias) {
    var state = catalog.state();
    var entry = state.require(nameOrAlias);
    var known = routes.get(entry.name());
    if (known != null && known.index() == state.index()) {
      return known.routes();
    }
    var previous =
        known != null && known.routes().entry().uuid().equals(entry.uuid()) ? known.routes() : null;
    var built =
        previous != null && previous.entry().equals(entry)
            ? previous
            : new CollectionRouting(entry, previous, this::router, dependencies.sets()::of);
    routes.put(entry.name(), new CachedRoutes(state.index(), built));
    if (!catalog.state().collections().containsKey(entry.name())) {
      routes.remove(entry.name()); // the collection was deleted and evicted meanwhile
    }
    return built;
  }

  /** Fails if clients must not write to the collection. */
  public void checkWritable(CollectionEntry entry) {
    RejectedException.throwIfPresent(StandbyRules.readOnly(catalog.state(), entry));
  }

  /** Returns a number that no other peer and no other run of this peer will return. */
  public long newOrigin() {
    return SipHash.of(
        dependencies.sets().self().value(),
        dependencies.peers().now().toEpochMilli(),
        dependencies.scheduler().nanoTime(),
        origins.incrementAndGet());
  }

  /** Returns the collection as this peer knows it now. */
  public Optional<CollectionEntry> find(String nameOrAlias) {
    return catalog.state().resolve(nameOrAlias);
  }

  /** Returns a version that changes whenever resharding moves reads to another shard. */
  public long readVersion(String nameOrAlias) {
    return find(nameOrAlias).map(RoutingTable::readVersion).orElse(0L);
  }

  private static long readVersion(CollectionEntry entry) {
    var change = entry.resharding();
    return change == null || change.stage().readsUseNewRing()
        ? entry.lastResharding()
        : -change.number();
  }

  /** Returns the shard's router. There is one instance per shard in use. */
  public ShardRouter router(ReplicaId replica) {
    var router = routers.get(replica);
    if (router == null) {
      router = routers.computeIfAbsent(replica, id -> new ShardRouter(id, dependencies));
      if (!exists(catalog.state(), replica)) {
        unlisted.add(replica);
      }
    }
    return router;
  }

  /** Returns the latency of each peer that this one has recently read from. */
  public List<PeerReadLatencyReport> readLatencies() {
    var ofShards = routers.values().stream().flatMap(router -> router.latencies().stream());
    return List.copyOf(PeerReadLatencyReport.combine(ofShards).values());
  }

  /** Drops what is cached for a shard whose local replica has closed. A request rebuilds it. */
  public void evictIdle(ReplicaId replica) {
    routers.remove(replica);
    catalog
        .state()
        .collection(replica.collection())
        .filter(entry -> entry.shards().size() == 1)
        .ifPresent(entry -> routes.remove(entry.name()));
  }

  private synchronized void evictDeleted(CatalogState state) {
    for (var change : state.changesSince(evicted)) {
      var entry = change.entry();
      if (change.after() == null) {
        routes.remove(entry.name());
      }
      change.shards().forEach(shard -> evictIfDeleted(state, entry.replica(shard)));
    }
    evicted = state;
    for (var id : List.copyOf(unlisted)) {
      unlisted.remove(id);
      evictIfDeleted(state, id);
    }
  }

  private void evictIfDeleted(CatalogState state, ReplicaId id) {
    if (!exists(state, id)) {
      routers.remove(id);
    }
  }

  private static boolean exists(CatalogState state, ReplicaId id) {
    return state.collectionWith(id).isPresent();
  }
}
