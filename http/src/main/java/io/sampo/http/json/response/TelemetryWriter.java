package io.sampo.http.json.response;

import io.sampo.cluster.api.cluster.ClusterStatus;
import io.sampo.cluster.api.monitoring.CollectionTelemetry;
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
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Writes the response of {@code GET /telemetry}.
 *
 * @param level detail level from 0 to 4; higher values act like 4
 * @param perCollection whether response statistics are also broken down by collection
 */
public record TelemetryWriter(
    View view, int level, TelemetryAnonymizationMode anonymity, boolean perCollection) {
  /** The lowest detail level that includes collections, memory and hardware usage. */
  public static final int COLLECTIONS_LEVEL = 1;

  private static final int CONFIG_LEVEL = 2;
  private static final int PEERS_LEVEL = 3;

  /** Writes the telemetry for a client without global access: no peers, requests or memory. */
  public void writeCollections(Predicate<String> isVisible, JsonObjectWriter all)
      throws IOException {
    var visible = view.collections().stream().filter(one -> isVisible.test(one.name())).toList();
    common(visible.size(), visible, all);
    if (level >= COLLECTIONS_LEVEL) {
      all.object("hardware", visible, this::hardware);
    }
  }

  /** Writes the full telemetry. */
  public void write(JsonObjectWriter all) throws IOException {
    common(view.collectionCount(), view.collections(), all);
    all.object("cluster", this::cluster).object("requests", this::requests);
    if (level >= COLLECTIONS_LEVEL) {
      all.field("memory", view.memory())
          .object("hardware", view.collections(), this::hardware)
          .object("search_pool", this::searchPool);
    }
    all.object("quota", this::quota);
  }

  private void common(int count, List<CollectionTelemetry> shown, JsonObjectWriter all)
      throws IOException {
    all.field("id", view.facts().id())
        .object("app", this::app)
        .object("collections", members -> collections(count, shown, members));
  }

  private void searchPool(JsonObjectWriter pool) throws IOException {
    var threads = setting(StorageKeys.SEARCH_THREADS);
    pool.field("mode", "high_cpu")
        .field("high_cpu_threads", threads)
        .field("high_io_threads", threads);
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
    app.field("startup", facts.startup());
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

  private void collections(int count, List<CollectionTelemetry> shown, JsonObjectWriter members)
      throws IOException {
    members.field("number_of_collections", count);
    var limit = setting(StorageKeys.MAX_COLLECTIONS).filter(max -> max < Long.MAX_VALUE);
    members.optional("max_collections", limit.orElse(null));
    if (level < COLLECTIONS_LEVEL) {
      return;
    }
    var writer = new CollectionTelemetryWriter(level, anonymity);
    members.array("collections", shown, writer::write).array("snapshots", shown, writer::snapshots);
  }

  private void cluster(JsonObjectWriter members) throws IOException {
    var cluster = view.cluster();
    members.field("enabled", cluster.isPresent());
    if (cluster.isPresent() && level >= COLLECTIONS_LEVEL) {
      members.object("status", cluster.get(), TelemetryWriter::status);
      if (level >= CONFIG_LEVEL) {
        if (setting(ClusterKeys.ENABLED)) {
          members.object("config", this::clusterConfig);
        }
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
        .field("peer_id", cluster.self())
        .object("consensus_thread_status", cluster.thread(), ClusterStatusWriter::thread);
  }

  private void clusterConfig(JsonObjectWriter members) throws IOException {
    members
        .field("grpc_timeout_ms", setting(ClusterKeys.GRPC_TIMEOUT).toMillis())
        // Peers use one connection in each direction for all messages.
        .field("p2p", Map.of("connection_pool_size", 1))
        .object("consensus", this::consensusConfig);
  }

  private void consensusConfig(JsonObjectWriter members) throws IOException {
    members
        .field("max_message_queue_size", setting(ClusterKeys.MAX_MESSAGE_QUEUE))
        .field("tick_period_ms", setting(ClusterKeys.TICK_PERIOD).toMillis())
        .field("bootstrap_timeout_sec", setting(ClusterKeys.BOOTSTRAP_TIMEOUT).toSeconds());
  }

  /**
   * Writes peer addresses and cluster metadata. Anonymized telemetry omits both, because they can
   * identify the operator.
   */
  private void peers(ClusterStatus cluster, JsonObjectWriter members) throws IOException {
    if (anonymity == TelemetryAnonymizationMode.FULL) {
      return;
    }
    members.map("peers", cluster.peers(), (peer, one) -> one.field("uri", peer.uri()));
    if (level < PEERS_LEVEL) {
      return;
    }
    members.map(
        "peer_metadata", cluster.peers(), (peer, one) -> one.field("version", peer.version()));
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

  private void requests(JsonObjectWriter members) throws IOException {
    members
        .object("rest", view.rest(), this::responses)
        .object("grpc", view.grpc(), this::responses);
  }

  private void responses(ResponseStats responses, JsonObjectWriter members) throws IOException {
    members.object("responses", responses.byEndpoint(), this::endpoints);
    if (perCollection && !responses.byCollection().isEmpty()) {
      members.map(
          "per_collection_responses", responses.byCollection(), anonymity::name, this::endpoints);
    }
  }

  private void endpoints(
      SortedMap<String, SortedMap<Integer, LatencyStats>> byEndpoint, JsonObjectWriter members)
      throws IOException {
    for (var endpoint : byEndpoint.entrySet()) {
      members.map(
          endpoint.getKey(), endpoint.getValue(), (stats, one) -> durations(stats, level, one));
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
          .optional("last_responded", durations.last().orElse(null));
    }
  }

  private void hardware(List<CollectionTelemetry> shown, JsonObjectWriter members)
      throws IOException {
    var writer = new CollectionTelemetryWriter(level, anonymity);
    members.object(
        "collection_data",
        all -> {
          for (var collection : shown) {
            all.object(anonymity.name(collection.name()), collection.local(), writer::usage);
          }
        });
  }

  /** Writes the quotas. A resource without a limit is reported as {@code null}. */
  private void quota(JsonObjectWriter members) throws IOException {
    var quotas = view.quotas();
    members
        .field("config", quotas.config())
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
