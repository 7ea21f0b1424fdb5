package io.sampo.cluster.node;

import io.sampo.cluster.balance.BalancerActor;
import io.sampo.cluster.coordinator.Coordinator;
import io.sampo.cluster.coordinator.LogReaders;
import io.sampo.cluster.coordinator.MetadataGateway;
import io.sampo.cluster.journal.JournalAccess;
import io.sampo.cluster.journal.LogClient;
import io.sampo.cluster.metadata.Metadata;
import io.sampo.cluster.recovery.Recoveries;
import io.sampo.cluster.remote.PeerReplicas;
import io.sampo.cluster.remote.PeerReshardings;
import io.sampo.cluster.remote.PeerTransfers;
import io.sampo.shard.replication.PeerView;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.typed.ClusterSingleton;
import org.apache.pekko.cluster.typed.SingletonActor;

/**
 * What runs once in the cluster: the coordinator, and beside it who spreads the replicas.
 *
 * @param balance has one step of spreading done
 */
record ControlSingletons(
    Metadata metadata,
    LogClient log,
    PeerReplicas others,
    Supplier<MetadataGateway> gateway,
    PeerView peers,
    Recoveries.Dependencies recoveries,
    Supplier<CompletionStage<Void>> balance,
    LogReaders readers,
    LocalNode.Settings settings) {
  /**
   * Takes part in hosting them.
   *
   * @return the way to the coordinator, wherever it runs
   */
  ActorRef<Coordinator.Command> start(ActorSystem<Void> system) {
    JournalAccess.of(system).connect(log, metadata, settings.uuids().get());
    var transfers = new PeerTransfers(others, metadata.catalog(), gateway, peers);
    var singletons = ClusterSingleton.get(system);
    singletons.init(SingletonActor.of(BalancerActor.create(balance), "balancer"));
    return singletons.init(
        SingletonActor.of(
            Coordinator.create(
                peers::hasPassed,
                Optional.of(
                    new Coordinator.Helpers(
                        transfers,
                        recoveries,
                        settings.metrics().transfers(),
                        new PeerReshardings(others, metadata.catalog(), gateway, peers))),
                readers,
                settings.maxCollections()),
            "coordinator"));
  }
}
