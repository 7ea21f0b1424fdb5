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
import kamon.metric.MetricBuilding;
import kamon.tag.TagSet;

/** Gauges for the state and lag of replicas, the availability of shards, and shard transfers. */
record ReplicaMetrics(MetricBuilding kamon, TelemetryAnonymizationMode anonymity) {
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
    var id = tags(collection.name());
    var check =
        collection.local().stream()
            .map(local -> local.info().indexCheck())
            .reduce(IndexCheck.NONE, IndexCheck::plus);
    kamon
        .gauge(
            "sampo_index_check_recall",
            "Recall of this peer's graphs in their checks, or 1 without any.")
        .withTags(id)
        .update(check.recall());
    kamon
        .gauge(
            "sampo_index_check_rebuilt",
            "Indexes on this peer that were built again after their check.")
        .withTags(id)
        .update((double) check.rebuilt());
    kamon
        .gauge("sampo_index_check_failed", "Indexes on this peer that have failed their check.")
        .withTags(id)
        .update((double) check.failed());
  }

  private void recall(RecallReport report) {
    var tags =
        tags(report.collection())
            .withTag("vector", label(report.vector()))
            .withTag("filtered", Boolean.toString(report.filtered()));
    kamon
        .gauge("sampo_search_recall", "Measured recall of recent searches on this peer's replicas.")
        .withTags(tags)
        .update(report.recall());
    kamon
        .gauge("sampo_search_recall_samples", "Searches on which the measured recall is based.")
        .withTags(tags)
        .update(report.samples());
    for (var beam : report.beams()) {
      kamon
          .gauge(
              "sampo_search_tuned_ef",
              "The beam that meets `sampo_recall`, for searches up to a limit.")
          .withTags(tags.withTag("max_limit", Integer.toString(beam.maxLimit())))
          .update(beam.hnswEf());
    }
  }

  private void shards(CollectionTelemetry collection, Set<PeerId> reachable) {
    var id = tags(collection.name());
    int factor = collection.config().params().replicationFactor();
    kamon
        .gauge(
            "sampo_shards_under_replicated",
            "Shards with fewer active replicas than the replication factor.")
        .withTags(id)
        .update(
            (double) collection.shards().stream().filter(shard -> shard.active() < factor).count());
    kamon
        .gauge("sampo_shards_unavailable", "Shards without an active replica on a reachable peer.")
        .withTags(id)
        .update(
            (double)
                collection.shards().stream()
                    .filter(shard -> !isAvailable(shard, reachable))
                    .count());
    kamon
        .gauge("sampo_resharding", "1 while the collection is being resharded.")
        .withTags(id)
        .update(collection.resharding() == null ? 0 : 1);
    var stats = collection.local().stream().map(local -> local.stats()).toList();
    long diskBytes = stats.stream().mapToLong(ShardStats::diskBytes).sum();
    long tombstones = stats.stream().mapToLong(shard -> shard.tombstones().count()).sum();
    kamon
        .gauge("sampo_collection_disk_bytes", "Size of the collection's segments on this peer.")
        .withTags(id)
        .update((double) anonymity.count(diskBytes));
    kamon
        .gauge("sampo_collection_tombstones", "Deleted points whose ids this peer still keeps.")
        .withTags(id)
        .update((double) anonymity.count(tombstones));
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
    var states = kamon.gauge("sampo_replica_state", "1 for the current state of a replica.");
    for (var shard : collection.shards()) {
      shard
          .states()
          .forEach((peer, state) ->
              states
                  .withTags(
                      tags(collection.name(), shard.id(), peer).withTag("state", state.label()))
                  .update(1));
    }
  }

  private void lag(ReplicaLagTracker.Lag lag) {
    kamon
        .gauge(
            "sampo_replica_lag_operations",
            "Write operations by which that peer's replica is behind this peer's active one.")
        .withTags(tags(lag.collection(), lag.shard().value(), lag.peer().value()))
        .update((double) lag.operations());
  }

  private void transfer(NodeHealth.RunningTransfer running) {
    var transfer = running.transfer();
    var progress = running.progress();
    var tags =
        tags(running.collection(), transfer.shardId(), transfer.to())
            .withTag("method", transfer.method().label());
    kamon
        .gauge(
            "sampo_transfer_elapsed_seconds",
            "Age of a running shard transfer from this peer to that peer.")
        .withTags(tags)
        .update(progress.took().toMillis() / 1000.0);
    progress.records().ifPresent(points -> progress(tags, points.done(), points.all()));
    progress.files().ifPresent(files -> progress(tags, files.bytes(), files.ofBytes()));
  }

  private void progress(TagSet tags, long done, long total) {
    if (total > 0) {
      kamon
          .gauge(
              "sampo_transfer_progress_ratio",
              "Copied share of the bytes (snapshot) or points (stream_records) of a transfer.")
          .withTags(tags)
          .update(Math.min(1, (double) done / total));
    }
  }

  private TagSet tags(String collection, int shard, long peer) {
    return tags(collection)
        .withTag("shard", Integer.toString(shard))
        .withTag("peer_id", Long.toString(peer));
  }

  private TagSet tags(String collection) {
    return TagSet.of("id", label(collection));
  }

  private String label(String name) {
    return escape(anonymity.name(name));
  }

  static String escape(String name) {
    // A vector's name, unlike a collection's, may contain the placeholder.
    return name.replace(ESCAPE, ' ').replace("\n", ESCAPE + "n").replace("\"", ESCAPE + "\"");
  }
}
