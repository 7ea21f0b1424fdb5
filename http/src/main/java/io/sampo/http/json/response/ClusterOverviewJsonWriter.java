package io.sampo.http.json.response;

import com.fasterxml.jackson.core.JsonGenerator;
import io.sampo.cluster.api.access.RequiredAccess;
import io.sampo.cluster.api.access.Rights;
import io.sampo.cluster.api.cluster.ClusterStatus;
import io.sampo.cluster.api.cluster.TransferProgress;
import io.sampo.cluster.api.monitoring.ClusterOverview;
import io.sampo.cluster.api.monitoring.CollectionOverview;
import io.sampo.cluster.control.catalog.TransferEntry;
import io.sampo.cluster.data.routing.PeerReadLatencyReport;
import io.sampo.cluster.monitoring.overview.PeerResources;
import io.sampo.cluster.monitoring.overview.TransferOrReshardingProgress;
import io.sampo.http.json.JsonEnumNames;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.shard.ShardStatusAndSize;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Writes the cluster overview as JSON, omitting whatever the client has no permission to see. */
public final class ClusterOverviewJsonWriter {
  private ClusterOverviewJsonWriter() {}

  public static void write(ClusterOverview overview, Rights rights, JsonGenerator out)
      throws IOException {
    boolean global = rights.isGlobal();
    var collections =
        overview.collections().stream().filter(one -> rights.lists(one.entry().name())).toList();
    JsonObjectWriter.object(
        out,
        fields ->
            fields
                .field("peer_id", overview.self().value())
                .field("distributed", overview.distributed())
                .field("leader", global ? overview.leader().map(PeerId::value).orElse(null) : null)
                .field(
                    "coordinator",
                    global ? overview.coordinator().map(PeerId::value).orElse(null) : null)
                .objects(
                    "peers", global ? overview.peers() : List.of(), ClusterOverviewJsonWriter::peer)
                .objects("collections", collections, (one, to) -> collection(one, rights, to)));
  }

  private static void peer(ClusterOverview.Peer peer, JsonObjectWriter fields) throws IOException {
    fields
        .field("peer_id", peer.id().value())
        .field("uri", peer.registration().map(ClusterStatus.Peer::uri).orElse(null))
        .field("version", peer.registration().map(ClusterStatus.Peer::version).orElse(null))
        .field("zone", peer.zone().isEmpty() ? null : peer.zone())
        .field("up", peer.up())
        .field("voter", peer.registration().map(ClusterStatus.Peer::voter).orElse(true))
        .field("draining", peer.draining())
        .field("listener", peer.listener())
        .field("read_latency_sec", peer.reads().map(reads -> reads.nanos() / 1e9).orElse(null))
        .field("slow", peer.reads().filter(PeerReadLatencyReport::slow).isPresent());
    if (peer.resources().isPresent()) {
      fields.object("resources", to -> resources(peer.resources().orElseThrow(), to));
    } else {
      fields.field("resources", null);
    }
  }

  private static void resources(PeerResources resources, JsonObjectWriter fields)
      throws IOException {
    fields
        .field("cpus", resources.cpus())
        .field("cpu_load", resources.cpuLoad())
        .field("disk_used_bytes", resources.disk().usedBytes())
        .field("disk_total_bytes", resources.disk().totalBytes())
        .field("memory_used_bytes", resources.memory().usedBytes())
        .field("memory_total_bytes", resources.memory().totalBytes())
        .field("heap_used_bytes", resources.heap().usedBytes())
        .field("heap_max_bytes", resources.heap().totalBytes())
        .field("requests_per_sec", resources.requestsPerSecond())
        .field("uptime_sec", resources.uptimeSeconds());
  }

  private static void collection(
      CollectionOverview collection, Rights rights, JsonObjectWriter fields) throws IOException {
    var entry = collection.entry();
    fields.field("name", entry.name()).out().writeFieldName("aliases");
    ClusterStatusWriter.keys(
        collection.aliases().stream().filter(rights::lists).toList(), fields.out());
    boolean inspects = rights.rejection(RequiredAccess.INSPECT, entry.name()).isEmpty();
    var total =
        rights.shardKeys(entry.name()).map(collection::totalOf).orElseGet(collection::total);
    fields
        .field("status", total.status())
        .field("points_count", total.points())
        .field("size_bytes", total.bytes())
        .field("replication_factor", entry.config().params().replicationFactor())
        .objects(
            "shards", inspects ? collection.shards() : List.of(), ClusterOverviewJsonWriter::shard)
        .objects(
            "transfers",
            inspects ? entry.transfers() : List.of(),
            (transfer, to) -> transfer(transfer, collection.transfers(), to));
    var resharding = entry.resharding();
    if (inspects && resharding != null) {
      fields.object(
          "resharding",
          to -> {
            ClusterStatusWriter.resharding(resharding, to);
            progress(resharding.stage().label(), collection.resharding().orElseThrow(), to);
          });
    } else {
      fields.field("resharding", null);
    }
  }

  private static void shard(CollectionOverview.Shard shard, JsonObjectWriter fields)
      throws IOException {
    fields
        .field("shard_id", shard.id())
        .field("shard_key", shard.key())
        .objects("replicas", shard.replicas(), ClusterOverviewJsonWriter::replica);
  }

  private static void replica(CollectionOverview.Replica replica, JsonObjectWriter fields)
      throws IOException {
    fields
        .field("peer_id", replica.peer().value())
        .field("state", replica.state().label())
        .field("points_count", replica.summary().map(ShardStatusAndSize::points).orElse(null))
        .field("size_bytes", replica.summary().map(ShardStatusAndSize::bytes).orElse(null))
        .field("closed", replica.closed());
  }

  private static void transfer(
      TransferEntry transfer, Map<Long, TransferProgress> known, JsonObjectWriter fields)
      throws IOException {
    var justStarted =
        new TransferProgress(TransferProgress.Stage.TRANSFERRING, Duration.ZERO, Optional.empty());
    var progress = known.getOrDefault(transfer.number(), justStarted);
    ClusterStatusWriter.transfer(transfer, fields);
    progress(JsonEnumNames.of(progress.stage()), TransferOrReshardingProgress.of(progress), fields);
  }

  private static void progress(
      String stage, TransferOrReshardingProgress progress, JsonObjectWriter fields)
      throws IOException {
    var amount = progress.amount();
    fields
        .field("stage", stage)
        .object(
            "progress",
            to ->
                to.field("elapsed_sec", seconds(progress.elapsed()))
                    .field(
                        "unit", amount.map(TransferOrReshardingProgress.Amount::unit).orElse(null))
                    .field(
                        "done", amount.map(TransferOrReshardingProgress.Amount::done).orElse(null))
                    .field(
                        "total",
                        amount.map(TransferOrReshardingProgress.Amount::total).orElse(null))
                    .field(
                        "eta_sec",
                        progress.remaining().map(ClusterOverviewJsonWriter::seconds).orElse(null)));
  }

  private static double seconds(Duration duration) {
    return duration.toMillis() / 1000.0;
  }
}
