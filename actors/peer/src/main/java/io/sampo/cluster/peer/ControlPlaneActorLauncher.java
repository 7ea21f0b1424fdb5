package io.sampo.cluster.peer;

import io.sampo.cluster.control.coordinator.CollectionSupervisor;
import io.sampo.cluster.control.coordinator.CollectionSupervisorShardRegion;
import io.sampo.cluster.control.coordinator.Coordinator;
import io.sampo.cluster.control.coordinator.MetadataCommandClient;
import io.sampo.cluster.control.journal.RaftJournalExtension;
import io.sampo.cluster.control.journal.RaftProposalClient;
import io.sampo.cluster.control.metadata.ClusterStateHolder;
import io.sampo.cluster.data.remote.client.PeerShardRequestClient;
import io.sampo.cluster.data.remote.client.PeerTransferClient;
import io.sampo.cluster.placement.balance.BalancerActor;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.storage.model.PeerId;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.typed.ClusterSingleton;
import org.apache.pekko.cluster.typed.SingletonActor;

/**
 * The actors that the Pekko cluster places on its members: the coordinator and the balancer as
 * singletons, and the collection supervisors as sharded entities.
 *
 * @param balance runs one step of the balancer
 * @param reachable tests whether a peer is up and opens its shards
 */
record ControlPlaneActorLauncher(
    ClusterStateHolder metadata,
    RaftProposalClient log,
    PeerShardRequestClient others,
    MetadataCommandClient commands,
    ClusterMembershipView peers,
    CollectionSupervisor.Dependencies supervisors,
    Supplier<CompletionStage<Void>> balance,
    Predicate<PeerId> reachable,
    LocalNodeSettings settings) {

  /** Starts the singletons and Cluster Sharding here, and returns the coordinator's proxy. */
  ActorRef<Coordinator.Command> start(ActorSystem<Void> system) {
    RaftJournalExtension.of(system).connect(log, metadata, settings.uuids().get());
    var transfers =
        new PeerTransferClient(others, metadata.catalog(), commands, peers, settings.scheduler());
    var region = new CollectionSupervisorShardRegion(system, supervisors);
    var singletons = ClusterSingleton.get(system);
    singletons.init(SingletonActor.of(BalancerActor.create(balance), "balancer"));
    return singletons.init(
        SingletonActor.of(
            Coordinator.create(
                peers::hasPassed,
                Optional.of(
                    new Coordinator.Helpers(
                        transfers, settings.metrics().transfers, region, reachable)),
                settings.maxCollections()),
            "coordinator"));
  }
}
