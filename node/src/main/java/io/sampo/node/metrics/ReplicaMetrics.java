package io.sampo.node.metrics;

import io.sampo.cluster.api.monitoring.CollectionTelemetry;
import io.sampo.cluster.api.monitoring.TelemetryAnonymizationMode;
import io.sampo.cluster.api.upkeep.RecallReport;
import io.sampo.cluster.data.incarnation.ReplicaLagTracker;
import io.sampo.cluster.monitoring.diagnostics.NodeHealth;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.IndexCheck;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.shard.ShardStats;
import java.util.List;
import java.util.Set;

/** Gauges for the state and lag of replicas, the availability of shards, and shard transfers. */
record ReplicaMetrics(Gauges node, TelemetryAnonymizationMode anonymity) {
  /**
   * Placeholder for the backslash in escaped label values. Kamon would double a real backslash, so
   * the placeholder is replaced after formatting. Collection names cannot contain this character.
   */
  static final char ESCAPE = '\0';

  void record(List<CollectionTelemetry> collections, NodeHealth health) {
    for (var collection : collections) {
      shards(collection, health.reachable());
      states(collection);
      indexCheck(collection);
    }
    health.lags().forEach(this::lag);
    health.transfers().forEach(this::transfer);
    health.recall().forEach(this::recall);
  }

  private void indexCheck(CollectionTelemetry collection) {
    var gauges = gauges(collection.name());
    var check =
        collection.local().stream()
            .map(local -> local.info().indexCheck())
            .reduce(IndexCheck.NONE, IndexCheck::plus);
    gauges.gauge(
        "sampo_index_check_recall",
        "Recall of this peer's graphs in their checks, or 1 without any.",
        check.recall());
    gauges.gauge(
        "sampo_index_check_rebuilt",
        "Indexes on this peer that were built again after their check.",
        check.rebuilt());
    gauges.gauge(
        "sampo_index_check_failed",
        "Indexes on this peer that have failed their check.",
        check.failed());
  }

  private void recall(RecallReport report) {
    var gauges =
        gauges(report.collection())
            .with("vector", label(report.vector()))
            .with("filtered", report.filtered());
    gauges.gauge(
        "sampo_search_recall",
        "Measured recall of recent searches on this peer's replicas.",
        report.recall());
    gauges.gauge(
        "sampo_search_recall_samples",
        "Searches on which the measured recall is based.",
        report.samples());
    for (var beam : report.beams()) {
      gauges
          .with("max_limit", beam.maxLimit())
          .gauge(
              "sampo_search_tuned_ef",
              "The beam that meets `sampo_recall`, for searches up to a limit.",
              beam.hnswEf());
    }
  }

  private void shards(CollectionTelemetry collection, Set<PeerId> reachable) {
    var gauges = gauges(collection.name());
    int factor = collection.config().params().replicationFactor();
    gauges.gauge(
        "sampo_shards_under_replicated",
        "Shards with fewer active replicas than the replication factor.",
        collection.shards().stream().filter(shard -> shard.active() < factor).count());
    gauges.gauge(
        "sampo_shards_unavailable",
        "Shards without an active replica on a reachable peer.",
        collection.shards().stream().filter(shard -> !isAvailable(shard, reachable)).count());
    gauges.gauge(
        "sampo_resharding",
        "1 while the collection is being resharded.",
        collection.resharding() == null ? 0 : 1);
    var stats = collection.local().stream().map(local -> local.stats()).toList();
    long diskBytes = stats.stream().mapToLong(ShardStats::diskBytes).sum();
    long tombstones = stats.stream().mapToLong(shard -> shard.tombstones().count()).sum();
    gauges.gauge(
        "sampo_collection_disk_bytes",
        "Size of the collection's segments on this peer.",
        anonymity.count(diskBytes));
    gauges.gauge(
        "sampo_collection_tombstones",
        "Deleted points whose ids this peer still keeps.",
        anonymity.count(tombstones));
  }

  /**
   * Returns true if the shard has a reachable in-sync replica. A new shard that resharding is still
   * filling also counts as available, because it receives no client requests yet.
   */
  private static boolean isAvailable(CollectionTelemetry.Shard shard, Set<PeerId> reachable) {
    return shard.states().containsValue(ReplicaState.RESHARDING)
        || shard.states().entrySet().stream()
            .anyMatch(replica ->
                replica.getValue().isActive() && reachable.contains(new PeerId(replica.getKey())));
  }

  private void states(CollectionTelemetry collection) {
    for (var shard : collection.shards()) {
      shard
          .states()
          .forEach((peer, state) ->
              gauges(collection.name(), shard.id(), peer)
                  .with("state", state.label())
                  .gauge("sampo_replica_state", "1 for the current state of a replica.", 1));
    }
  }

  private void lag(ReplicaLagTracker.Lag lag) {
    gauges(lag.collection(), lag.shard().value(), lag.peer().value())
        .gauge(
            "sampo_replica_lag_operations",
            "Write operations by which that peer's replica is behind this peer's active one.",
            lag.operations());
  }

  private void transfer(NodeHealth.RunningTransfer running) {
    var transfer = running.transfer();
    var progress = running.progress();
    var gauges =
        gauges(running.collection(), transfer.shardId(), transfer.to())
            .with("method", transfer.method().label());
    gauges.gauge(
        "sampo_transfer_elapsed_seconds",
        "Age of a running shard transfer from this peer to that peer.",
        progress.took().toMillis() / 1000.0);
    progress.records().ifPresent(points -> progress(gauges, points.done(), points.all()));
    progress.files().ifPresent(files -> progress(gauges, files.bytes(), files.ofBytes()));
  }

  private void progress(Gauges gauges, long done, long total) {
    if (total > 0) {
      gauges.gauge(
          "sampo_transfer_progress_ratio",
          "Copied share of the bytes (snapshot) or points (stream_records) of a transfer.",
          Math.min(1, (double) done / total));
    }
  }

  private Gauges gauges(String collection, int shard, long peer) {
    return gauges(collection).with("shard", shard).with("peer_id", peer);
  }

  private Gauges gauges(String collection) {
    return node.with("id", label(collection));
  }

  private String label(String name) {
    return escape(anonymity.name(name));
  }

  static String escape(String name) {
    // A vector's name, unlike a collection's, may contain the placeholder.
    return name.replace(ESCAPE, ' ').replace("\n", ESCAPE + "n").replace("\"", ESCAPE + "\"");
  }
}
