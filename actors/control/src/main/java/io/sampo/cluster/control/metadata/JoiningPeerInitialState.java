package io.sampo.cluster.control.metadata;

import io.sampo.cluster.raft.MemberId;

/**
 * The member id and peer list that a peer receives when it joins. They stand in for the cluster
 * state until the peer has replayed the Raft log up to the entry that added it.
 *
 * <p>Earlier states are hidden from the rest of the node. They may list replicas of an earlier
 * member of the peer, collections that were deleted since, and the peer's removal. Acting on them
 * would open or delete the wrong folders and stop consensus.
 *
 * @param member the value of the {@link MemberId} assigned to the peer
 * @param peers the peer registry at admission, which the peer needs to receive the log
 */
public record JoiningPeerInitialState(long member, PeerRegistry peers) {
  /**
   * Returns the cluster state that the rest of the node may see. This is {@code applied} once it
   * includes this peer's join. Until then, it is a state that holds only the peer registry.
   */
  ClusterState visible(ClusterState applied) {
    var self = new MemberId(member);
    boolean admitted = applied.peers().nextJoinNumber(self.peer()) > self.joinNumber();
    return admitted ? applied : ClusterState.of(peers);
  }
}
