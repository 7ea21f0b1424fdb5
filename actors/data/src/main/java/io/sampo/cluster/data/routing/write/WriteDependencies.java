package io.sampo.cluster.data.routing.write;

import io.sampo.cluster.data.routing.replica.RemoteShardClient;
import io.sampo.runtime.Scheduler;
import io.sampo.shard.handle.ReplicaHandle;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.shard.replication.ReplicaDeactivator;
import io.sampo.shard.replication.ReplicaSetTracker;
import io.sampo.shard.replication.WriteLeader;
import io.sampo.storage.model.Rejection;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * What the routing of a write needs from its peer.
 *
 * @param here returns the local replica of a shard
 * @param lacksReplicas is told when a write finds too few replicas, so that they are recovered
 *     first
 * @param outOfService returns the error for all requests while this peer must not serve any
 */
public record WriteDependencies(
    Function<ReplicaId, Optional<ReplicaHandle>> here,
    RemoteShardClient others,
    ReplicaSetTracker sets,
    ClusterMembershipView peers,
    WriteLeader lead,
    ReplicaDeactivator deactivation,
    ReshardingWriteFence fence,
    Consumer<ReplicaId> lacksReplicas,
    Supplier<Optional<Rejection>> outOfService,
    Scheduler scheduler) {}
