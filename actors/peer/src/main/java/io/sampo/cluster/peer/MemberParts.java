package io.sampo.cluster.peer;

import io.sampo.cluster.control.formation.PeerLivenessTracker;
import io.sampo.cluster.control.membership.PeerRaftTransport;
import io.sampo.cluster.control.metadata.ClusterStateHolder;
import io.sampo.cluster.control.metadata.Lineage;
import io.sampo.cluster.control.metadata.PeerRemovedMarkerFile;
import io.sampo.cluster.raft.RaftGroup;
import io.sampo.cluster.wire.PeerNetwork;
import io.sampo.storage.model.PeerId;

/**
 * What a peer has once it is a member of a cluster, and from which {@link ClusterMetadataServices}
 * builds the rest: a running Raft group, its metadata, and the network.
 */
record MemberParts(
    DistributedModeSettings setup,
    LocalNodeSettings settings,
    MembershipStarter.Started started,
    MembershipStarter.Contacts contacts,
    RaftGroup group,
    ClusterStateHolder metadata,
    PeerNetwork network,
    PeerLivenessTracker liveness,
    PeerRaftTransport transport,
    PeerRemovedMarkerFile removal,
    LocalHealth health,
    NodeExecutors executors) {

  PeerId self() {
    return started.membership().member().peer();
  }

  Lineage lineage() {
    return started.membership().lineage();
  }
}
