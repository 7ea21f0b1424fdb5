package io.sampo.cluster.monitoring.diagnostics;

import io.sampo.cluster.api.cluster.ClusterWideResult;
import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.wire.PeerCall;
import io.sampo.cluster.wire.PeerClient;
import io.sampo.cluster.wire.PeerRpcService;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.storage.shard.ShardComponentMemoryUsage;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/** Sums the disk and memory usage of all replicas of a collection, on all peers. Thread-safe. */
public final class MemoryReporter {
  private static final Duration PEER_TIMEOUT = Duration.ofSeconds(30);

  /**
   * The maximum number of concurrent memory reports. A report is expensive, because it checks
   * whether each page of a collection's files is in the page cache.
   */
  private static final int MAX_CONCURRENT_REPORTS = 4;

  private static final PeerCall<Request, Response> QUERY =
      PeerCall.json(PeerRpcService.MEMORY_REPORT, Request.class, Response.class);

  private final Catalog catalog;
  private final ReplicaRegistry replicas;
  private final PeerClient peers;
  private final Executor executor;
  private final ConcurrentTaskLimiter limit =
      new ConcurrentTaskLimiter("memory reports", MAX_CONCURRENT_REPORTS);

  record Request(UUID collection) {}

  record Response(List<ShardComponentMemoryUsage> components) {}

  public MemoryReporter(
      Catalog catalog, ReplicaRegistry replicas, PeerClient peers, Executor executor) {
    this.catalog = catalog;
    this.replicas = replicas;
    this.peers = peers;
    this.executor = executor;
    peers.serve(QUERY, this::local);
  }

  CompletionStage<ClusterWideResult<ShardComponentMemoryUsage>> report(String nameOrAlias) {
    var entry = catalog.state().require(nameOrAlias);
    var request = new Request(entry.uuid());
    return local(request)
        .thenCompose(local ->
            peers
                .askOthers(QUERY, request, PEER_TIMEOUT)
                .thenApply(remote -> merge(entry, local, remote)));
  }

  private static ClusterWideResult<ShardComponentMemoryUsage> merge(
      CollectionEntry entry, Response local, PeerClient.Responses<Response> remote) {
    var all = Stream.concat(Stream.of(local), remote.byPeer().values().stream());
    return new ClusterWideResult<>(
        ShardComponentMemoryUsage.sum(all.flatMap(response -> response.components().stream())),
        remote.missing().stream().filter(peer -> entry.isOn(peer.value())).toList());
  }

  private CompletionStage<Response> local(Request request) {
    return limit.run(
        () -> CompletableFuture.supplyAsync(() -> measure(request.collection()), executor));
  }

  private Response measure(UUID collection) {
    return new Response(
        ShardComponentMemoryUsage.sum(
            replicas.all().entrySet().stream()
                .filter(replica -> replica.getKey().collection().equals(collection))
                .flatMap(replica -> replica.getValue().stats().memoryUsage().stream())));
  }
}
