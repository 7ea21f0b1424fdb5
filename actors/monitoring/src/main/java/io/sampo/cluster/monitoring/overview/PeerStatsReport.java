package io.sampo.cluster.monitoring.overview;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sampo.cluster.api.monitoring.ClusterOverview;
import io.sampo.cluster.api.monitoring.UnusedData;
import io.sampo.cluster.data.routing.read.PeerReadLatencyReport;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.shard.ShardStatusAndSize;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The statistics that one peer contributes to the cluster overview. The field names are part of the
 * wire format.
 *
 * @param replicas the open and the damaged replicas, by collection and shard
 * @param reads the latencies of this peer's reads from other peers
 * @param listenerLags how far the listeners are behind its in-sync replicas
 */
record PeerStatsReport(
    PeerResources resources,
    Map<UUID, Map<Integer, Replica>> replicas,
    List<PeerReadLatencyReport> reads,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Unused> unused,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Boolean ready,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<ListenerLag> listenerLags,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Damage> damage) {
  PeerStatsReport {
    unused = unused == null ? List.of() : unused;
    listenerLags = listenerLags == null ? List.of() : listenerLags;
    damage = damage == null ? List.of() : damage;
  }

  /** The operations of a shard that a listener lacks. */
  record ListenerLag(String collection, int shard, long peer, long operations) {}

  /** Returns how many operations a listener lacks in all shards, or null if no peer knows. */
  static @Nullable Long lagOf(PeerId listener, Collection<PeerStatsReport> reports) {
    return reports.stream()
        .flatMap(report -> report.listenerLags().stream())
        .filter(lag -> lag.peer() == listener.value())
        .collect(
            Collectors.toMap(
                lag -> List.of(lag.collection(), lag.shard()), ListenerLag::operations, Math::max))
        .values()
        .stream()
        .reduce(Long::sum)
        .orElse(null);
  }

  /** The wire form of {@link ClusterOverview.Damage}. */
  record Damage(String reason, @Nullable String collection, @Nullable Integer shard) {
    static Damage of(ClusterOverview.Damage damage) {
      return new Damage(damage.reason(), damage.collection(), damage.shardId());
    }

    ClusterOverview.Damage describe() {
      return new ClusterOverview.Damage(reason, collection, shard);
    }
  }

  /** The wire form of {@link UnusedData}. */
  record Unused(String kind, String path, @Nullable String collection, @Nullable Integer shard) {
    static Unused of(UnusedData data) {
      return new Unused(data.kind(), data.path(), data.collection(), data.shardId());
    }

    UnusedData describe() {
      return new UnusedData(kind, path, collection, shard);
    }
  }

  /**
   * The statistics of a replica.
   *
   * @param stayingPoints its points that the running resharding does not move; {@code null} if the
   *     shard is not in both hash rings, or counting failed
   * @param closed true if its files are closed because it is idle
   * @param tombstoneHold why it keeps tombstones beyond their retention, if it does
   */
  record Replica(
      ShardStatusAndSize summary,
      @Nullable Long stayingPoints,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean closed,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) long tombstones,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String tombstoneHold) {}

  Optional<Replica> replica(UUID collection, int shard) {
    return Optional.ofNullable(replicas.getOrDefault(collection, Map.of()).get(shard));
  }
}
