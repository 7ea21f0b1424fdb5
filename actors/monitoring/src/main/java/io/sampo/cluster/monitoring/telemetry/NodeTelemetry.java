package io.sampo.cluster.monitoring.telemetry;

import io.sampo.cluster.api.cluster.ClusterApi;
import io.sampo.cluster.api.monitoring.CollectionTelemetry;
import io.sampo.cluster.api.monitoring.HostTelemetry;
import io.sampo.cluster.api.monitoring.ProcessTelemetry;
import io.sampo.cluster.api.monitoring.StaticNodeInfo;
import io.sampo.cluster.api.monitoring.TelemetryAnonymizationMode;
import io.sampo.cluster.api.monitoring.TelemetryApi;
import io.sampo.cluster.api.requests.ResponseMetricsRecorder;
import io.sampo.cluster.api.settings.ClusterKeys;
import io.sampo.cluster.api.upkeep.QuotaStatus;
import io.sampo.runtime.Futures;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Assembles the data for the node's telemetry and metrics endpoints. Thread-safe.
 *
 * @param rest REST response statistics
 * @param grpc gRPC response statistics, by gRPC status code
 * @param auditBytes the audit log's size; empty if auditing is off
 * @param own Sampo-specific metrics in Prometheus text format
 */
public record NodeTelemetry(
    StaticNodeInfo facts,
    CollectionTelemetryCollector local,
    ClusterApi cluster,
    ResponseMetricsRecorder rest,
    ResponseMetricsRecorder grpc,
    Supplier<ProcessTelemetry.Memory> memory,
    Supplier<ProcessTelemetry> process,
    Supplier<HostTelemetry> host,
    Supplier<QuotaStatus> quotas,
    Supplier<OptionalLong> auditBytes,
    BiFunction<List<CollectionTelemetry>, TelemetryAnonymizationMode, CompletionStage<String>> own)
    implements TelemetryApi {
  private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(60);

  @Override
  public ProcessTelemetry readProcess() {
    return process.get();
  }

  @Override
  public CompletionStage<String> own(View view, TelemetryAnonymizationMode anonymity) {
    return own.apply(view.collections(), anonymity);
  }

  @Override
  public CompletionStage<View> view(boolean withCollections, @Nullable Duration timeout) {
    var limit = timeout == null ? DEFAULT_TIMEOUT : timeout;
    CompletionStage<List<CollectionTelemetry>> collections =
        withCollections ? local.collections() : CompletableFuture.completedFuture(List.of());
    var view = collections.thenApply(this::view).toCompletableFuture();
    return Futures.explainTimeout(
        view.orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS),
        () -> new RejectedException(new Rejection.Timeout("Telemetry", limit)));
  }

  private View view(List<CollectionTelemetry> collections) {
    return new View(
        facts,
        local.collectionCount(),
        collections,
        cluster.status(),
        facts.config().get(ClusterKeys.ENABLED) ? metadata() : Map.of(),
        rest.responses(local::exists),
        grpc.responses(local::exists),
        memory.get(),
        host.get(),
        quotas.get(),
        auditBytes.get());
  }

  private Map<String, String> metadata() {
    var all = new HashMap<String, String>();
    for (var key : cluster.metadataKeys()) {
      cluster.metadata(key).ifPresent(json -> all.put(key, json));
    }
    return all;
  }
}
