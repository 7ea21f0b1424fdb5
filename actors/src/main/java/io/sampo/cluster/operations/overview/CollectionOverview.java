package io.sampo.cluster.operations.overview;

import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.membership.TransferProgress;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.shard.ShardStatusAndSize;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
  /** A shard; {@code key} is {@code null} with automatic sharding. */
  public record Shard(int id, @Nullable ShardKey key, List<Replica> replicas) {}

  /** A replica; {@code summary} is empty if it is not open or its peer did not respond. */
  public record Replica(PeerId peer, ReplicaState state, Optional<ShardStatusAndSize> summary) {}
}
