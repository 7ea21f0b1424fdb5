package io.sampo.cluster.data.remote.client;

import io.sampo.cluster.control.catalog.ArrivalRequest;
import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.coordinator.MetadataCommandClient;
import io.sampo.cluster.data.remote.codec.ReplicationRequest;
import io.sampo.cluster.data.remote.codec.ShardRequest;
import io.sampo.cluster.data.remote.codec.TransferRequest;
import io.sampo.cluster.data.resharding.ReshardingClusterClient;
import io.sampo.cluster.wire.PeerProtocolVersions;
import io.sampo.runtime.Scheduler;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.VersionVector;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.shard.replication.ReplicaClient;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.transfer.model.StepResult;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Carries out the steps of a resharding through peer requests and catalog commands. */
public record PeerReshardingClient(
    ShardTransport peers,
    Catalog catalog,
    MetadataCommandClient commands,
    ClusterMembershipView others,
    Scheduler scheduler)
    implements ReshardingClusterClient {
  /** The timeout of one peer request. Longer work is split into several requests. */
  private static final Duration STEP_TIMEOUT = Duration.ofSeconds(60);

  private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(10);

  @Override
  public CompletionStage<Void> commit(CatalogCommand command) {
    return commands.execute(command, COMMIT_TIMEOUT).thenApply(_ -> null);
  }

  @Override
  public CompletionStage<Void> awaitCatalogOnAll(long index) {
    // Wait for the local catalog first, because it may lag behind the coordinator.
    return catalog
        .await(index, COMMIT_TIMEOUT)
        .thenCompose(_ -> others.awaitCatalog(index, COMMIT_TIMEOUT));
  }

  @Override
  public CompletionStage<Void> awaitCatalogOn(PeerId peer, ReplicaId replica, long index) {
    return ask(peer, replica, new ReplicationRequest.AwaitCatalog(index));
  }

  /** A sole peer reports no arrivals, and one of the previous release knows no such request. */
  @Override
  public CompletionStage<Void> awaitArrivals(UUID collection, List<ShardId> shards) {
    if (others.known().size() == 1 || !commands.allPeersSupport(PeerProtocolVersions.RELEASE_0_7)) {
      return CompletableFuture.completedFuture(null);
    }
    var request = new ArrivalRequest(collection, shards, catalog.state().index());
    return commit(request.toCommand())
        .thenCompose(_ -> catalog.await(request::isAnsweredIn, COMMIT_TIMEOUT));
  }

  @Override
  public CompletionStage<Void> pull(PeerId peer, ReplicaId replica, PeerId from) {
    return peers.pull(peer, replica, from, "Resharding", STEP_TIMEOUT);
  }

  @Override
  public CompletionStage<StepResult> migratePoints(PeerId peer, ReplicaId source, long resharding) {
    return ask(peer, source, new TransferRequest.GivePoints(resharding));
  }

  @Override
  public CompletionStage<Void> awaitGraphs(PeerId peer, ReplicaId replica) {
    return new IndexingWaiter(peers, catalog, scheduler).await(peer, replica);
  }

  @Override
  public CompletionStage<Void> clean(PeerId peer, ReplicaId shard) {
    return peers.askUntilDone(peer, shard, new TransferRequest.Clean(), "Resharding", STEP_TIMEOUT);
  }

  @Override
  public CompletionStage<VersionVector> versions(PeerId peer, ReplicaId replica) {
    return ask(peer, replica, new ReplicationRequest.GetVersions())
        .thenApply(ReplicaClient.ReplicaVersion::versionVector);
  }

  private <R> CompletionStage<R> ask(PeerId peer, ReplicaId replica, ShardRequest<R> request) {
    return peers.ask(peer, replica, request, "Resharding", STEP_TIMEOUT);
  }

  @Override
  public CompletionStage<Void> within(Duration limit, CompletionStage<Void> work) {
    return scheduler.within(limit, work.toCompletableFuture());
  }

  @Override
  public boolean canWork(PeerId peer) {
    return others.allows(PeerUse.WORK, peer);
  }

  @Override
  public boolean isListener(PeerId peer) {
    return catalog.state().listeners().contains(peer);
  }
}
