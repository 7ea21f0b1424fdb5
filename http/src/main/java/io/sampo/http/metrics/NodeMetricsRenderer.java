package io.sampo.http.metrics;

import io.sampo.cluster.api.cluster.ClusterStatus;
import io.sampo.cluster.api.cluster.ClusterStatus.ConsensusThread;
import io.sampo.cluster.api.monitoring.CollectionTelemetry;
import io.sampo.cluster.api.monitoring.CollectionTelemetry.Local;
import io.sampo.cluster.api.monitoring.CollectionTelemetry.Shard;
import io.sampo.cluster.api.monitoring.ProcessTelemetry;
import io.sampo.cluster.api.monitoring.TelemetryAnonymizationMode;
import io.sampo.cluster.api.monitoring.TelemetryApi.View;
import io.sampo.cluster.api.settings.StorageKeys;
import io.sampo.storage.model.HardwareUsageCounter.Counter;
import io.sampo.storage.shard.ShardStats;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Renders a node's metrics under Qdrant's metric names. */
public final class NodeMetricsRenderer {
  private static final double NANOS_PER_SECOND = 1e9;

  private final View view;
  private final TelemetryAnonymizationMode anonymity;
  private final PrometheusTextBuilder out;

  private NodeMetricsRenderer(View view, TelemetryAnonymizationMode anonymity, String prefix) {
    this.view = view;
    this.anonymity = anonymity;
    this.out = new PrometheusTextBuilder(prefix);
  }

  /**
   * Returns the metrics in Prometheus text format.
   *
   * @param perCollection whether response metrics are labelled by collection
   * @param prefix prefix of all metric names
   */
  public static String of(
      View view,
      ProcessTelemetry process,
      TelemetryAnonymizationMode anonymity,
      boolean perCollection,
      String prefix) {
    var metrics = new NodeMetricsRenderer(view, anonymity, prefix);
    metrics.node();
    metrics.points();
    metrics.replicas();
    metrics.updates();
    metrics.snapshots();
    metrics.cluster();
    metrics.responses(perCollection);
    metrics.usage();
    metrics.process(process);
    return metrics.out.text();
  }

  private void node() {
    out.gauge("app_info", "Always 1; the labels give the Qdrant API version that is served.")
        .sample(1, "name", "qdrant", "version", view.facts().version());
    out.gauge("app_status_recovery_mode", "1 if the node runs in recovery mode.")
        .sample(view.facts().config().get(StorageKeys.RECOVERY_MODE).isPresent() ? 1 : 0);
    out.gauge("collections_total", "Number of collections.").sample(view.collections().size());
    var quotas = out.gauge("quota_exceeded", "1 if the quota of the resource is exceeded.");
    quota(quotas, "resident_memory", view.quotas().memoryExceeded());
    quota(quotas, "disk_usage", view.quotas().diskExceeded());
    view.auditBytes()
        .ifPresent(bytes ->
            out.gauge("audit_log_dir_size_bytes", "Size of the audit log directory.")
                .sample(bytes));
  }

  private static void quota(
      PrometheusTextBuilder.Family quotas, String resource, @Nullable Boolean exceeded) {
    if (exceeded != null) {
      quotas.sample(exceeded ? 1 : 0, "resource", resource);
    }
  }

  private void points() {
    long vectors =
        view.collections().stream()
            .flatMap(collection -> byName(collection, ShardStats::vectorsByName).values().stream())
            .mapToLong(Long::longValue)
            .sum();
    out.gauge("collections_vector_total", "Vectors of all collections on this peer.")
        .sample(anonymity.count(vectors));
    var byName = out.gauge("collection_vectors", "Vectors on this peer.");
    var excluded =
        out.gauge(
            "collection_indexed_only_excluded_points", "Points that indexed_only searches skip.");
    for (var collection : view.collections()) {
      var id = anonymity.name(collection.name());
      byName(collection, ShardStats::vectorsByName)
          .forEach((name, count) ->
              byName.sample(
                  anonymity.count(count), "collection", id, "vector", anonymity.name(name)));
    }
    for (var collection : view.collections()) {
      var id = anonymity.name(collection.name());
      byName(collection, ShardStats::leftOutByName)
          .forEach((name, count) ->
              excluded.sample(anonymity.count(count), "id", id, "vector", anonymity.name(name)));
    }
    ofEach("collection_points", "Points on this peer.", local -> local.info().points());
  }

  private static Map<String, Long> byName(
      CollectionTelemetry collection, Function<ShardStats, SortedMap<String, Long>> counts) {
    var all = new TreeMap<String, Long>();
    collection.config().params().vectors().byName().keySet().forEach(name -> all.put(name, 0L));
    for (var local : collection.local()) {
      counts.apply(local.stats()).forEach((name, count) -> all.merge(name, count, Long::sum));
    }
    return all;
  }

  private void replicas() {
    var shards = view.collections().stream().flatMap(each -> each.shards().stream()).toList();
    var active = shards.stream().mapToLong(Shard::active).summaryStatistics();
    if (active.getCount() > 0) {
      out.gauge("collection_active_replicas_min", "Lowest number of active replicas of any shard.")
          .sample(active.getMin());
      out.gauge("collection_active_replicas_max", "Highest number of active replicas of any shard.")
          .sample(active.getMax());
    }
    out.gauge(
            "collection_dead_replicas",
            "Replicas in the cluster that are neither active nor listeners.")
        .sample(shards.stream().mapToLong(Shard::dead).sum());
    long self = view.cluster().map(cluster -> cluster.self().value()).orElse(0L);
    perCollection(
        out.gauge("collection_shard_transfer_incoming", "Running shard transfers to this peer."),
        one -> one.transfers().stream().filter(transfer -> transfer.to() == self).count());
    perCollection(
        out.gauge("collection_shard_transfer_outgoing", "Running shard transfers from this peer."),
        one -> one.transfers().stream().filter(transfer -> transfer.from() == self).count());
  }

  private void updates() {
    ofEach(
        "collection_running_optimizations",
        "Running segment merges and index builds.",
        local -> local.stats().runningOptimizations());
    ofEach(
        "collection_update_queue_length",
        "Updates that are not yet visible to reads.",
        Local::pendingUpdates);
    ofEach(
        "collection_update_queue_deferred_points",
        "Points hidden from reads until they are indexed.",
        local -> local.info().deferred());
  }

  private void snapshots() {
    perCollection(
        out.gauge("snapshot_creation_running", "Snapshots being created."),
        one -> one.snapshots().creating());
    perCollection(
        out.gauge("snapshot_recovery_running", "Snapshots being restored."),
        one -> one.snapshots().restoring());
    perCollection(
        out.counter("snapshot_created_total", "Snapshots created."),
        one -> one.snapshots().created());
  }

  private void perCollection(
      PrometheusTextBuilder.Family family, ToLongFunction<CollectionTelemetry> figure) {
    for (var collection : view.collections()) {
      family.sample(figure.applyAsLong(collection), "id", anonymity.name(collection.name()));
    }
  }

  /** Writes a gauge per collection, summed over its local replicas. */
  private void ofEach(String name, String help, ToLongFunction<Local> figure) {
    sums(out.gauge(name, help), figure);
  }

  private void sums(PrometheusTextBuilder.Family family, ToLongFunction<Local> figure) {
    perCollection(family, one -> anonymity.count(one.local().stream().mapToLong(figure).sum()));
  }

  private void cluster() {
    out.gauge("cluster_enabled", "1 if the node runs in distributed mode.")
        .sample(view.cluster().isPresent() ? 1 : 0);
    view.cluster().ifPresent(this::cluster);
  }

  private void cluster(ClusterStatus cluster) {
    var raft = cluster.raft();
    out.gauge("cluster_peers_total", "Number of peers in the cluster.")
        .sample(cluster.peers().size());
    out.counter("cluster_term", "Current Raft term.").sample(raft.term());
    out.counter("cluster_commit", "Raft commit index on this peer.")
        .sample(raft.commit(), "peer_id", cluster.self().toString());
    out.gauge(
            "cluster_pending_operations_total",
            "Committed Raft entries that this peer has not applied.")
        .sample(raft.pendingOperations());
    out.gauge("cluster_voter", "1 if this peer is a Raft voter.").sample(raft.isVoter() ? 1 : 0);
    if (cluster.thread() instanceof ConsensusThread.Working(var last)) {
      out.counter(
              "cluster_last_update_timestamp_seconds",
              "Time of the last Raft activity since the Unix epoch.")
          .sample(last.getEpochSecond() + last.getNano() / NANOS_PER_SECOND);
    }
    boolean works = cluster.thread() instanceof ConsensusThread.Working;
    out.gauge("cluster_working_state", "1 for the current state of Raft on this peer.")
        .sample(works ? 1 : 0, "state", "working")
        .sample(works ? 0 : 1, "state", "stopped");
  }

  private void responses(boolean perCollection) {
    var rest = new ResponseMetrics();
    var grpc = new ResponseMetrics();
    if (perCollection) {
      view.rest()
          .byCollection()
          .forEach((name, all) -> rest.addRest(all, List.of("collection", anonymity.name(name))));
      view.grpc()
          .byCollection()
          .forEach((name, all) -> grpc.addGrpc(all, List.of("collection", anonymity.name(name))));
    } else {
      rest.addRest(view.rest().byEndpoint(), List.of());
      grpc.addGrpc(view.grpc().byEndpoint(), List.of());
    }
    rest.write(out, "rest");
    grpc.write(out, "grpc");
  }

  private void usage() {
    usage(Counter.CPU, "Bytes of vectors scored against queries.");
    usage(Counter.PAYLOAD_IO_READ, "Bytes of payloads read.");
    usage(Counter.PAYLOAD_IO_WRITE, "Bytes of payloads written.");
    usage(Counter.PAYLOAD_INDEX_IO_READ, "Bytes of payload indexes read.");
    usage(Counter.PAYLOAD_INDEX_IO_WRITE, "Bytes of payload indexes written.");
    usage(Counter.VECTOR_IO_READ, "Bytes of vectors read.");
    usage(Counter.VECTOR_IO_WRITE, "Bytes of vectors written.");
  }

  private void usage(Counter counter, String help) {
    var family = out.counter("collection_hardware_metric_" + counter.label(), help);
    sums(family, local -> local.stats().usage().of(counter));
  }

  private void process(ProcessTelemetry process) {
    var memory = view.memory();
    out.gauge("memory_active_bytes", "Heap, non-heap and direct memory that the JVM has committed.")
        .sample(memory.activeBytes());
    out.gauge("memory_allocated_bytes", "Heap, non-heap and direct memory in use.")
        .sample(memory.allocatedBytes());
    out.gauge("memory_metadata_bytes", "Memory for class metadata.").sample(memory.metadataBytes());
    out.gauge("memory_resident_bytes", "Resident set size, including mapped files.")
        .sample(memory.residentBytes());
    out.gauge("memory_retained_bytes", "Heap that is committed but unused.")
        .sample(memory.retainedBytes());
    out.gauge("process_threads", "Threads of the process.").sample(process.threads());
    out.gauge("process_open_mmaps", "Memory mappings of the process.").sample(process.openMaps());
    out.gauge("system_max_mmaps", "Limit on memory mappings per process.")
        .sample(process.maxMaps());
    out.gauge("process_open_fds", "Open file descriptors.").sample(process.openFiles());
    out.gauge("process_max_fds", "Limit on open file descriptors.").sample(process.maxFiles());
    out.counter("process_minor_page_faults_total", "Page faults served from memory.")
        .sample(process.minorFaults());
    out.counter("process_major_page_faults_total", "Page faults that read from disk.")
        .sample(process.majorFaults());
  }
}
