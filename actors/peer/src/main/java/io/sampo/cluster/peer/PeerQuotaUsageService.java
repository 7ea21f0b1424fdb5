package io.sampo.cluster.peer;

import io.sampo.cluster.api.upkeep.PeerUsage;
import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.data.upkeep.NodeQuotaEnforcer;
import io.sampo.cluster.wire.PeerCall;
import io.sampo.cluster.wire.PeerClient;
import io.sampo.cluster.wire.PeerCodec;
import io.sampo.cluster.wire.PeerRpcService;
import io.sampo.runtime.Scheduler;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.model.ReplicaSet;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.storage.model.PeerId;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** Exchanges quota usage between peers. */
record PeerQuotaUsageService(
    PeerClient client, Catalog catalog, ClusterMembershipView peers, Scheduler scheduler) {
  /** The request is the index of the caller's catalog. */
  private static final PeerCall<Long, PeerUsage> USAGE =
      PeerCall.of(
          PeerRpcService.QUOTA,
          PeerCodec.<Long>of(
              index -> ByteBuffer.allocate(Long.BYTES).putLong(index).array(),
              body -> ByteBuffer.wrap(body).getLong()),
          PeerCodec.json(PeerUsage.class));

  /** Timeout of a quota usage request to a peer; short, because writes wait for the responses. */
  private static final Duration LIMIT = Duration.ofMillis(500);

  /**
   * Starts answering requests for this peer's quota usage. Each response is delayed until the local
   * catalog has caught up with the requester's.
   */
  void serve(NodeQuotaEnforcer own, Executor executor) {
    client.serve(
        USAGE,
        index -> {
          var usage = catalog.await(index, LIMIT).thenApplyAsync(_ -> own.peerUsage(), executor);
          return scheduler.within(LIMIT, usage.toCompletableFuture());
        });
  }

  /** Requests the quota usage of all live peers, omitting those that do not respond. */
  CompletionStage<Map<PeerId, PeerUsage>> askAll() {
    return client
        .askAll(peers.allowing(PeerUse.WORK), USAGE, catalog.state().index(), LIMIT)
        .thenApplyAsync(
            responses -> {
              var sorted = new TreeMap<PeerId, PeerUsage>(ReplicaSet.BY_ID);
              sorted.putAll(responses.byPeer());
              return sorted;
            },
            scheduler);
  }
}
