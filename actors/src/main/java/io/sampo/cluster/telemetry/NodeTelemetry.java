package io.sampo.cluster.telemetry;

import io.sampo.cluster.membership.ClusterApi;
import io.sampo.cluster.membership.ClusterStatus;
import io.sampo.cluster.upkeep.Quotas;
import io.sampo.storage.model.Refusal;
import io.sampo.storage.model.RefusedException;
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

/** All that a node tells of itself. Any thread. */
public final class NodeTelemetry {
  private static final Duration LONGEST = Duration.ofSeconds(60);

  private final Dependencies dependencies;

  /**
   * Where it comes from.
   *
   * @param rest what the REST interface has answered
   * @param grpc what the gRPC interface has answered; the status is that of gRPC
   * @param auditBytes size of the audit log; empty where none is kept
   * @param own Prometheus' text of the metrics that only Sampo has
   */
  public record Dependencies(
      NodeFacts facts,
      TelemetrySource local,
      ClusterApi cluster,
      ResponseRecorder rest,
      ResponseRecorder grpc,
      Supplier<ProcessTelemetry> process,
      Supplier<HostTelemetry> host,
      Supplier<Quotas.Status> quotas,
      Supplier<OptionalLong> auditBytes,
      BiFunction<List<CollectionTelemetry>, Anonymity, String> own) {}

  /**
   * What is told.
   *
   * @param collections all of them; nothing where only their number was wanted
   * @param cluster as this peer sees it; empty without one
   * @param metadata free-form, of the cluster
   */
  public record View(
      NodeFacts facts,
      int collectionCount,
      List<CollectionTelemetry> collections,
      Optional<ClusterStatus> cluster,
      Map<String, String> metadata,
      Responses rest,
      Responses grpc,
      ProcessTelemetry process,
      HostTelemetry host,
      Quotas.Status quotas,
      OptionalLong auditBytes) {

    /** Lists and counts only the collections with these names. */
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

  /** What the REST interface answers is told to it. */
  public ResponseRecorder rest() {
    return dependencies.rest();
  }

  /** What the gRPC interface answers is told to it. */
  public ResponseRecorder grpc() {
    return dependencies.grpc();
  }

  /** Prometheus' text of the metrics that only Sampo has, as they are now. */
  public String own(View view, Anonymity anonymity) {
    return dependencies.own().apply(view.collections(), anonymity);
  }

  /**
   * All of it.
   *
   * @param withCollections whether they are read; else there is only their number
   * @param timeout {@code null} = a minute; refused with {@code Timeout} after it
   */
  public CompletionStage<View> view(boolean withCollections, @Nullable Duration timeout) {
    var limit = timeout == null ? LONGEST : timeout;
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
      throw new RefusedException(new Refusal.Timeout("Telemetry", limit));
    }
    throw failure instanceof CompletionException known ? known : new CompletionException(failure);
  }

  private View view(List<CollectionTelemetry> collections) {
    return new View(
        dependencies.facts(),
        dependencies.local().collectionCount(),
        collections,
        dependencies.cluster().status(),
        dependencies.facts().cluster().isPresent() ? metadata() : Map.of(),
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
