package io.sampo.cluster.placement.recovery;

import io.sampo.cluster.control.catalog.CatalogCodec;
import io.sampo.cluster.wire.PeerCall;
import io.sampo.cluster.wire.PeerClient;
import io.sampo.cluster.wire.PeerCodec;
import io.sampo.cluster.wire.PeerRpcService;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The shards for which requests have recently failed because too few replicas were in sync. {@link
 * RecoveryScheduler} recovers them first. The peer that rejects such a request tells every peer
 * that may host the scheduler. Thread-safe.
 */
public final class RecoveryDemand {

  static final PeerCall<ReplicaId, Boolean> WANT =
      PeerCall.of(
          PeerRpcService.RECOVERY_DEMAND,
          CatalogCodec.peerCodec(ReplicaId.class),
          PeerCodec.json(Boolean.class));

  /** How long a shard stays wanted. Further requests for it send nothing in the first half. */
  private static final Duration LIFETIME = Duration.ofSeconds(10);

  /** With more wanted shards than this, their order no longer helps. */
  private static final int MAX_SHARDS = 256;

  private final PeerClient client;
  private final Supplier<List<PeerId>> hosts;
  private final LongSupplier nanoTime;
  private final Map<ReplicaId, Long> wantedNanos = new HashMap<>();

  private RecoveryDemand(PeerClient client, Supplier<List<PeerId>> hosts, LongSupplier nanoTime) {
    this.client = client;
    this.hosts = hosts;
    this.nanoTime = nanoTime;
  }

  /** Starts receiving the demand of other peers; {@code hosts} may host a scheduler. */
  public static RecoveryDemand start(
      PeerClient client, Supplier<List<PeerId>> hosts, LongSupplier nanoTime) {
    var demand = new RecoveryDemand(client, hosts, nanoTime);
    client.serve(WANT, shard -> CompletableFuture.completedStage(demand.record(shard)));
    return demand;
  }

  /** Reports that a request has failed for lack of the shard's replicas. Does not block. */
  public void report(ReplicaId shard) {
    if (record(shard)) {
      var _ = client.askAll(hosts.get(), WANT, shard, LIFETIME);
    }
  }

  /** Returns true if the demand is new enough to be passed on. */
  private synchronized boolean record(ReplicaId shard) {
    long now = nanoTime.getAsLong();
    var last = wantedNanos.get(shard);
    if (last != null && now - last < LIFETIME.toNanos() / 2) {
      return false;
    }
    evictExpired(now);
    if (last == null && wantedNanos.size() >= MAX_SHARDS) {
      return false;
    }
    wantedNanos.put(shard, now);
    return true;
  }

  /** Returns the wanted shards of a collection. */
  public synchronized List<ShardId> of(UUID collection) {
    evictExpired(nanoTime.getAsLong());
    return wantedNanos.keySet().stream()
        .filter(shard -> shard.collection().equals(collection))
        .map(ReplicaId::shard)
        .toList();
  }

  private void evictExpired(long nowNanos) {
    wantedNanos.values().removeIf(nanos -> nowNanos - nanos >= LIFETIME.toNanos());
  }
}
