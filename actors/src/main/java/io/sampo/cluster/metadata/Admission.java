package io.sampo.cluster.metadata;

import io.sampo.cluster.consensus.MemberId;

/**
 * What a joining peer knows until it has applied the log up to its own admission.
 *
 * <p>Earlier states are hidden from the rest of the node. They may list replicas that the same peer
 * id held in an earlier life, collections that were deleted since, and the peer's removal. Acting
 * on them would open or delete the wrong folders and stop consensus.
 *
 * @param member the number of the {@link MemberId} that the peer was admitted as
 * @param peers the address book at the admission, which the peer needs to receive the log
 */
public record Admission(long member, Peers peers) {
  /** Returns the state to publish when the log has been applied up to {@code applied}. */
  ClusterState visible(ClusterState applied) {
    var self = new MemberId(member);
    boolean admitted = applied.peers().nextLife(self.peer()) > self.life();
    return admitted ? applied : ClusterState.of(peers);
  }
}
