package io.sampo.cluster.data.collection.routing;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.hash.SipHash;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** Caches the routes of all collections and rebuilds them when the catalog changes. */
public final class RoutingTable {
  private final Catalog catalog;
  private final AtomicLong origins = new AtomicLong();
  private final ShardRouter.Dependencies dependencies;
  private final Map<ReplicaId, ShardRouter> routers = new ConcurrentHashMap<>();
  private final Map<String, CachedRoutes> routes = new ConcurrentHashMap<>();

  /** Cached routes and the catalog index at which they were valid. */
  private record CachedRoutes(long index, CollectionRoutes routes) {}

  public RoutingTable(Catalog catalog, ShardRouter.Dependencies dependencies) {
    this.catalog = catalog;
    this.dependencies = dependencies;
    catalog.listenToCollections(this::evictDeleted);
  }

  /** Returns the routes of a collection or alias, or fails with a not-found error. */
  public CollectionRoutes of(String nameOrAlias) {
    var state = catalog.state();
    var entry =
        state
            .resolve(nameOrAlias)
            .orElseThrow(() -> new RejectedException(Rejection.NotFound.collection(nameOrAlias)));
    var known = routes.get(entry.name());
    if (known != null && known.index() == state.index()) {
      return known.routes();
    }
    var built =
        known != null && known.routes().entry().equals(entry) ? known.routes() : build(entry);
    routes.put(entry.name(), new CachedRoutes(state.index(), built));
    return built;
  }

  /** Returns a number that no other peer and no other run of this peer will return. */
  public long newOrigin() {
    return SipHash.of(
        dependencies.sets().self().value(),
        dependencies.peers().now().toEpochMilli(),
        dependencies.scheduler().nanoTime(),
        origins.incrementAndGet());
  }

  /** Returns a version that changes whenever resharding moves reads to another shard. */
  public long readVersion(String nameOrAlias) {
    return catalog.state().resolve(nameOrAlias).map(RoutingTable::readVersion).orElse(0L);
  }

  private static long readVersion(CollectionEntry entry) {
    var change = entry.resharding();
    return change == null || change.stage().readsUseNewRing()
        ? entry.lastResharding()
        : -change.number();
  }

  private CollectionRoutes build(CollectionEntry entry) {
    return new CollectionRoutes(
        entry, shard -> router(entry.replica(shard)), dependencies.sets()::of);
  }

  /** Returns the shard's router. There is one instance per shard. */
  public ShardRouter router(ReplicaId replica) {
    return routers.computeIfAbsent(replica, id -> new ShardRouter(id, dependencies));
  }

  /** Returns the latency of each peer that this one has recently read from. */
  public List<PeerReadLatencyReport> readLatencies() {
    var ofShards = routers.values().stream().flatMap(router -> router.latencies().stream());
    return List.copyOf(PeerReadLatencyReport.combine(ofShards).values());
  }

  private void evictDeleted(CatalogState state) {
    routes.keySet().removeIf(name -> !state.collections().containsKey(name));
    var lives = new HashMap<UUID, CollectionEntry>();
    state.collections().values().forEach(entry -> lives.put(entry.uuid(), entry));
    routers
        .keySet()
        .removeIf(
            id -> {
              var entry = lives.get(id.collection());
              return entry == null || !entry.shards().containsKey(id.shard().value());
            });
  }
}
