package io.sampo.cluster.membership;

import io.sampo.cluster.balance.Auto;
import io.sampo.cluster.balance.BalanceReport;
import io.sampo.storage.digest.Digest;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Refusal;
import io.sampo.storage.model.RefusedException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Implements the cluster API on a standalone node, rejecting operations that need a cluster. */
public final class StandaloneCluster implements ClusterApi {
  private final CollectionReport report;
  private final CompletionStage<Void> loaded;
  private final BooleanSupplier appliesMetadata;

  /**
   * Creates the API for a standalone node.
   *
   * @param loaded completes when all shards are serving
   * @param appliesMetadata true while the node's single-member Raft log is healthy
   */
  public StandaloneCluster(
      CollectionReport report, CompletionStage<Void> loaded, BooleanSupplier appliesMetadata) {
    this.appliesMetadata = appliesMetadata;
    this.report = report;
    this.loaded = loaded;
  }

  @Override
  public Optional<ClusterStatus> status() {
    return Optional.empty();
  }

  @Override
  public CompletionStage<Boolean> recover() {
    return refused();
  }

  @Override
  public CompletionStage<Boolean> removePeer(
      PeerId peer, boolean force, @Nullable Duration timeout) {
    return refused();
  }

  @Override
  public CompletionStage<Boolean> drainPeer(PeerId peer, @Nullable Duration timeout) {
    return refused();
  }

  @Override
  public CompletionStage<Boolean> keepPeer(PeerId peer) {
    return refused();
  }

  @Override
  public CompletionStage<BalanceReport> plan() {
    return refused();
  }

  @Override
  public CompletionStage<Boolean> balance(@Nullable Auto auto) {
    return refused();
  }

  @Override
  public List<String> metadataKeys() {
    throw new RefusedException(new Refusal.Standalone());
  }

  @Override
  public Optional<String> metadata(String key) {
    throw new RefusedException(new Refusal.Standalone());
  }

  @Override
  public CompletionStage<Boolean> putMetadata(
      String key, @Nullable String json, boolean wait, @Nullable Duration timeout) {
    return refused();
  }

  @Override
  public CompletionStage<ClusterTelemetry> telemetry(int detailsLevel, @Nullable Duration timeout) {
    return CompletableFuture.failedFuture(
        new RefusedException(new Refusal.Internal("Could not get telemetry from cluster")));
  }

  @Override
  public CompletionStage<Map<Integer, Digest>> digests(String collection) {
    return report.digests(collection);
  }

  @Override
  public CompletionStage<CollectionCluster> collection(String collection) {
    return report.of(collection);
  }

  @Override
  public CompletionStage<Boolean> ready(Duration longest) {
    return loaded
        .handle((_, failure) -> failure == null && appliesMetadata.getAsBoolean())
        .toCompletableFuture()
        .completeOnTimeout(false, longest.toMillis(), TimeUnit.MILLISECONDS);
  }

  private static <T> CompletionStage<T> refused() {
    return CompletableFuture.failedFuture(new RefusedException(new Refusal.Standalone()));
  }
}
