package io.sampo.cluster.api.cluster;

import io.sampo.cluster.control.catalog.IncarnationRules;
import io.sampo.cluster.data.incarnation.ReplicaContent;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Lets an operator continue a shard from a stale replica. Thread-safe. Stages fail with a {@code
 * RejectedException}.
 */
public interface ReplicaPromotionApi {
  /**
   * A replica of a shard.
   *
   * @param alive whether its peer sends heartbeats
   * @param content {@code null} if its peer did not report it
   * @param behind the number of operations that it lacks and another responding replica has
   */
  record Replica(
      PeerId peer,
      ReplicaState state,
      boolean alive,
      @Nullable ReplicaContent content,
      long behind) {
    /** Returns true if the replica has every acknowledged write, or had until it was lost. */
    public boolean isInSync() {
      return IncarnationRules.isInSync(state);
    }

    /** Returns true if its peer is down or has set it aside. A slow replica is not lost. */
    public boolean isLost() {
      return content == null ? !alive : content.damage() != null;
    }

    public boolean isOpen() {
      return content != null && content.damage() == null;
    }
  }

  /** Returns the replicas of a shard by peer id, with what each holds. */
  CompletionStage<List<Replica>> replicas(String collection, ShardId shard);

  /**
   * Makes a stale replica the only Active one, in a new incarnation of the shard. The writes that
   * it lacks are lost for good. Rejected while an in-sync replica is alive and healthy.
   */
  CompletionStage<Boolean> promote(
      String collection, ShardId shard, PeerId peer, @Nullable Duration timeout);
}
