package io.sampo.cluster.api.cluster;

import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Lets an operator continue a shard from a stale replica. Thread-safe. Stages fail with a {@code
 * RejectedException}.
 */
public interface ReplicaPromotionApi {
  /** The replicas of a shard, by peer id. */
  record Replicas(List<Replica> replicas) {}

  /**
   * A replica and, if it is open, what it holds.
   *
   * @param inSync true if it has every acknowledged write, or had until it was lost
   * @param status {@link #OPEN}, {@link #SET_ASIDE}, {@link #DOWN} or {@link #UNKNOWN}
   * @param error why it is set aside
   * @param lastWrite {@code null} if it has none
   * @param operationsBehind the number of operations that it lacks and another open replica has
   */
  record Replica(
      long peerId,
      String state,
      boolean inSync,
      String status,
      @Nullable String error,
      @Nullable Long pointsCount,
      @Nullable Instant lastWrite,
      @Nullable Long operationsBehind) {
    public static final String OPEN = "open";
    public static final String SET_ASIDE = "set_aside";
    public static final String DOWN = "down";

    /** Its peer sends heartbeats, but has not reported it in time. */
    public static final String UNKNOWN = "unknown";

    /** Returns true if its peer is down or has set it aside. A slow replica is not lost. */
    public boolean isLost() {
      return status.equals(DOWN) || status.equals(SET_ASIDE);
    }

    public boolean isOpen() {
      return status.equals(OPEN);
    }

    public PeerId peer() {
      return new PeerId(peerId);
    }
  }

  /** Returns the replicas of a shard, with what each holds. */
  CompletionStage<Replicas> replicas(String collection, ShardId shard);

  /**
   * Makes a stale replica the only Active one, in a new incarnation of the shard. The writes that
   * it lacks are lost for good. Rejected while an in-sync replica is alive and healthy.
   */
  CompletionStage<Boolean> promote(
      String collection, ShardId shard, PeerId peer, @Nullable Duration timeout);
}
