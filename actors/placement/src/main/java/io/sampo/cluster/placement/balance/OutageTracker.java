package io.sampo.cluster.placement.balance;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionChange;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Tracks the {@link Outage} of each peer and replica. Thread-safe.
 *
 * <ul>
 *   <li>A replica's outage lasts from when it falls out of sync until it is in sync or dropped.
 *   <li>A peer's outage lasts from when it is unavailable until it is ready, or has stayed
 *       available for a whole grace period. It covers the replicas that stay Active because nobody
 *       writes to them.
 * </ul>
 *
 * <p>A heartbeat ends neither. Every peer tracks them, so a new coordinator continues the count.
 * For one that has restarted, the lost times are also stored in the catalog. They are durations,
 * and so depend on no wall clock.
 */
final class OutageTracker {
  /** Earlier releases hide these keys from clients, and ignore them as malformed attributes. */
  private static final String PREFIX = CatalogState.PEER_ATTRIBUTES_PREFIX + "outage/";

  /** How often a lost time is stored during the grace period. */
  private static final int STORES_PER_GRACE = 10;

  /** Covers the balancing rounds that store a shard's target and start its transfer. */
  private static final Duration REBUILD_HEAD_START = Duration.ofSeconds(5);

  private final Duration grace;
  private final LongSupplier nanoTime;
  private final Map<PeerId, Outage> peers = new HashMap<>();
  private final Map<PeerId, Map<ReplicaId, Outage>> replicas = new HashMap<>();
  private boolean hasLoaded;

  /** Creates a tracker, which tracks nothing if {@code grace} is zero. */
  OutageTracker(Duration grace, LongSupplier nanoTime) {
    this.grace = grace;
    this.nanoTime = nanoTime;
  }

  /** Follows the replicas' states. Polling would miss a recovery that fails quickly. */
  synchronized void follow(CollectionChange change) {
    if (grace.isZero()) {
      return;
    }
    var after = change.after();
    for (var shard : change.shards()) {
      var id = change.entry().replica(shard);
      var stale = after == null ? List.<PeerId>of() : outOfSync(after, shard);
      replicas.forEach((peer, outages) -> {
        if (!stale.contains(peer)) {
          outages.remove(id);
        }
      });
      for (var peer : stale) {
        long now = nanoTime.getAsLong();
        var outage =
            replicas
                .computeIfAbsent(peer, _ -> new HashMap<>())
                .computeIfAbsent(id, _ -> new Outage(now));
        var before = change.before();
        if (before != null
            && before.isFilled(shard, peer)
            && !change.entry().isFilled(shard, peer)) {
          outage.observe(false, now);
        }
      }
    }
    replicas.values().removeIf(Map::isEmpty);
  }

  private static List<PeerId> outOfSync(CollectionEntry entry, ShardId shard) {
    return entry
        .holders(shard, state -> !state.holdsData())
        .filter(peer ->
            entry.replicas(shard).get(peer.value()) == ReplicaState.DEAD
                || entry.isFilled(shard, peer))
        .toList();
  }

  /**
   * Records the peers' health, and returns those that are available again but may not be ready.
   *
   * @param away unavailable members, and former members that still have replicas
   * @param full the available members that can recover no replica
   */
  synchronized List<PeerId> observe(Set<PeerId> available, Set<PeerId> away, Set<PeerId> full) {
    if (grace.isZero()) {
      return List.of();
    }
    long now = nanoTime.getAsLong();
    peers.keySet().removeIf(peer -> !available.contains(peer) && !away.contains(peer));
    away.forEach(peer -> peers.computeIfAbsent(peer, _ -> new Outage(now)));
    peers.forEach((peer, outage) -> outage.observe(available.contains(peer), now));
    peers.values().removeIf(outage -> outage.attemptTime().compareTo(grace) >= 0);
    replicas.forEach((peer, outages) -> {
      boolean canRecover = available.contains(peer) && !full.contains(peer);
      outages.values().forEach(outage -> outage.observe(canRecover, now));
    });
    return peers.keySet().stream().filter(available::contains).toList();
  }

  synchronized void markReady(PeerId peer) {
    peers.remove(peer);
  }

  synchronized Set<PeerId> overduePeers() {
    return overdue(peers);
  }

  /** Returns the overdue replicas by peer, except on peers that are overdue themselves. */
  synchronized Map<PeerId, Set<ReplicaId>> overdueReplicas() {
    var found = new HashMap<PeerId, Set<ReplicaId>>();
    var lost = overduePeers();
    replicas.forEach(
        (peer, outages) -> found.put(peer, lost.contains(peer) ? Set.of() : overdue(outages)));
    found.values().removeIf(Set::isEmpty);
    return found;
  }

  private <K> Set<K> overdue(Map<K, Outage> outages) {
    return outages.entrySet().stream()
        .filter(outage -> outage.getValue().isOverdue(grace))
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  /** See {@link Balancer#awaitsRebuild}. */
  synchronized boolean awaitsRebuild(ReplicaId shard, PeerId peer) {
    var outage = replicas.getOrDefault(peer, Map.of()).get(shard);
    return outage != null
        && outage.isOverdue(grace)
        && outage.attemptTime().compareTo(REBUILD_HEAD_START) < 0;
  }

  /**
   * Returns the commands that bring the stored lost times up to date. The first call adopts those
   * that an earlier coordinator has stored.
   */
  synchronized List<CatalogCommand> store(CatalogState catalog) {
    var byKey = new HashMap<String, Collection<Outage>>();
    peers.forEach((peer, outage) -> {
      if (catalog.hostingPeers().contains(peer.value())) {
        byKey.put(PREFIX + peer, List.of(outage));
      }
    });
    replicas.forEach((peer, outages) -> byKey.put(PREFIX + peer + "/replicas", outages.values()));
    var keys = new HashSet<>(byKey.keySet());
    keys.addAll(catalog.keysBelow(PREFIX).keySet());
    var commands = new ArrayList<CatalogCommand>();
    for (var key : keys) {
      var outages = byKey.getOrDefault(key, List.of());
      long storedMillis = catalog.value(key, Long.class).orElse(0L);
      long missedMillis = Math.clamp(storedMillis, 0, grace.toMillis()) - lostMillis(outages);
      if (!hasLoaded && missedMillis > 0) {
        outages.forEach(outage -> outage.backdate(Duration.ofMillis(missedMillis)));
      }
      long millis = Math.min(lostMillis(outages), grace.toMillis());
      millis -= millis % (grace.toMillis() / STORES_PER_GRACE);
      if (millis != storedMillis) {
        commands.add(new CatalogCommand.SetKey(key, millis == 0 ? null : Long.toString(millis)));
      }
    }
    hasLoaded = true;
    return commands;
  }

  private static long lostMillis(Collection<Outage> outages) {
    return outages.stream().mapToLong(outage -> outage.lostTime().toMillis()).max().orElse(0);
  }
}
