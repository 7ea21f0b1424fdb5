package io.sampo.cluster.data.collection.api;

import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** A client's resharding request. */
public sealed interface ReshardingChange {
  /**
   * Starts resharding, which adds one shard or removes the last one.
   *
   * @param up true to add a shard
   * @param uuid the operation's id; generated if {@code null}
   * @param peer the peer for the new shard; {@code null} selects the least loaded
   * @param key the shard key to reshard; {@code null} with automatic sharding
   */
  record Start(boolean up, @Nullable UUID uuid, @Nullable PeerId peer, @Nullable ShardKey key)
      implements ReshardingChange {}

  /** Aborts resharding and restores the previous number of shards. */
  record Abort() implements ReshardingChange {}

  /**
   * Waits until resharding, which advances automatically, reaches a step.
   *
   * @param shard the shard named in the request, or {@code null}
   */
  record Await(Step step, @Nullable ShardId shard) implements ReshardingChange {}

  /**
   * A request to migrate points between two shards. The server validates the request but takes no
   * action, because resharding migrates points automatically.
   */
  record MigratePoints(ShardId shard, ShardId to) implements ReshardingChange {}

  /** The resharding stages that a client can wait for, in order, as in Qdrant's API. */
  enum Step {
    POINTS_MIGRATED,
    READ_RING_COMMITTED,
    WRITE_RING_COMMITTED,
    FINISHED
  }
}
