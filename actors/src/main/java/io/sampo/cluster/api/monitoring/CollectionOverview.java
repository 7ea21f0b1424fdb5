package io.sampo.cluster.api.monitoring;

import io.sampo.cluster.api.cluster.TransferProgress;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.monitoring.overview.TransferOrReshardingProgress;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.CollectionInfo.Status;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.shard.ShardStatusAndSize;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A collection with the statistics of its replicas.
 *
 * @param total the collection's totals, counting one serving replica per shard; its status is red
 *     if a shard has no reachable serving replica
 * @param transfers the progress by transfer number, where known
 */
public record CollectionOverview(
    CollectionEntry entry,
    List<String> aliases,
    ShardStatusAndSize total,
    List<Shard> shards,
    Map<Long, TransferProgress> transfers,
    Optional<TransferOrReshardingProgress> resharding) {
  /** Returns the totals of the shards of these keys. */
  public ShardStatusAndSize totalOf(Set<ShardKey> keys) {
    return sum(shards.stream().filter(shard -> shard.key() != null && keys.contains(shard.key())));
  }

  public static ShardStatusAndSize sum(Stream<Shard> shards) {
    return shards
        .flatMap(shard -> shard.share().stream())
        .reduce(
            new ShardStatusAndSize(Status.GREEN, 0, 0),
            (sum, next) ->
                new ShardStatusAndSize(
                    sum.status().compareTo(next.status()) < 0 ? next.status() : sum.status(),
                    sum.points() + next.points(),
                    sum.bytes() + next.bytes()));
  }

  /**
   * A shard; {@code key} is {@code null} with automatic sharding.
   *
   * @param share what it adds to the totals; empty while resharding routes no reads to it
   */
  public record Shard(
      int id, @Nullable ShardKey key, List<Replica> replicas, Optional<ShardStatusAndSize> share) {}

  /**
   * A replica.
   *
   * @param summary empty if it has not started or its peer did not respond
   * @param closed true if its files are closed because it is idle
   */
  public record Replica(
      PeerId peer, ReplicaState state, Optional<ShardStatusAndSize> summary, boolean closed) {}
}
