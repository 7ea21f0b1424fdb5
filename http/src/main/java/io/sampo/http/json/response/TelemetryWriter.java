package io.sampo.http.json.response;

import com.fasterxml.jackson.core.JsonGenerator;
import io.sampo.cluster.api.cluster.ClusterStatus;
import io.sampo.cluster.api.monitoring.HostTelemetry;
import io.sampo.cluster.api.monitoring.StaticNodeInfo;
import io.sampo.cluster.api.monitoring.TelemetryAnonymizationMode;
import io.sampo.cluster.api.monitoring.TelemetryApi.View;
import io.sampo.cluster.api.requests.LatencyStats;
import io.sampo.cluster.api.requests.ResponseStats;
import io.sampo.cluster.api.settings.ClusterKeys;
import io.sampo.cluster.api.settings.ServiceKeys;
import io.sampo.cluster.api.settings.StorageKeys;
import io.sampo.runtime.settings.ConfigKey;
import java.io.IOException;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Writes the response of {@code GET /telemetry}. */
public final class TelemetryWriter {
  /** The lowest detail level that includes collections, memory and hardware usage. */
  public static final int COLLECTIONS_LEVEL = 1;

  private static final int CONFIG_LEVEL = 2;
  private static final int PEERS_LEVEL = 3;

  private final View view;
  private final int level;
  private final TelemetryAnonymizationMode anonymity;
  private final boolean perCollection;

  private TelemetryWriter(
      View view, int level, TelemetryAnonymizationMode anonymity, boolean perCollection) {
    this.view = view;
    this.level = level;
    this.anonymity = anonymity;
    this.perCollection = perCollection;
  }

  /**
   * Writes the full telemetry.
   *
   * @param level detail level from 0 to 4; higher values act like 4
   * @param perCollection whether response statistics are also broken down by collection
   */
  public static void write(
      View view,
      int level,
      TelemetryAnonymizationMode anonymity,
      boolean perCollection,
      JsonGenerator out)
      throws IOException {
    new TelemetryWriter(view, level, anonymity, perCollection).write(out);
  }

  /** Writes the telemetry for a client without global access: no peers, requests or memory. */
  public static void writeCollections(
      View view, int level, TelemetryAnonymizationMode anonymity, JsonGenerator out)
      throws IOException {
    var writer = new TelemetryWriter(view, level, anonymity, false);
    JsonObjectWriter.object(
        out,
        all -> {
          all.field("id", view.facts().id().toString())
              .object("app", writer::app)
              .object("collections", writer::collections);
          if (level >= COLLECTIONS_LEVEL) {
            all.object("hardware", writer::hardware);
          }
        });
  }

  private void write(JsonGenerator out) throws IOException {
    JsonObjectWriter.object(
        out,
        all -> {
          all.field("id", view.facts().id().toString())
              .object("app", this::app)
              .object("collections", this::collections)
              .object("cluster", this::cluster)
              .object(
                  "requests",
                  requests ->
                      requests
                          .object("rest", rest -> responses(view.rest(), rest))
                          .object("grpc", grpc -> responses(view.grpc(), grpc)));
          if (level >= COLLECTIONS_LEVEL) {
            all.object("memory", this::memory)
                .object("hardware", this::hardware)
                .object(
                    "search_pool",
                    pool ->
                        pool.field("mode", "high_cpu")
                            .field("high_cpu_threads", setting(StorageKeys.SEARCH_THREADS))
                            .field("high_io_threads", setting(StorageKeys.SEARCH_THREADS)));
          }
          all.object("quota", this::quota);
        });
  }

  private void app(JsonObjectWriter app) throws IOException {
    StaticNodeInfo facts = view.facts();
    app.field("name", "qdrant").field("version", facts.version());
    if (level >= COLLECTIONS_LEVEL) {
      app.field("distribution", facts.distribution())
          .object(
              "features",
              features ->
                  features
                      .field("debug", false)
                      .field("service_debug_feature", false)
                      .field("recovery_mode", setting(StorageKeys.RECOVERY_MODE).isPresent())
                      .field("gpu", false)
                      .field("rocksdb", false)
                      .field("staging", false))
          .object("system", this::host);
    }
    if (facts.tokens()) {
      app.field("jwt_rbac", true);
    }
    if (setting(ServiceKeys.HIDE_JWT_DASHBOARD)) {
      app.field("hide_jwt_dashboard", true);
    }
    app.field("startup", facts.startup().toString());
  }

  private void host(JsonObjectWriter members) throws IOException {
    HostTelemetry host = view.host();
    members
        .field("distribution", host.distribution())
        .field("distribution_version", host.distributionVersion())
        .field("is_docker", host.containerRuntime() != HostTelemetry.ContainerRuntime.NONE)
        .field("container_runtime", host.containerRuntime())
        .field("cores", host.cores())
        .optional("ram_size", number(host.ramKib()))
        .optional("disk_size", number(host.diskKib()))
        .field("cpu_flags", host.cpuFlags())
        .field("cpu_endian", host.isLittleEndian() ? "little" : "big");
  }

  private static @Nullable Long number(OptionalLong value) {
    return value.isPresent() ? value.getAsLong() : null;
  }

  private void collections(JsonObjectWriter members) throws IOException {
    members.field("number_of_collections", view.collectionCount());
    var limit = setting(StorageKeys.MAX_COLLECTIONS).filter(max -> max < Long.MAX_VALUE);
    members.optional("max_collections", limit.orElse(null));
    if (level < COLLECTIONS_LEVEL) {
      return;
    }
    var writer = new CollectionTelemetryWriter(anonymity);
    var out = members.out();
    out.writeArrayFieldStart("collections");
    for (var collection : view.collections()) {
      writer.write(collection, level, out);
    }
    out.writeEndArray();
    out.writeArrayFieldStart("snapshots");
    for (var collection : view.collections()) {
      JsonObjectWriter.object(
          out,
          one ->
              one.field("id", anonymity.name(collection.name()))
                  .field("running_snapshots", collection.snapshots().creating())
                  .field("running_snapshot_recovery", collection.snapshots().restoring())
                  .field("total_snapshot_creations", collection.snapshots().created()));
    }
    out.writeEndArray();
  }

  private void cluster(JsonObjectWriter members) throws IOException {
    var cluster = view.cluster();
    members.field("enabled", cluster.isPresent());
    if (cluster.isPresent() && level >= COLLECTIONS_LEVEL) {
      members.object("status", status -> status(cluster.get(), status));
      if (level >= CONFIG_LEVEL) {
        clusterConfig(members);
        peers(cluster.get(), members);
      }
    }
    members.field(
        "resharding_enabled",
        setting(ClusterKeys.ENABLED) && setting(ClusterKeys.RESHARDING_ENABLED));
  }

  private static void status(ClusterStatus cluster, JsonObjectWriter members) throws IOException {
    var raft = cluster.raft();
    members
        .field("number_of_peers", cluster.peers().size())
        .field("term", raft.term())
        .field("commit", raft.commit())
        .field("pending_operations", raft.pendingOperations())
        .field("role", raft.role().map(Enum::name).orElse(null))
        .field("is_voter", raft.isVoter())
        .field("peer_id", cluster.self().value())
        .object(
            "consensus_thread_status",
            thread -> ClusterStatusWriter.thread(cluster.thread(), thread));
  }

  private void clusterConfig(JsonObjectWriter members) throws IOException {
    if (!setting(ClusterKeys.ENABLED)) {
      return;
    }
    members.object(
        "config",
        config ->
            config
                .field("grpc_timeout_ms", setting(ClusterKeys.GRPC_TIMEOUT).toMillis())
                // Peers use one connection in each direction for all messages.
                .object("p2p", p2p -> p2p.field("connection_pool_size", 1))
                .object(
                    "consensus",
                    consensus ->
                        consensus
                            .field("max_message_queue_size", setting(ClusterKeys.MAX_MESSAGE_QUEUE))
                            .field("tick_period_ms", setting(ClusterKeys.TICK_PERIOD).toMillis())
                            .field(
                                "bootstrap_timeout_sec",
                                setting(ClusterKeys.BOOTSTRAP_TIMEOUT).toSeconds())));
  }

  /**
   * Writes peer addresses and cluster metadata. Anonymized telemetry omits both, because they can
   * identify the operator.
   */
  private void peers(ClusterStatus cluster, JsonObjectWriter members) throws IOException {
    if (anonymity == TelemetryAnonymizationMode.FULL) {
      return;
    }
    members.object(
        "peers",
        peers -> {
          for (var peer : cluster.peers().entrySet()) {
            peers.object(peer.getKey().toString(), one -> one.field("uri", peer.getValue().uri()));
          }
        });
    if (level < PEERS_LEVEL) {
      return;
    }
    members.object(
        "peer_metadata",
        peers -> {
          for (var peer : cluster.peers().entrySet()) {
            peers.object(
                peer.getKey().toString(), one -> one.field("version", peer.getValue().version()));
          }
        });
    if (!view.metadata().isEmpty()) {
      members.object(
          "metadata",
          metadata -> {
            for (var entry : new TreeMap<>(view.metadata()).entrySet()) {
              metadata.out().writeFieldName(entry.getKey());
              metadata.out().writeRawValue(entry.getValue());
            }
          });
    }
  }

  private void responses(ResponseStats responses, JsonObjectWriter members) throws IOException {
    members.object("responses", all -> endpoints(responses.byEndpoint(), all));
    if (perCollection && !responses.byCollection().isEmpty()) {
      members.object(
          "per_collection_responses",
          collections -> {
            for (var collection : responses.byCollection().entrySet()) {
              collections.object(
                  anonymity.name(collection.getKey()),
                  all -> endpoints(collection.getValue(), all));
            }
          });
    }
  }

  private void endpoints(
      SortedMap<String, SortedMap<Integer, LatencyStats>> byEndpoint, JsonObjectWriter members)
      throws IOException {
    for (var endpoint : byEndpoint.entrySet()) {
      members.object(
          endpoint.getKey(),
          byStatus -> {
            for (Map.Entry<Integer, LatencyStats> status : endpoint.getValue().entrySet()) {
              byStatus.object(
                  status.getKey().toString(), one -> durations(status.getValue(), level, one));
            }
          });
    }
  }

  /** Writes duration statistics; only the count if there are no samples. */
  static void durations(LatencyStats durations, int level, JsonObjectWriter members)
      throws IOException {
    members.field("count", durations.count());
    if (durations.count() == 0) {
      return;
    }
    if (level >= COLLECTIONS_LEVEL && durations.failures() > 0) {
      members.field("fail_count", durations.failures());
    }
    members.field("avg_duration_micros", durations.avgMicros());
    if (level >= COLLECTIONS_LEVEL) {
      members
          .field("min_duration_micros", (double) durations.minMicros())
          .field("max_duration_micros", (double) durations.maxMicros())
          .field("total_duration_micros", durations.totalMicros())
          .optional("last_responded", durations.last().map(Object::toString).orElse(null));
    }
  }

  private void memory(JsonObjectWriter members) throws IOException {
    var memory = view.process().memory();
    members
        .field("active_bytes", memory.active())
        .field("allocated_bytes", memory.allocated())
        .field("metadata_bytes", memory.metadata())
        .field("resident_bytes", memory.resident())
        .field("retained_bytes", memory.retained());
  }

  private void hardware(JsonObjectWriter members) throws IOException {
    var writer = new CollectionTelemetryWriter(anonymity);
    members.object(
        "collection_data",
        all -> {
          for (var collection : view.collections()) {
            all.object(
                anonymity.name(collection.name()), one -> writer.usage(collection.local(), one));
          }
        });
  }

  /** Writes the quotas. A resource without a limit is reported as {@code null}. */
  private void quota(JsonObjectWriter members) throws IOException {
    var quotas = view.quotas();
    members
        .object("config", config -> QuotaAndIssueJsonCodec.config(quotas.config(), config))
        .object(
            "exceeded",
            exceeded ->
                exceeded
                    .field("resident_memory", quotas.memoryExceeded())
                    .field("disk_usage", quotas.diskExceeded()));
  }

  private <T> T setting(ConfigKey<T> key) {
    return view.facts().config().get(key);
  }
}
