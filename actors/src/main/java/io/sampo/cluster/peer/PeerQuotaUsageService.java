package io.sampo.cluster.peer;

import io.sampo.cluster.api.upkeep.PeerUsage;
import io.sampo.cluster.control.metadata.ClusterStateHolder;
import io.sampo.cluster.data.upkeep.NodeQuotaEnforcer;
import io.sampo.cluster.wire.PeerNetwork;
import io.sampo.cluster.wire.PeerRpcService;
import io.sampo.runtime.JsonMappers;
import io.sampo.runtime.SystemScheduler;
import io.sampo.shard.model.ReplicaSet;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.storage.model.PeerId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;

/** Exchanges quota usage between peers. */
record PeerQuotaUsageService(
    PeerNetwork network, ClusterStateHolder metadata, ClusterMembershipView peers) {

  /** Timeout of a quota usage request to a peer; short, because writes wait for the responses. */
  private static final Duration LIMIT = Duration.ofMillis(500);

  /**
   * Starts answering other peers' requests for this peer's quota usage. Each response is delayed
   * until the local catalog has caught up with the requester's.
   */
  void serve(NodeQuotaEnforcer own, Executor executor) {
    network.onRequest(
        PeerRpcService.QUOTA,
        body ->
            metadata
                .catalog()
                .await(ByteBuffer.wrap(body).getLong(), LIMIT)
                .thenApplyAsync(
                    _ ->
                        JsonMappers.peers()
                            .valueToTree(own.peerUsage())
                            .toString()
                            .getBytes(StandardCharsets.UTF_8),
                    executor));
  }

  /** Requests the quota usage of all live peers, omitting those that do not respond. */
  CompletionStage<Map<PeerId, PeerUsage>> askAll() {
    var responses = new ConcurrentSkipListMap<PeerId, PeerUsage>(ReplicaSet.BY_ID);
    var request =
        ByteBuffer.allocate(Long.BYTES).putLong(metadata.catalog().state().index()).array();
    var asked = new ArrayList<CompletableFuture<?>>();
    for (var peer : peers.alive()) {
      metadata
          .state()
          .peers()
          .of(peer)
          .map(known -> network.at(known.uri()))
          .map(at -> network.ask(at, PeerRpcService.QUOTA, request, LIMIT).toCompletableFuture())
          .ifPresent(
              response -> asked.add(response.thenAccept(body -> responses.put(peer, read(body)))));
    }
    return CompletableFuture.allOf(asked.toArray(CompletableFuture[]::new))
        .handleAsync((_, _) -> responses, SystemScheduler.INSTANCE);
  }

  private static PeerUsage read(byte[] body) {
    try {
      return JsonMappers.peers().readValue(body, PeerUsage.class);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
