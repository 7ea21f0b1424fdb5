package io.sampo.cluster.monitoring.overview;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sampo.cluster.data.routing.PeerReadLatencyReport;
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
   * @param closed true if its files are closed because it is idle
   */
  record Replica(
      ShardStatusAndSize summary,
      @Nullable Long stayingPoints,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean closed) {}

  Optional<Replica> replica(UUID collection, int shard) {
    return Optional.ofNullable(replicas.getOrDefault(collection, Map.of()).get(shard));
  }
}
