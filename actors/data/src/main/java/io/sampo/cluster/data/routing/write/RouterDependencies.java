package io.sampo.cluster.data.routing.write;

import io.sampo.cluster.data.routing.replica.CatalogGate;
import io.sampo.cluster.data.routing.replica.RemoteShardClient;
import io.sampo.runtime.Scheduler;
import io.sampo.shard.handle.ReplicaHandle;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.shard.replication.CommitVerifier;
import io.sampo.shard.replication.ReplicaDeactivator;
import io.sampo.shard.replication.ReplicaSetTracker;
import io.sampo.shard.replication.WriteLeader;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Rejection;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The collaborators shared by all routers of a peer.
 *
 * @param here looks up a local replica, including damaged ones
 * @param inOwnZone tells whether a peer has the same zone as this one
 * @param lacksReplicas is told of a shard for which a request has found too few replicas in sync
 */
public record RouterDependencies(
    Function<ReplicaId, Optional<ReplicaHandle>> here,
    RemoteShardClient others,
    ReplicaSetTracker sets,
    ClusterMembershipView peers,
    Predicate<PeerId> inOwnZone,
    WriteLeader lead,
    CommitVerifier verifier,
    ReplicaDeactivator deactivation,
    ReshardingWriteFence fence,
    Consumer<ReplicaId> lacksReplicas,
    Scheduler scheduler) {

  /** Returns the error of every request if this peer knows that its metadata are outdated. */
  public Optional<Rejection> outOfService() {
    return new CatalogGate(peers, scheduler).outOfService(sets.self());
  }
}
