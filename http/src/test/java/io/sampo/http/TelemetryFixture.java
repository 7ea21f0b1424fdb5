package io.sampo.http;

import io.sampo.cluster.api.backup.SnapshotCounts;
import io.sampo.cluster.api.cluster.ClusterApi;
import io.sampo.cluster.api.cluster.ClusterStatus;
import io.sampo.cluster.api.cluster.TransferInfo;
import io.sampo.cluster.api.monitoring.CollectionTelemetry;
import io.sampo.cluster.api.monitoring.CollectionTelemetry.Local;
import io.sampo.cluster.api.monitoring.CollectionTelemetry.Remote;
import io.sampo.cluster.api.monitoring.CollectionTelemetry.Shard;
import io.sampo.cluster.api.monitoring.HostTelemetry;
import io.sampo.cluster.api.monitoring.ProcessTelemetry;
import io.sampo.cluster.api.monitoring.StaticNodeInfo;
import io.sampo.cluster.api.monitoring.TelemetryAnonymizationMode;
import io.sampo.cluster.api.monitoring.TelemetryApi;
import io.sampo.cluster.api.monitoring.TelemetryApi.View;
import io.sampo.cluster.api.requests.DurationRecorder;
import io.sampo.cluster.api.requests.ResponseMetricsRecorder;
import io.sampo.cluster.api.settings.ClusterKeys;
import io.sampo.cluster.api.settings.StorageKeys;
import io.sampo.cluster.api.upkeep.QuotaConfig;
import io.sampo.cluster.api.upkeep.QuotaStatus;
import io.sampo.cluster.api.upkeep.ResourceUsage;
import io.sampo.runtime.settings.NodeConfig;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.VersionVectorSummary;
import io.sampo.storage.model.CollectionInfo;
import io.sampo.storage.model.HardwareUsageCounter.Counter;
import io.sampo.storage.model.IndexCheck;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.CollectionParams;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.schema.WalConfig;
import io.sampo.storage.shard.ShardInfo;
import io.sampo.storage.shard.ShardStats;
import io.sampo.storage.shard.ShardStats.FieldIndexStats;
import io.sampo.storage.shard.ShardStats.GraphStats;
import io.sampo.storage.shard.ShardStats.Optimizations;
import io.sampo.storage.shard.ShardStats.SegmentStats;
import io.sampo.storage.shard.ShardStats.Usage;
import io.sampo.storage.shard.ShardStats.VectorStats;
import io.sampo.transfer.model.TransferMethod;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Telemetry of one peer in a three-peer cluster, with a two-shard collection. The first shard has a
 * local and a remote replica and is being transferred to the third peer. The second has only a Dead
 * remote replica.
 */
public final class TelemetryFixture {
  public static final Instant NOW = Instant.parse("2026-01-02T03:04:05Z");
  public static final PeerId SELF = new PeerId(11);
  public static final ProcessTelemetry PROCESS =
      new ProcessTelemetry(
          OptionalLong.of(40),
          OptionalLong.of(500),
          OptionalLong.empty(),
          OptionalLong.of(60),
          OptionalLong.of(1024),
          OptionalLong.of(7),
          OptionalLong.of(8));
  private static final PeerId OTHER = new PeerId(22);
  private static final PeerId THIRD = new PeerId(33);

  private TelemetryFixture() {}

  /** Returns the peer's full telemetry. */
  public static View view() {
    return telemetry(cluster(), recorder(), recorder())
        .view(true, null)
        .toCompletableFuture()
        .join();
  }

  /** Returns the peer's telemetry as the service that the server calls. */
  public static TelemetryApi telemetry(
      ClusterApi cluster, ResponseMetricsRecorder rest, ResponseMetricsRecorder grpc) {
    return new OneCollection(cluster, rest, grpc);
  }

  private record OneCollection(
      ClusterApi cluster, ResponseMetricsRecorder rest, ResponseMetricsRecorder grpc)
      implements TelemetryApi {
    @Override
    public CompletionStage<View> view(boolean withCollections, @Nullable Duration timeout) {
      return CompletableFuture.completedStage(
          new View(
              new StaticNodeInfo(
                  new UUID(1, 2),
                  NOW,
                  "1.19.0",
                  "sampo 0.1.0",
                  true,
                  NodeConfig.DEFAULTS
                      .with(StorageKeys.MAX_COLLECTIONS, Optional.of(100L))
                      .with(StorageKeys.SEARCH_THREADS, 2)
                      .with(ClusterKeys.ENABLED, true)
                      .with(ClusterKeys.RESHARDING_ENABLED, false)),
              1,
              withCollections ? List.of(things()) : List.of(),
              cluster.status(),
              Map.of(),
              rest.responses("things"::equals),
              grpc.responses("things"::equals),
              new ProcessTelemetry.Memory(5, 4, 3, 2, 1),
              new HostTelemetry(
                  "debian",
                  "12",
                  HostTelemetry.ContainerRuntime.NONE,
                  2,
                  OptionalLong.of(9),
                  OptionalLong.empty(),
                  "avx",
                  true),
              new QuotaStatus(
                  new QuotaConfig(true, 80, null, null), ResourceUsage.UNKNOWN, true, null),
              OptionalLong.of(4096)));
    }

    @Override
    public ProcessTelemetry readProcess() {
      return PROCESS;
    }

    @Override
    public CompletionStage<String> own(View view, TelemetryAnonymizationMode anonymity) {
      return CompletableFuture.completedStage("sampo_own 1\n");
    }
  }

  /** Returns a recorder with sample responses, including a 500 ms upsert and a rejected one. */
  public static ResponseMetricsRecorder recorder() {
    var recorder = new ResponseMetricsRecorder(InstantSource.fixed(NOW));
    var upsert = "PUT /collections/{collection_name}/points";
    recorder.record(upsert, 200, 500_000_000, true, "things");
    recorder.record(upsert, 400, 1_000_000, false, "things");
    recorder.record("GET /collections", 200, 1_000_000, true, null);
    recorder.record("/qdrant.Points/Upsert", 0, 2_000_000, true, "things");
    return recorder;
  }

  private static FakeCluster cluster() {
    var cluster = new FakeCluster();
    var peers =
        new TreeMap<PeerId, ClusterStatus.Peer>((a, b) -> Long.compare(a.value(), b.value()));
    peers.put(SELF, new ClusterStatus.Peer("http://one:6335/", "1.19.0", true));
    peers.put(OTHER, new ClusterStatus.Peer("http://two:6335/", "1.19.0", true));
    peers.put(THIRD, new ClusterStatus.Peer("http://three:6335/", "1.18.0", true));
    cluster.status =
        Optional.of(
            new ClusterStatus(
                SELF,
                peers,
                new ClusterStatus.RaftInfo(
                    3, 44, 1, Optional.of(OTHER), Optional.of(ClusterStatus.Role.Follower), true),
                new ClusterStatus.ConsensusThread.Working(NOW),
                Map.of()));
    return cluster;
  }

  private static CollectionTelemetry things() {
    return new CollectionTelemetry(
        "things",
        config(),
        Optional.of(Duration.ofMillis(34)),
        List.of(
            new Shard(
                0,
                null,
                Optional.of(local()),
                List.of(remote()),
                new TreeMap<>(
                    Map.of(
                        11L,
                        ReplicaState.ACTIVE,
                        22L,
                        ReplicaState.ACTIVE,
                        33L,
                        ReplicaState.PARTIAL))),
            new Shard(
                1,
                null,
                Optional.empty(),
                List.of(remote()),
                new TreeMap<>(Map.of(22L, ReplicaState.DEAD)))),
        List.of(new TransferInfo(5, 0, null, 11, 33, true, TransferMethod.STREAM_RECORDS)),
        SnapshotCounts.NONE,
        null);
  }

  private static CollectionConfig config() {
    return new CollectionConfig(
        new CollectionParams(
            new VectorsConfig(
                false,
                new TreeMap<>(
                    Map.of(
                        "body", VectorParams.of(4, Distance.DOT),
                        "title", VectorParams.of(2, Distance.DOT)))),
            Map.of(),
            2,
            null,
            2,
            1,
            null,
            null,
            true,
            null,
            null,
            null,
            null),
        HnswConfig.UNSET,
        OptimizersConfig.UNSET,
        WalConfig.UNSET,
        null,
        null,
        null,
        null);
  }

  private static Local local() {
    return new Local(
        new ShardInfo(
            CollectionInfo.Status.GREEN, null, 42, 0, 1, Map.of(), 5, 0, 0, IndexCheck.NONE),
        new ShardStats(
            1,
            new Optimizations(2, 900, Duration.ofMillis(3), NOW),
            List.of(
                new SegmentStats(
                    1,
                    false,
                    42,
                    3,
                    5,
                    2,
                    Map.of(
                        "body",
                        new VectorStats(4, Distance.DOT, 40, 3, 640)
                            .in(new GraphStats(38, 16, 100)),
                        "title",
                        new VectorStats(2, Distance.DOT, 7, 0, 56).leftOut()),
                    1234,
                    5678,
                    Map.of(
                        JsonPath.parse("color").orElseThrow(),
                        new FieldIndexStats(FieldSchema.of(FieldSchema.FieldType.KEYWORD), 30)))),
            new Usage(
                Map.of(
                    Counter.VECTOR_IO_READ,
                    1L,
                    Counter.VECTOR_IO_WRITE,
                    2L,
                    Counter.PAYLOAD_IO_READ,
                    3L,
                    Counter.PAYLOAD_IO_WRITE,
                    4L,
                    Counter.PAYLOAD_INDEX_IO_READ,
                    5L,
                    Counter.PAYLOAD_INDEX_IO_WRITE,
                    6L,
                    Counter.CPU,
                    7L))),
        9,
        77,
        new VersionVectorSummary(7, new UUID(0, 1)));
  }

  private static Remote remote() {
    var updates = new DurationRecorder(InstantSource.fixed(NOW));
    updates.record(3_000_000, true);
    updates.record(1_000_000, false);
    return new Remote(
        OTHER, new DurationRecorder(InstantSource.fixed(NOW)).durations(), updates.durations());
  }
}
