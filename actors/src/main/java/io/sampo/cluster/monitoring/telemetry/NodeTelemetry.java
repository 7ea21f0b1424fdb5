package io.sampo.cluster.monitoring.telemetry;

import io.sampo.cluster.api.cluster.ClusterApi;
import io.sampo.cluster.api.cluster.ClusterStatus;
import io.sampo.cluster.api.monitoring.CollectionTelemetry;
import io.sampo.cluster.api.monitoring.HostTelemetry;
import io.sampo.cluster.api.monitoring.ProcessTelemetry;
import io.sampo.cluster.api.monitoring.StaticNodeInfo;
import io.sampo.cluster.api.monitoring.TelemetryAnonymizationMode;
import io.sampo.cluster.api.requests.ResponseMetricsRecorder;
import io.sampo.cluster.api.requests.ResponseStats;
import io.sampo.cluster.api.settings.ClusterKeys;
import io.sampo.cluster.data.upkeep.NodeQuotaEnforcer;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Assembles the data for the node's telemetry and metrics endpoints. Thread-safe. */
public final class NodeTelemetry {
  private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(60);

  private final Dependencies dependencies;

  /**
   * The sources of node telemetry.
   *
   * @param rest REST response statistics
   * @param grpc gRPC response statistics, by gRPC status code
   * @param auditBytes the audit log's size; empty if auditing is off
   * @param own Sampo-specific metrics in Prometheus text format
   */
  public record Dependencies(
      StaticNodeInfo facts,
      CollectionTelemetryProvider local,
      ClusterApi cluster,
      ResponseMetricsRecorder rest,
      ResponseMetricsRecorder grpc,
      Supplier<ProcessTelemetry> process,
      Supplier<HostTelemetry> host,
      Supplier<NodeQuotaEnforcer.Status> quotas,
      Supplier<OptionalLong> auditBytes,
      BiFunction<List<CollectionTelemetry>, TelemetryAnonymizationMode, CompletionStage<String>>
          own) {}

  /**
   * A snapshot of all node telemetry.
   *
   * @param collections all collections; empty if only their number was requested
   * @param cluster this peer's view of the cluster; empty on a single node
   * @param metadata the free-form cluster metadata
   */
  public record View(
      StaticNodeInfo facts,
      int collectionCount,
      List<CollectionTelemetry> collections,
      Optional<ClusterStatus> cluster,
      Map<String, String> metadata,
      ResponseStats rest,
      ResponseStats grpc,
      ProcessTelemetry process,
      HostTelemetry host,
      NodeQuotaEnforcer.Status quotas,
      OptionalLong auditBytes) {

    /**
     * Returns a copy that includes only the collections for which {@code isVisible} returns true.
     * The collection count is adjusted to match.
     */
    public View restrictedTo(Predicate<String> isVisible) {
      var visible = collections.stream().filter(one -> isVisible.test(one.name())).toList();
      return new View(
          facts,
          visible.size(),
          visible,
          cluster,
          metadata,
          rest,
          grpc,
          process,
          host,
          quotas,
          auditBytes);
    }
  }

  public NodeTelemetry(Dependencies dependencies) {
    this.dependencies = dependencies;
  }

  public ResponseMetricsRecorder rest() {
    return dependencies.rest();
  }

  public ResponseMetricsRecorder grpc() {
    return dependencies.grpc();
  }

  /** Returns the current Sampo-specific metrics in Prometheus text format. */
  public CompletionStage<String> own(View view, TelemetryAnonymizationMode anonymity) {
    return dependencies.own().apply(view.collections(), anonymity);
  }

  /**
   * Collects the node's telemetry.
   *
   * @param withCollections true to include collection details rather than only their number
   * @param timeout fails with {@code Timeout} after this; {@code null} means one minute
   */
  public CompletionStage<View> view(boolean withCollections, @Nullable Duration timeout) {
    var limit = timeout == null ? DEFAULT_TIMEOUT : timeout;
    CompletionStage<List<CollectionTelemetry>> collections =
        withCollections
            ? dependencies.local().collections()
            : CompletableFuture.completedFuture(List.of());
    return collections
        .thenApply(this::view)
        .toCompletableFuture()
        .orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS)
        .exceptionally(failure -> fail(failure, limit));
  }

  private static View fail(Throwable failure, Duration limit) {
    if (failure instanceof TimeoutException) {
      throw new RejectedException(new Rejection.Timeout("Telemetry", limit));
    }
    throw failure instanceof CompletionException known ? known : new CompletionException(failure);
  }

  private View view(List<CollectionTelemetry> collections) {
    return new View(
        dependencies.facts(),
        dependencies.local().collectionCount(),
        collections,
        dependencies.cluster().status(),
        dependencies.facts().config().get(ClusterKeys.ENABLED) ? metadata() : Map.of(),
        dependencies.rest().responses(dependencies.local()::exists),
        dependencies.grpc().responses(dependencies.local()::exists),
        dependencies.process().get(),
        dependencies.host().get(),
        dependencies.quotas().get(),
        dependencies.auditBytes().get());
  }

  private Map<String, String> metadata() {
    var all = new HashMap<String, String>();
    for (var key : dependencies.cluster().metadataKeys()) {
      dependencies.cluster().metadata(key).ifPresent(json -> all.put(key, json));
    }
    return all;
  }
}
