package io.sampo.cluster.monitoring.overview;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.data.resharding.ReshardingHashRings;
import io.sampo.shard.handle.ReplicaHandle;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.replication.TombstoneRetention;
import io.sampo.storage.model.CollectionInfo.Status;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.storage.shard.ShardStatusAndSize;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.LongSupplier;

/**
 * Collects statistics of the local replicas for the cluster overview. Also records their sizes when
 * a resharding starts, so that its progress can be estimated. Thread-safe.
 */
final class LocalReplicaStatsCollector {
  private static final ShardStatusAndSize DAMAGED = new ShardStatusAndSize(Status.RED, 0, 0);

  private static final Duration COUNT_TIMEOUT = Duration.ofMillis(500);

  private final Catalog catalog;
  private final ReplicaRegistry replicas;
  private final TombstoneRetention retention;
  private final LongSupplier nanoTime;

  /** The start time of each running resharding, by its id. */
  private volatile Map<Long, Long> startNanos = Map.of();

  LocalReplicaStatsCollector(
      Catalog catalog,
      ReplicaRegistry replicas,
      TombstoneRetention retention,
      LongSupplier nanoTime) {
    this.retention = retention;
    this.catalog = catalog;
    this.replicas = replicas;
    this.nanoTime = nanoTime;
    catalog.listenToCollections(_ -> follow());
    follow();
  }

  private synchronized void follow() {
    var running = new HashMap<Long, Long>();
    for (var entry : catalog.state().busyCollections()) {
      if (entry.resharding() != null) {
        running.put(
            entry.lastResharding(),
            startNanos.getOrDefault(entry.lastResharding(), nanoTime.getAsLong()));
      }
    }
    startNanos = running;
  }

  /** Returns the time since this peer learned of the collection's running resharding. */
  Duration reshardingTime(CollectionEntry entry) {
    long now = nanoTime.getAsLong();
    return Duration.ofNanos(now - startNanos.getOrDefault(entry.lastResharding(), now));
  }

  /** Returns the open and the damaged replicas. Blocks to count points during a resharding. */
  Map<UUID, Map<Integer, PeerStatsReport.Replica>> report() {
    var deadline = Deadline.in("Overview", COUNT_TIMEOUT);
    var report = new HashMap<UUID, Map<Integer, PeerStatsReport.Replica>>();
    for (var entry : catalog.state().collections().values()) {
      var rings = ReshardingHashRings.of(entry);
      for (var shard : entry.shardIds()) {
        replicas
            .find(entry.replica(shard))
            .flatMap(replica ->
                report(
                    entry.replica(shard),
                    replica,
                    rings.flatMap(now -> now.staying(shard)),
                    deadline))
            .ifPresent(replica ->
                report
                    .computeIfAbsent(entry.uuid(), _ -> new HashMap<>())
                    .put(shard.value(), replica));
      }
    }
    return report;
  }

  private Optional<PeerStatsReport.Replica> report(
      ReplicaId id, ReplicaHandle replica, Optional<Filter> staying, Deadline deadline) {
    if (replica.damage().isPresent()) {
      return Optional.of(new PeerStatsReport.Replica(DAMAGED, null, false, 0, null));
    }
    if (!replica.isOpen()) {
      return Optional.empty();
    }
    long tombstones = replica.stats().tombstones().count();
    return Optional.of(
        new PeerStatsReport.Replica(
            replica.stats().summary(),
            staying.flatMap(filter -> count(replica, filter, deadline)).orElse(null),
            !replica.isResident(),
            tombstones,
            tombstones == 0 ? null : retention.hold(id).orElse(null)));
  }

  private static Optional<Long> count(ReplicaHandle replica, Filter filter, Deadline deadline) {
    try {
      return Optional.of(
          replica
              .reads()
              .data()
              .stored()
              .readSync(new ShardReadRequest.Count(filter, true), deadline));
    } catch (RejectedException _) {
      // The time is up, or the replica has closed.
      return Optional.empty();
    }
  }
}
