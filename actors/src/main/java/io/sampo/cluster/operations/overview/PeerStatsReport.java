package io.sampo.cluster.operations.overview;

import io.sampo.cluster.data.collection.routing.PeerReadLatencyReport;
import io.sampo.storage.shard.ShardStatusAndSize;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The statistics that one peer contributes to the cluster overview. The field names are part of the
 * wire format.
 *
 * @param replicas the open and the damaged replicas, by collection and shard
 * @param reads the latencies of this peer's reads from other peers
 */
record PeerStatsReport(
    PeerResources resources,
    Map<UUID, Map<Integer, Replica>> replicas,
    List<PeerReadLatencyReport> reads) {
  /**
   * The statistics of a replica.
   *
   * @param stayingPoints its points that the running resharding does not move; {@code null} if the
   *     shard is not in both hash rings, or counting failed
   */
  record Replica(ShardStatusAndSize summary, @Nullable Long stayingPoints) {}

  Optional<Replica> replica(UUID collection, int shard) {
    return Optional.ofNullable(replicas.getOrDefault(collection, Map.of()).get(shard));
  }
}
