package io.sampo.http;

import io.sampo.cluster.api.cluster.BalanceMode;
import io.sampo.cluster.api.cluster.BalanceReport;
import io.sampo.cluster.api.cluster.ClusterApi;
import io.sampo.cluster.api.cluster.ClusterStatus;
import io.sampo.cluster.api.cluster.ClusterTelemetry;
import io.sampo.cluster.api.cluster.CollectionClusterInfo;
import io.sampo.storage.digest.Digest;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** A fake cluster API that returns preset responses and records its calls. */
public final class FakeCluster implements ClusterApi {
  public final SortedMap<String, String> metadata = new TreeMap<>();
  public Optional<ClusterStatus> status = Optional.empty();
  public @Nullable ClusterTelemetry telemetry;
  public @Nullable CollectionClusterInfo collection;
  public @Nullable BalanceReport plan;
  public boolean ready;
  public String asked = "";

  @Override
  public Optional<ClusterStatus> status() {
    return status;
  }

  @Override
  public CompletionStage<Boolean> recover() {
    asked = "recover";
    return CompletableFuture.completedFuture(true);
  }

  @Override
  public CompletionStage<Boolean> removePeer(
      PeerId peer, boolean force, @Nullable Duration timeout) {
    asked = "remove " + peer + " " + force + " " + timeout;
    return CompletableFuture.completedFuture(true);
  }

  @Override
  public CompletionStage<Boolean> drainPeer(PeerId peer, @Nullable Duration timeout) {
    asked = "drain " + peer + " " + timeout;
    return CompletableFuture.completedFuture(false);
  }

  @Override
  public CompletionStage<Boolean> cancelDrain(PeerId peer) {
    asked = "keep " + peer;
    return CompletableFuture.completedFuture(true);
  }

  @Override
  public CompletionStage<BalanceReport> plan() {
    asked = "plan";
    return CompletableFuture.completedFuture(plan);
  }

  @Override
  public CompletionStage<Boolean> balance(@Nullable BalanceMode auto) {
    asked = "balance " + auto;
    return CompletableFuture.completedFuture(true);
  }

  @Override
  public List<String> metadataKeys() {
    return List.copyOf(metadata.keySet());
  }

  @Override
  public Optional<String> metadata(String key) {
    return Optional.ofNullable(metadata.get(key));
  }

  @Override
  public CompletionStage<Boolean> putMetadata(
      String key, @Nullable String json, boolean wait, @Nullable Duration timeout) {
    asked = "put " + wait + " " + timeout;
    if (json == null) {
      metadata.remove(key);
    } else {
      metadata.put(key, json);
    }
    return CompletableFuture.completedFuture(true);
  }

  @Override
  public CompletionStage<ClusterTelemetry> telemetry(int detailsLevel, @Nullable Duration timeout) {
    asked = "telemetry " + detailsLevel + " " + timeout;
    return CompletableFuture.completedFuture(telemetry);
  }

  @Override
  public CompletionStage<Map<Integer, Digest>> digests(String name) {
    asked = "digests " + name;
    return CompletableFuture.completedFuture(Map.of(3, new Digest(7, new long[Digest.BUCKETS])));
  }

  @Override
  public CompletionStage<CollectionClusterInfo> collection(String name) {
    asked = "collection " + name;
    return CompletableFuture.completedFuture(collection);
  }

  @Override
  public CompletionStage<Boolean> ready(Duration longest) {
    asked = "ready " + longest;
    return CompletableFuture.completedFuture(ready);
  }
}
