package io.sampo.cluster.api.monitoring;

import io.sampo.cluster.api.cluster.ClusterStatus;
import io.sampo.cluster.api.requests.ResponseMetricsRecorder;
import io.sampo.cluster.api.requests.ResponseStats;
import io.sampo.cluster.api.upkeep.QuotaStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The data of the node's telemetry and metrics endpoints. Thread-safe. */
public interface TelemetryApi {
  /**
   * A snapshot of all node telemetry.
   *
   * @param collections all collections; empty if only their number was requested
   * @param cluster this peer's view of the cluster; empty on a single node
   * @param metadata the free-form cluster metadata
   */
  record View(
      StaticNodeInfo facts,
      int collectionCount,
      List<CollectionTelemetry> collections,
      Optional<ClusterStatus> cluster,
      Map<String, String> metadata,
      ResponseStats rest,
      ResponseStats grpc,
      ProcessTelemetry.Memory memory,
      HostTelemetry host,
      QuotaStatus quotas,
      OptionalLong auditBytes) {}

  /** Returns the recorder of REST responses. */
  ResponseMetricsRecorder rest();

  /** Returns the recorder of gRPC responses. */
  ResponseMetricsRecorder grpc();

  /**
   * Collects the node's telemetry.
   *
   * @param withCollections true to include collection details rather than only their number
   * @param timeout fails with {@code Timeout} after this; {@code null} means one minute
   */
  CompletionStage<View> view(boolean withCollections, @Nullable Duration timeout);

  /** Reads the counts of the process. That takes time per mapping and file, so no view has them. */
  ProcessTelemetry readProcess();

  /** Returns the current Sampo-specific metrics in Prometheus text format. */
  CompletionStage<String> own(View view, TelemetryAnonymizationMode anonymity);
}
