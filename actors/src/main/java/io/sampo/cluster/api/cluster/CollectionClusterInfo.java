package io.sampo.cluster.api.cluster;

import io.sampo.cluster.control.catalog.ReshardingEntry;
import io.sampo.cluster.control.catalog.TransferEntry;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardKey;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The response of {@code GET /collections/{c}/cluster}. Shard keys are {@code null} with automatic
 * sharding.
 *
 * @param progress the progress by transfer number, where known
 * @param change the resharding that is running or being rolled back, or {@code null}
 */
public record CollectionClusterInfo(
    PeerId self,
    int shardCount,
    List<LocalShard> local,
    List<RemoteShard> remote,
    List<TransferEntry> transfers,
    Map<Long, TransferProgress> progress,
    @Nullable ReshardingEntry change) {
  public CollectionClusterInfo(
      PeerId self,
      int shardCount,
      List<LocalShard> local,
      List<RemoteShard> remote,
      List<TransferEntry> transfers,
      Map<Long, TransferProgress> progress) {
    this(self, shardCount, local, remote, transfers, progress, null);
  }

  /** Returns the running resharding, or {@code null}. */
  public @Nullable ReshardingEntry resharding() {
    return change == null || change.rollsBack() ? null : change;
  }

  /** Returns the aborted resharding whose copies are still being deleted, or {@code null}. */
  public @Nullable ReshardingEntry rollback() {
    return change != null && change.rollsBack() ? change : null;
  }

  public CollectionClusterInfo with(Map<Long, TransferProgress> told) {
    return new CollectionClusterInfo(self, shardCount, local, remote, transfers, told, change);
  }

  public record LocalShard(int shard, @Nullable ShardKey key, long points, ReplicaState state) {}

  /** A replica on another peer. */
  public record RemoteShard(int shard, @Nullable ShardKey key, PeerId peer, ReplicaState state) {}
}
