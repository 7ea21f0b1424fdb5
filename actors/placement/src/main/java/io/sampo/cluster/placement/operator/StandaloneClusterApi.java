package io.sampo.cluster.placement.operator;

import io.sampo.cluster.api.cluster.BalanceMode;
import io.sampo.cluster.api.cluster.BalanceReport;
import io.sampo.cluster.api.cluster.ClusterApi;
import io.sampo.cluster.api.cluster.ClusterStatus;
import io.sampo.cluster.api.cluster.ClusterTelemetry;
import io.sampo.cluster.api.cluster.CollectionClusterInfo;
import io.sampo.cluster.control.membership.CollectionClusterInfoProvider;
import io.sampo.runtime.Scheduler;
import io.sampo.storage.digest.Digest;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Implements the cluster API on a standalone node, rejecting operations that need a cluster.
 *
 * @param loaded completes when all shards are serving
 * @param appliesMetadata true while the node's single-member Raft log is healthy
 */
public record StandaloneClusterApi(
    CollectionClusterInfoProvider report,
    CompletionStage<Void> loaded,
    BooleanSupplier appliesMetadata,
    Scheduler scheduler)
    implements ClusterApi {

  @Override
  public Optional<ClusterStatus> status() {
    return Optional.empty();
  }

  @Override
  public CompletionStage<Boolean> recover() {
    return rejected();
  }

  @Override
  public CompletionStage<Boolean> removePeer(
      PeerId peer, boolean force, @Nullable Duration timeout) {
    return rejected();
  }

  @Override
  public CompletionStage<Boolean> drainPeer(PeerId peer, @Nullable Duration timeout) {
    return rejected();
  }

  @Override
  public CompletionStage<Boolean> cancelDrain(PeerId peer) {
    return rejected();
  }

  @Override
  public CompletionStage<BalanceReport> plan() {
    return rejected();
  }

  @Override
  public CompletionStage<Boolean> balance(@Nullable BalanceMode auto) {
    return rejected();
  }

  @Override
  public List<String> metadataKeys() {
    throw new RejectedException(new Rejection.Standalone());
  }

  @Override
  public Optional<String> metadata(String key) {
    throw new RejectedException(new Rejection.Standalone());
  }

  @Override
  public CompletionStage<Boolean> putMetadata(
      String key, @Nullable String json, boolean wait, @Nullable Duration timeout) {
    return rejected();
  }

  @Override
  public CompletionStage<ClusterTelemetry> telemetry(int detailsLevel, @Nullable Duration timeout) {
    return RejectedException.failed(new Rejection.Internal("Could not get telemetry from cluster"));
  }

  @Override
  public CompletionStage<Map<Integer, Digest>> digests(String collection) {
    return report.digests(collection);
  }

  @Override
  public CompletionStage<CollectionClusterInfo> collection(String collection) {
    return report.of(collection);
  }

  @Override
  public CompletionStage<Boolean> ready(Duration longest) {
    var ready = loaded.thenApply(_ -> appliesMetadata.getAsBoolean());
    return scheduler.within(longest, ready.toCompletableFuture()).exceptionally(_ -> false);
  }

  private static <T> CompletionStage<T> rejected() {
    return RejectedException.failed(new Rejection.Standalone());
  }
}
