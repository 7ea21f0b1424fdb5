package io.sampo.http.json.response;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.sampo.cluster.api.cluster.ReshardingInfo;
import io.sampo.cluster.api.monitoring.CollectionTelemetry;
import io.sampo.cluster.api.monitoring.CollectionTelemetry.Local;
import io.sampo.cluster.api.monitoring.CollectionTelemetry.Remote;
import io.sampo.cluster.api.monitoring.CollectionTelemetry.Shard;
import io.sampo.cluster.api.monitoring.TelemetryAnonymizationMode;
import io.sampo.storage.model.HardwareUsageCounter.Counter;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.CollectionParams;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.shard.ShardStats;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Writes the per-collection part of the telemetry. */
record CollectionTelemetryWriter(int level, TelemetryAnonymizationMode anonymity) {
  private static final int CONFIG_LEVEL = 2;
  private static final int SHARDS_LEVEL = 3;
  private static final int SEGMENTS_LEVEL = 4;

  private record Resharding(String stage, @JsonUnwrapped ReshardingInfo operation) {}

  /** Writes one collection; below detail level 2, only a summary. */
  void write(CollectionTelemetry collection, JsonObjectWriter members) throws IOException {
    if (level < CONFIG_LEVEL) {
      summary(collection, members);
    } else {
      whole(collection, members);
    }
  }

  void snapshots(CollectionTelemetry collection, JsonObjectWriter members) throws IOException {
    members
        .field("id", anonymity.name(collection.name()))
        .field("running_snapshots", collection.snapshots().creating())
        .field("running_snapshot_recovery", collection.snapshots().restoring())
        .field("total_snapshot_creations", collection.snapshots().created());
  }

  private void summary(CollectionTelemetry collection, JsonObjectWriter members)
      throws IOException {
    long vectors =
        collection.local().stream()
            .flatMap(local -> local.stats().vectorsByName().values().stream())
            .mapToLong(Long::longValue)
            .sum();
    var fault =
        collection.local().stream()
            .map(local -> local.info().optimizerError())
            .filter(error -> error != null)
            .findFirst();
    members
        .field("vectors", anonymity.count(vectors))
        .field("optimizers_status", CollectionInfoWriter.optimizerStatus(fault.orElse(null)))
        .object("params", config(collection).params(), CollectionConfigWriter::params);
  }

  private void whole(CollectionTelemetry collection, JsonObjectWriter members) throws IOException {
    members
        .field("id", anonymity.name(collection.name()))
        .optional("init_time_ms", collection.opening().map(time -> time.toMillis()).orElse(null))
        .object("config", config(collection), CollectionConfigWriter::telemetry);
    if (level < SHARDS_LEVEL) {
      return;
    }
    var resharding = collection.resharding();
    members
        .array("shards", collection.shards(), (shard, one) -> shard(collection, shard, one))
        .field("transfers", collection.transfers())
        .field(
            "resharding",
            resharding == null || resharding.rollsBack()
                ? List.of()
                : List.of(new Resharding(resharding.stage(), resharding.operation())));
  }

  /** Returns the collection's configuration, without user-defined names if anonymization is on. */
  private CollectionConfig config(CollectionTelemetry collection) {
    var config = collection.config();
    if (anonymity == TelemetryAnonymizationMode.NONE) {
      return config;
    }
    var params = config.params();
    var vectors = params.vectors();
    return new CollectionConfig(
        new CollectionParams(
            vectors.single() ? vectors : new VectorsConfig(false, withoutNames(vectors.byName())),
            withoutNames(params.sparseVectors()),
            params.shardNumber(),
            params.shardingMethod(),
            params.replicationFactor(),
            params.writeConsistencyFactor(),
            params.readFanOutFactor(),
            params.readFanOutDelayMs(),
            params.onDiskPayload(),
            params.payloadMemory(),
            params.idTracker(),
            params.createdMicros(),
            null),
        config.hnsw(),
        config.optimizers(),
        config.wal(),
        config.quantization(),
        null,
        null,
        config.rescoring());
  }

  private <T> Map<String, T> withoutNames(Map<String, T> byName) {
    var all = new LinkedHashMap<String, T>();
    byName.forEach((name, value) -> all.put(anonymity.name(name), value));
    return all;
  }

  private void shard(CollectionTelemetry collection, Shard shard, JsonObjectWriter members)
      throws IOException {
    members
        .field("id", shard.id())
        .field("key", key(shard.key()))
        .object(
            "local",
            shard.local().orElse(null),
            (local, one) -> local(collection, shard.id(), local, one))
        .array("remote", shard.remote(), (remote, one) -> remote(shard.id(), remote, one))
        .field("replicate_states", shard.states())
        .object(
            "partial_snapshot",
            partial ->
                partial
                    .field("ongoing_create_snapshot_requests", 0)
                    .field("is_recovering", false)
                    .field("recovery_timestamp", 0));
  }

  private @Nullable Object key(@Nullable ShardKey key) {
    return key == null || anonymity == TelemetryAnonymizationMode.NONE
        ? key
        : anonymity.name(key.toString());
  }

  private void remote(int shard, Remote remote, JsonObjectWriter members) throws IOException {
    members
        .field("shard_id", shard)
        .field("peer_id", remote.peer())
        .object(
            "searches", searches -> TelemetryWriter.durations(remote.searches(), level, searches))
        .object("updates", updates -> TelemetryWriter.durations(remote.updates(), level, updates));
  }

  private void local(
      CollectionTelemetry collection, int shard, Local local, JsonObjectWriter members)
      throws IOException {
    var info = local.info();
    ShardStats stats = local.stats();
    var byName = stats.vectorsByName();
    members
        .field("variant_name", "local shard")
        .field("status", info.status())
        .field("total_optimized_points", anonymity.count(stats.optimizations().points()))
        .field("vectors_size_bytes", anonymity.count(stats.vectorBytes()))
        .field("payloads_size_bytes", anonymity.count(stats.payloadBytes()))
        .field("num_points", anonymity.count(info.points()))
        .field(
            "num_vectors",
            anonymity.count(byName.values().stream().mapToLong(Long::longValue).sum()))
        .object("num_vectors_by_name", names -> byName(collection, byName, names));
    if (level >= SEGMENTS_LEVEL) {
      var writer = new SegmentTelemetryWriter(collection.name(), shard, anonymity);
      members.array("segments", stats.segments(), writer::write);
    }
    members.object("optimizations", all -> optimizations(collection, shard, local, all));
    members.field("async_scorer", false);
    if (anonymity == TelemetryAnonymizationMode.NONE) {
      members.field("history", local.history());
    }
    if (level >= SEGMENTS_LEVEL) {
      members.object(
          "indexed_only_excluded_vectors",
          names -> byName(collection, stats.leftOutByName(), names));
    }
    boolean defers = collection.config().optimizers().hidesUnindexed();
    members.object(
        "update_queue",
        queue ->
            queue
                .field("length", local.pendingUpdates())
                .field("op_num", local.lastOperation())
                .optional(
                    "deferred_points", defers || info.deferred() > 0 ? info.deferred() : null));
  }

  /** Writes one count for each named vector of the collection. */
  private void byName(
      CollectionTelemetry collection, Map<String, Long> counts, JsonObjectWriter members)
      throws IOException {
    for (var name : collection.config().params().vectors().byName().keySet()) {
      members.field(anonymity.name(name), anonymity.count(counts.getOrDefault(name, 0L)));
    }
  }

  private void optimizations(
      CollectionTelemetry collection, int shard, Local local, JsonObjectWriter members)
      throws IOException {
    members.field("status", CollectionInfoWriter.optimizerStatus(local.info().optimizerError()));
    var done = local.stats().optimizations();
    members.object(
        "optimizations",
        all ->
            all.field("count", done.count())
                .field("total_duration_micros", done.total().toNanos() / 1000)
                .optional("last_responded", done.last()));
    if (level >= SEGMENTS_LEVEL) {
      OptimizerStatusJsonWriter.log(collection.name(), shard, local.stats().optimizer(), members);
    }
  }

  /** Writes the hardware usage counters, summed over the replicas. */
  void usage(List<Local> replicas, JsonObjectWriter members) throws IOException {
    for (var counter : Counter.values()) {
      long bytes = replicas.stream().mapToLong(local -> local.stats().usage().of(counter)).sum();
      members.field(counter.label(), anonymity.count(bytes));
    }
  }
}
