package io.sampo.cluster.control.catalog;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sampo.cluster.api.collections.NewShardKey;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.schema.CollectionConfig;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a copy of a collection needs to create a shard key like the original.
 *
 * @param replicas per shard; {@code null} for the collection's replication factor
 * @param unfilled true while it is Partial, and requests use its fallback key
 * @param placement the peers of its {@link ShardKeyPlacement}; empty for any, and for a standby
 */
public record ShardKeyProperties(
    ShardKey key,
    int shards,
    boolean unfilled,
    @Nullable Integer replicas,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Long> placement) {
  public ShardKeyProperties {
    placement = placement == null ? List.of() : List.copyOf(placement); // absent up to 0.5.0
  }

  /** A key's replication factor is not stored, so this counts the replicas of its shards. */
  public static ShardKeyProperties of(CollectionEntry entry, ShardKeyEntry key) {
    int replicas =
        Math.max(
            1, key.shards().stream().mapToInt(shard -> replicas(entry, shard)).min().orElse(1));
    boolean unfilled = awaitsPoints(entry, key);
    return new ShardKeyProperties(
        key.key(),
        key.shards().size(),
        unfilled,
        replicas != (unfilled ? 1 : entry.config().params().replicationFactor()) ? replicas : null,
        List.of());
  }

  public ShardKeyProperties withPlacement(List<Long> peers) {
    return new ShardKeyProperties(key, shards, unfilled, replicas, peers);
  }

  /** Returns the request that creates the key in a collection with this configuration. */
  public NewShardKey toRequest(CollectionConfig config) {
    var peers = placement.isEmpty() ? null : placement.stream().map(PeerId::new).toList();
    if (unfilled) {
      return new NewShardKey(key, shards, replicas, peers, ReplicaState.PARTIAL);
    }
    // With fewer replicas, the key would reject its own points.
    return new NewShardKey(
        key,
        shards,
        replicas == null ? null : Math.max(replicas, config.settings().minInSync()),
        peers,
        null);
  }

  /** A replica that is being moved counts once, and a Listener does not count. */
  private static int replicas(CollectionEntry entry, int shard) {
    var peers = new HashSet<>(entry.shards().getOrDefault(shard, Map.of()).keySet());
    entry
        .holders(new ShardId(shard), ReplicaState.LISTENER::equals)
        .forEach(peer -> peers.remove(peer.value()));
    entry.transfers().stream()
        .filter(move -> move.shard() == shard && move.toShard() == null && !move.sync())
        .forEach(move -> peers.remove(move.to()));
    return peers.size();
  }

  /**
   * Returns true if the key's points are still in its fallback key, until {@code replicate_points}
   * has copied them. A shard with an incarnation is Partial for another reason: it was lost, and
   * its restore has not finished.
   */
  public static boolean awaitsPoints(CollectionEntry entry, ShardKeyEntry key) {
    return key.shardIds().stream().allMatch(shard -> awaitsPoints(entry, shard));
  }

  /** Returns the same for one shard of a key. */
  public static boolean awaitsPoints(CollectionEntry entry, ShardId shard) {
    var states = entry.replicas(shard).values();
    return entry.epochsOf(shard).incarnation() == 0
        && !states.isEmpty()
        && states.stream().allMatch(ReplicaState.PARTIAL::equals);
  }
}
