package io.sampo.cluster.api.collections;

import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** A client's resharding request. */
public sealed interface ReshardingControlRequest extends ClusterOperation {
  /** Resharding gives no collection more shards than this. */
  int MAX_SHARDS = 1024;

  /**
   * Starts resharding, which adds shards or removes the last ones. At least one of {@code up} and
   * {@code shardNumber} is set.
   *
   * @param up true to add shards, false to remove them
   * @param shardNumber the number of shards to end with; {@code null} for one more or one fewer
   * @param uuid the operation's id; generated if {@code null}
   * @param peer a peer that gets a replica of each new shard; {@code null} selects the least loaded
   * @param key the shard key to reshard; {@code null} with automatic sharding
   */
  record Start(
      @Nullable Boolean up,
      @Nullable Integer shardNumber,
      @Nullable UUID uuid,
      @Nullable PeerId peer,
      @Nullable ShardKey key)
      implements ReshardingControlRequest {
    /** Returns the request for a given number of shards. */
    public static Start to(int shardNumber, @Nullable ShardKey key) {
      return new Start(null, shardNumber, null, null, key);
    }

    /** Returns the number of shards to end with, given the current one. */
    public int target(int current) {
      return Objects.requireNonNullElse(
          shardNumber, Boolean.TRUE.equals(up) ? current + 1 : current - 1);
    }
  }

  /** Aborts resharding and restores the previous number of shards. */
  record Abort() implements ReshardingControlRequest {}

  /**
   * Waits until resharding reaches the given step. The request does not trigger the step, because
   * resharding advances automatically.
   *
   * @param shard the shard named in the request, or {@code null}
   */
  record Await(Step step, @Nullable ShardId shard) implements ReshardingControlRequest {}

  /**
   * A request to migrate points between two shards. The server validates the request but takes no
   * action, because resharding migrates points automatically.
   */
  record MigratePoints(ShardId shard, ShardId to) implements ReshardingControlRequest {}

  /** The resharding stages that a client can wait for, in order, as in Qdrant's API. */
  enum Step {
    POINTS_MIGRATED,
    READ_RING_COMMITTED,
    WRITE_RING_COMMITTED,
    FINISHED
  }
}
