package io.sampo.cluster.operations.overview;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.shard.actor.ReplicaRegistry;
import io.sampo.storage.model.CollectionInfo.Status;
import io.sampo.storage.shard.ShardSummary;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** Reports on this peer's replicas, and tracks the start of each resharding. Thread-safe. */
final class LocalReplicaReporter {
  private static final ShardSummary DAMAGED = new ShardSummary(Status.RED, 0, 0);

  private final Catalog catalog;
  private final ReplicaRegistry replicas;
  private final LongSupplier nanoTime;

  /** The start time and initial shard statistics of each running resharding, by its id. */
  private volatile Map<Long, Baseline> baselines = Map.of();

  private record Baseline(long nanos, Map<Integer, ShardSummary> shards) {}

  LocalReplicaReporter(Catalog catalog, ReplicaRegistry replicas, LongSupplier nanoTime) {
    this.catalog = catalog;
    this.replicas = replicas;
    this.nanoTime = nanoTime;
    catalog.listenToCollections(_ -> follow(this::summaries));
    follow(_ -> Map.of()); // a resharding that is already running has an unknown baseline
  }

  private synchronized void follow(Function<CollectionEntry, Map<Integer, ShardSummary>> sizes) {
    var running = new HashMap<Long, Baseline>();
    for (var entry : catalog.state().collections().values()) {
      if (entry.resharding() != null) {
        running.put(
            entry.lastResharding(),
            baseline(entry)
                .orElseGet(() -> new Baseline(nanoTime.getAsLong(), sizes.apply(entry))));
      }
    }
    baselines = running;
  }

  /** Returns the time since this peer learned of the collection's running resharding. */
  Duration reshardingTime(CollectionEntry entry) {
    return baseline(entry)
        .map(start -> Duration.ofNanos(nanoTime.getAsLong() - start.nanos()))
        .orElse(Duration.ZERO);
  }

  Map<UUID, Map<Integer, PeerReport.Replica>> report() {
    var report = new HashMap<UUID, Map<Integer, PeerReport.Replica>>();
    for (var entry : catalog.state().collections().values()) {
      summaries(entry)
          .forEach(
              (shard, summary) -> {
                var initial =
                    baseline(entry)
                        .map(start -> start.shards().get(shard))
                        .map(ShardSummary::points);
                report
                    .computeIfAbsent(entry.uuid(), _ -> new HashMap<>())
                    .put(shard, new PeerReport.Replica(summary, initial.orElse(null)));
              });
    }
    return report;
  }

  private Optional<Baseline> baseline(CollectionEntry entry) {
    return Optional.ofNullable(baselines.get(entry.lastResharding()));
  }

  private Map<Integer, ShardSummary> summaries(CollectionEntry entry) {
    var summaries = new HashMap<Integer, ShardSummary>();
    for (var shard : entry.shardIds()) {
      replicas
          .find(entry.replica(shard))
          .ifPresent(
              replica -> {
                if (replica.damage().isPresent()) {
                  summaries.put(shard.value(), DAMAGED);
                } else if (replica.isOpen()) {
                  summaries.put(shard.value(), replica.summary());
                }
              });
    }
    return summaries;
  }
}
