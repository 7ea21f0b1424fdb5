package io.sampo.cluster.api.cluster;

import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.VersionVectorSummary;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The response of {@code GET /cluster/telemetry}.
 *
 * @param collections shards by collection name; the lists are empty below details level 3
 */
public record ClusterTelemetry(
    SortedMap<String, List<Shard>> collections, SortedMap<PeerId, Peer> peers) {
  /** The telemetry of one shard: its shard key, if any, and the replicas whose peers responded. */
  public record Shard(int id, @Nullable ShardKey key, List<Replica> replicas) {}

  /** The state and size that a peer reports for its replica. */
  public record Replica(
      PeerId peerId,
      ReplicaState state,
      String status,
      long totalOptimizedPoints,
      long vectorsSizeBytes,
      long payloadsSizeBytes,
      long numPoints,
      long numVectors,
      Map<String, Long> numVectorsByName,
      @Nullable VersionVectorSummary history) {
    public Replica {
      numVectorsByName = new TreeMap<>(numVectorsByName);
    }
  }

  /** A replica's history as Qdrant shows it. It has one generation from its first operation on. */
  public record History(long version, List<Generation> generations) {
    public record Generation(UUID id, long start) {}

    public static History of(VersionVectorSummary history) {
      var only = new Generation(history.generation(), 0);
      return new History(history.version(), history.version() > 0 ? List.of(only) : List.of());
    }
  }

  /** The telemetry of one peer. The details are absent if the peer did not respond. */
  public record Peer(String uri, Optional<Details> details) {}

  /** The version and Raft status that a peer reports. */
  public record Details(
      String version, ClusterStatus.RaftInfo raft, ClusterStatus.ConsensusThread thread) {}
}
