package io.sampo.cluster.resharding;

import io.sampo.cluster.catalog.CatalogCommand;
import io.sampo.cluster.catalog.CollectionEntry;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.transfer.model.StepResult;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** What a resharding asks of the peers. Stages fail where it could not be done. */
public interface ReshardingPort {
  /** Has all agree on it. */
  CompletionStage<Void> agree(CatalogCommand command);

  /** Completes when all living peers know the metadata up to that index. */
  CompletionStage<Void> allKnow(long index);

  /** Completes when that peer knows them, and its replica is open. */
  CompletionStage<Void> knows(PeerId peer, ReplicaId replica, long index);

  /** Has a new shard get the payload indexes of its collection. */
  CompletionStage<Void> index(CollectionEntry entry, ShardId shard);

  /** Has that peer's replica get from another one what it lacks. */
  CompletionStage<Void> pull(PeerId peer, ReplicaId replica, PeerId from);

  /** Makes the replica on {@code peer} send points to their new shards for a few seconds. */
  CompletionStage<StepResult> migratePoints(PeerId peer, ReplicaId source, long resharding);

  /**
   * Completes when that replica has indexed the points that it has now, or cannot be waited for.
   */
  CompletionStage<Void> awaitGraphs(PeerId peer, ReplicaId replica);

  /** Has that peer's replica, and so its shard, forget all points that belong to other shards. */
  CompletionStage<Void> clean(PeerId peer, ReplicaId shard);

  /** The same work, which fails if it is not done in that time. */
  CompletionStage<Void> within(Duration limit, CompletionStage<Void> work);

  /** Whether a peer was heard of lately. */
  boolean isAlive(PeerId peer);
}
