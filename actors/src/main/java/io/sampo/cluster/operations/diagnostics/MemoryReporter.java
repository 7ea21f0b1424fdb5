package io.sampo.cluster.operations.diagnostics;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.wire.PeerRpcService;
import io.sampo.shard.actor.ReplicaRegistry;
import io.sampo.storage.engine.ShardMemoryReader;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.shard.ComponentMemory;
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

  /** Limit on concurrent memory reports. Each probes every page of a collection's files. */
  private static final int MAX_CONCURRENT_REPORTS = 4;

  private static final PeerQueries.Type<Request, Response> QUERY =
      new PeerQueries.Type<>(PeerRpcService.MEMORY_REPORT, Request.class, Response.class);

  private final Catalog catalog;
  private final ReplicaRegistry replicas;
  private final PeerQueries peers;
  private final Executor executor;
  private final ConcurrencyLimit limit =
      new ConcurrencyLimit("memory reports", MAX_CONCURRENT_REPORTS);

  record Request(UUID collection) {}

  record Response(List<ComponentMemory> components) {}

  public MemoryReporter(
      Catalog catalog, ReplicaRegistry replicas, PeerQueries peers, Executor executor) {
    this.catalog = catalog;
    this.replicas = replicas;
    this.peers = peers;
    this.executor = executor;
    peers.serve(QUERY, this::local);
  }

  CompletionStage<ClusterResult<ComponentMemory>> report(String nameOrAlias) {
    var entry =
        catalog
            .state()
            .resolve(nameOrAlias)
            .orElseThrow(() -> new RejectedException(Rejection.NotFound.collection(nameOrAlias)));
    var request = new Request(entry.uuid());
    return local(request)
        .thenCompose(
            local ->
                peers
                    .askOthers(QUERY, request, PEER_TIMEOUT)
                    .thenApply(remote -> merge(entry, local, remote)));
  }

  private static ClusterResult<ComponentMemory> merge(
      CollectionEntry entry, Response local, PeerQueries.Responses<Response> remote) {
    var all = Stream.concat(Stream.of(local), remote.byPeer().values().stream());
    return new ClusterResult<>(
        ComponentMemory.sum(all.flatMap(response -> response.components().stream())),
        remote.missing().stream().filter(peer -> entry.isOn(peer.value())).toList());
  }

  private CompletionStage<Response> local(Request request) {
    return limit.run(
        () -> CompletableFuture.supplyAsync(() -> measure(request.collection()), executor));
  }

  private Response measure(UUID collection) {
    return new Response(
        ComponentMemory.sum(
            replicas.all().entrySet().stream()
                .filter(replica -> replica.getKey().collection().equals(collection))
                .flatMap(replica -> ShardMemoryReader.read(replica.getValue().data()).stream())));
  }
}
