package io.sampo.node;

import io.sampo.cluster.api.backup.ArchivesApi;
import io.sampo.cluster.api.backup.ScheduleStatus;
import io.sampo.cluster.api.backup.SnapshotCounts;
import io.sampo.cluster.api.cluster.ClusterStatus;
import io.sampo.cluster.api.cluster.TransferInfo;
import io.sampo.cluster.api.cluster.TransferProgress;
import io.sampo.cluster.api.monitoring.CollectionTelemetry;
import io.sampo.cluster.api.monitoring.HostTelemetry;
import io.sampo.cluster.api.monitoring.ProcessTelemetry;
import io.sampo.cluster.api.monitoring.StaticNodeInfo;
import io.sampo.cluster.api.monitoring.TelemetryAnonymizationMode;
import io.sampo.cluster.api.monitoring.TelemetryApi;
import io.sampo.cluster.api.requests.ResponseMetricsRecorder;
import io.sampo.cluster.api.settings.StorageKeys;
import io.sampo.cluster.api.upkeep.Cause;
import io.sampo.cluster.api.upkeep.Finding;
import io.sampo.cluster.api.upkeep.Issue;
import io.sampo.cluster.api.upkeep.QuotaConfig;
import io.sampo.cluster.api.upkeep.QuotaStatus;
import io.sampo.cluster.api.upkeep.RecallReport;
import io.sampo.cluster.api.upkeep.ResourceUsage;
import io.sampo.cluster.data.incarnation.ReplicaLagTracker;
import io.sampo.cluster.inference.InferenceMetrics;
import io.sampo.cluster.monitoring.diagnostics.NodeHealth;
import io.sampo.cluster.peer.NodeMetrics;
import io.sampo.cluster.standby.LinkStatus;
import io.sampo.http.metrics.NodeMetricsRenderer;
import io.sampo.node.metrics.KamonMetricsRegistry;
import io.sampo.node.metrics.ProcessMetrics;
import io.sampo.node.tracing.TraceMetrics;
import io.sampo.runtime.settings.NodeConfig;
import io.sampo.shard.model.ReplicaSet;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.memory.MemoryMetrics;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.CollectionParams;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.schema.WalConfig;
import io.sampo.transfer.model.TransferMethod;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;

/** Renders the metrics of a made-up peer to which every metric applies, without starting a node. */
final class FullScrape {
  private static final PeerId SELF = new PeerId(1);
  private static final OptionalLong ONE = OptionalLong.of(1);

  private FullScrape() {}

  static String of(Path folder) {
    var view = view();
    var names = TelemetryAnonymizationMode.of(false);
    var registry = new KamonMetricsRegistry();
    registry.beforeEach(new NodeMetrics(registry.instruments())::refresh);
    var _ = new TraceMetrics(registry.instruments());
    new MemoryMetrics(registry.instruments(), MemoryBudget.unlimited()).refresh();
    var _ = new InferenceMetrics(registry.instruments(), "local");
    var process = new ProcessTelemetry(ONE, ONE, ONE, ONE, ONE, ONE, ONE);
    return NodeMetricsRenderer.of(view, process, names, false, "")
        + registry.text(
            new ProcessMetrics(folder, folder, Version.SAMPO, Version.commit()),
            health(),
            view.collections(),
            names)
        + registry.text(
            Optional.of(
                new LinkStatus(
                    "east",
                    List.of(),
                    false,
                    1L,
                    null,
                    null,
                    List.of(
                        new LinkStatus.Copy("c", LinkStatus.State.FOLLOWING, 1L, 0, null, null)),
                    List.of(),
                    List.of())),
            names);
  }

  private static TelemetryApi.View view() {
    var recorder = new ResponseMetricsRecorder(InstantSource.fixed(Instant.EPOCH));
    recorder.record("PUT /collections/{collection_name}/points", 200, 1, true, "c");
    recorder.record("/qdrant.Points/Upsert", 0, 1, true, "c");
    var responses = recorder.responses(_ -> true);
    return new TelemetryApi.View(
        new StaticNodeInfo(
            new UUID(0, 0),
            Instant.EPOCH,
            "",
            "",
            false,
            NodeConfig.DEFAULTS
                .with(StorageKeys.MAX_COLLECTIONS, Optional.of(1L))
                .with(StorageKeys.SEARCH_THREADS, 1)),
        1,
        List.of(collection()),
        Optional.of(cluster()),
        Map.of(),
        responses,
        responses,
        new ProcessTelemetry.Memory(1, 1, 1, 1, 1),
        new HostTelemetry("", "", HostTelemetry.ContainerRuntime.NONE, 1, ONE, ONE, "", true),
        new QuotaStatus(new QuotaConfig(true, 80, null, null), ResourceUsage.UNKNOWN, true, null),
        ONE);
  }

  private static CollectionTelemetry collection() {
    var vectors =
        new VectorsConfig(false, new TreeMap<>(Map.of("v", VectorParams.of(1, Distance.DOT))));
    var params =
        new CollectionParams(
            vectors, Map.of(), 1, null, 1, 1, null, null, true, null, null, null, null);
    var config =
        new CollectionConfig(
            params,
            HnswConfig.UNSET,
            OptimizersConfig.UNSET,
            WalConfig.UNSET,
            null,
            null,
            null,
            null);
    var shard =
        new CollectionTelemetry.Shard(
            0,
            null,
            Optional.empty(),
            List.of(),
            new TreeMap<>(Map.of(SELF.value(), ReplicaState.ACTIVE)));
    return new CollectionTelemetry(
        "c", config, Optional.empty(), List.of(shard), List.of(), SnapshotCounts.NONE, null);
  }

  private static ClusterStatus cluster() {
    var peers = new TreeMap<PeerId, ClusterStatus.Peer>(ReplicaSet.BY_ID);
    peers.put(SELF, new ClusterStatus.Peer("", "", true));
    return new ClusterStatus(
        SELF,
        peers,
        new ClusterStatus.RaftInfo(1, 1, 0, Optional.of(SELF), Optional.empty(), true),
        new ClusterStatus.ConsensusThread.Working(Instant.EPOCH),
        Map.of());
  }

  private static NodeHealth health() {
    var transfer = new TransferInfo(1, 0, null, 1, 2, true, TransferMethod.STREAM_RECORDS);
    var progress =
        new TransferProgress(
            TransferProgress.Stage.TRANSFERRING,
            Duration.ZERO,
            Optional.of(new TransferProgress.Records(1, 2)));
    return new NodeHealth(
        true,
        Optional.of(cluster()),
        Set.of(SELF),
        0,
        List.of(
            new Issue.PeerFault(
                new Finding(Cause.DISK_FULL, SELF, List.of(), "full", "Enlarge it"),
                Instant.EPOCH,
                Instant.EPOCH)),
        0,
        List.of(new ReplicaLagTracker.Lag("c", new ShardId(0), new PeerId(2), 1)),
        List.of(new NodeHealth.RunningTransfer("c", transfer, progress)),
        List.of(
            new ScheduleStatus(
                "daily",
                List.of(),
                86_400,
                0,
                7,
                false,
                Instant.EPOCH,
                0,
                false,
                null,
                null,
                null)),
        List.of(new ArchivesApi.Status("c", SELF.value(), 1.0, false, null, null, 1)),
        List.of(
            new RecallReport(
                "c", "v", false, 1, 0, 1, 0.9, List.of(new RecallReport.Beam(20, 64)), false)));
  }
}
