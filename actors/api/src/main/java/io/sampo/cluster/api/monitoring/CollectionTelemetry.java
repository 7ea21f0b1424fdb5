package io.sampo.cluster.api.monitoring;

import io.sampo.cluster.api.backup.SnapshotCounts;
import io.sampo.cluster.api.cluster.ReshardingInfo;
import io.sampo.cluster.api.cluster.TransferInfo;
import io.sampo.cluster.api.requests.LatencyStats;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.VersionVectorSummary;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.shard.ShardInfo;
import io.sampo.storage.shard.ShardStats;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The telemetry of one collection on this peer.
 *
 * @param opening how long this peer took to open the collection; empty until it has
 * @param transfers the running transfers, ordered by shard
 * @param snapshots this peer's counts of running and finished snapshot operations
 * @param resharding the running resharding, or {@code null}
 */
public record CollectionTelemetry(
    String name,
    CollectionConfig config,
    Optional<Duration> opening,
    List<Shard> shards,
    List<TransferInfo> transfers,
    SnapshotCounts snapshots,
    @Nullable Resharding resharding) {

  public CollectionTelemetry {
    shards = List.copyOf(shards);
    transfers = List.copyOf(transfers);
  }

  /**
   * The telemetry of one shard.
   *
   * @param key the shard key, or {@code null} with automatic sharding
   * @param local the local replica, if it exists and is open
   * @param remote the replicas on other peers
   * @param states the state of every replica, by peer id
   */
  public record Shard(
      int id,
      @Nullable ShardKey key,
      Optional<Local> local,
      List<Remote> remote,
      SortedMap<Long, ReplicaState> states) {
    public Shard {
      remote = List.copyOf(remote);
      states = Collections.unmodifiableSortedMap(new TreeMap<>(states));
    }

    public long active() {
      return states.values().stream().filter(ReplicaState::isActive).count();
    }

    /** Counts the replicas that are neither active nor listeners. */
    public long dead() {
      return states.values().stream()
          .filter(state -> !state.isActive() && state != ReplicaState.LISTENER)
          .count();
    }
  }

  /**
   * The telemetry of a local replica.
   *
   * @param pendingUpdates updates that are not visible yet
   * @param lastOperation the sequence number of the last logged operation
   */
  public record Local(
      ShardInfo info,
      ShardStats stats,
      int pendingUpdates,
      long lastOperation,
      VersionVectorSummary history) {}

  /**
   * A resharding that is running or being rolled back.
   *
   * @param stage one of the three stages that Qdrant's clients accept
   */
  public record Resharding(ReshardingInfo operation, String stage, boolean rollsBack) {}

  /** A remote replica, with statistics of this peer's calls to it since startup. */
  public record Remote(PeerId peer, LatencyStats searches, LatencyStats updates) {}

  /** Returns the telemetry of all local replicas. */
  public List<Local> local() {
    return shards.stream().flatMap(shard -> shard.local().stream()).toList();
  }
}
