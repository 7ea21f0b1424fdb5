package io.sampo.cluster.data.resharding;

import io.sampo.cluster.control.catalog.ArrivalRequest;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.VersionVector;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.transfer.model.StepResult;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionStage;

/** The cluster operations that resharding needs. Errors are reported through the futures. */
public interface ReshardingClusterClient {
  /** Commits a catalog command through the coordinator. */
  CompletionStage<Void> commit(CatalogCommand command);

  /** Completes when all live peers have applied the catalog up to {@code index}. */
  CompletionStage<Void> awaitCatalogOnAll(long index);

  /** Completes when the peer has applied catalog index {@code index} and its replica is open. */
  CompletionStage<Void> awaitCatalogOn(PeerId peer, ReplicaId replica, long index);

  /**
   * Completes when the in-sync replicas of these shards have answered an {@link ArrivalRequest}.
   */
  CompletionStage<Void> awaitArrivals(UUID collection, List<ShardId> shards);

  /** Makes the peer's replica fetch its missing operations from another replica. */
  CompletionStage<Void> pull(PeerId peer, ReplicaId replica, PeerId from);

  /**
   * Makes a peer's replica send the next batch of points to their new shards. Call it repeatedly
   * until the result reports completion.
   */
  CompletionStage<StepResult> migratePoints(PeerId peer, ReplicaId source, long resharding);

  /**
   * Completes when the replica has built the vector indexes for its current points. Also completes
   * if the indexing cannot be awaited.
   */
  CompletionStage<Void> awaitGraphs(PeerId peer, ReplicaId replica);

  /** Asks {@code peer} to delete the points that the shard stores but does not own. */
  CompletionStage<Void> clean(PeerId peer, ReplicaId shard);

  /** Returns a future that completes like {@code work}, or fails once {@code limit} has passed. */
  CompletionStage<Void> within(Duration limit, CompletionStage<Void> work);

  /** Returns the version vector of a peer's replica. */
  CompletionStage<VersionVector> versions(PeerId peer, ReplicaId replica);

  /** Returns true if the peer is fit for a step of a job. */
  boolean canWork(PeerId peer);

  /** Returns true if the peer is a listener node. */
  boolean isListener(PeerId peer);
}
