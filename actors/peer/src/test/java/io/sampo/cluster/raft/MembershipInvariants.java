package io.sampo.cluster.raft;

import io.sampo.cluster.control.metadata.ClusterState;
import io.sampo.cluster.control.metadata.PeerRegistry;
import io.sampo.storage.model.PeerId;
import java.util.HashMap;
import java.util.Map;

/**
 * The safety properties of a {@link MembershipSimulation}.
 *
 * <ul>
 *   <li>OneRegistry: all peers derive the same registry from the same log entry.
 *   <li>Registered: every member of a leader's group is registered, or superseded by a later member
 *       of its peer.
 *   <li>NoRevival: a removed member never returns, and a leaving one never stays.
 *   <li>OneStays: some peer is not leaving.
 *   <li>ReplicasStay: only peers that stay have replicas.
 *   <li>StopsLast: a peer stops, and a removal returns true, only after it is deregistered.
 * </ul>
 */
final class MembershipInvariants {
  private final AppliedHistory history;
  private final Map<Long, PeerRegistry> registries = new HashMap<>();
  private ClusterState latest = ClusterState.EMPTY;
  private long latestIndex;

  MembershipInvariants(AppliedHistory history) {
    this.history = history;
  }

  /** Returns the newest state that any peer has applied. */
  ClusterState latest() {
    return latest;
  }

  void onApplied(RaftMemberStatus view, long index, ClusterState state) {
    var peers = state.peers();
    var first = registries.putIfAbsent(index, peers);
    check(first == null || first.equals(peers), "OneRegistry", index, peers);
    if (view.leads()) {
      for (var member : view.members()) {
        boolean isSuperseded = peers.nextJoinNumber(member.peer()) > member.joinNumber() + 1;
        check(isSuperseded || !peers.wasRemoved(member), "Registered", member, view);
      }
    }
    if (index > latestIndex) {
      checkProgress(latest.peers(), state);
      latestIndex = index;
      latest = state;
    }
  }

  private void checkProgress(PeerRegistry before, ClusterState state) {
    var peers = state.peers();
    for (var peer : peers.known().values()) {
      var member = peer.memberId();
      boolean wasLeaving = before.uriOf(member).isPresent() && before.isLeaving(member.peer());
      boolean returns = before.wasRemoved(member) || (wasLeaving && peers.stays(member.peer()));
      check(!returns, "NoRevival", member, peers);
    }
    check(before.known().isEmpty() || !peers.staying().isEmpty(), "OneStays", "nobody", peers);
    for (long host : state.catalog().hostingPeers()) {
      check(peers.stays(new PeerId(host)), "ReplicasStay", host, peers);
    }
  }

  /** Records that a member has stopped by itself, or that an operator was told to stop it. */
  void onReleased(MemberId member) {
    check(latest.peers().wasRemoved(member), "StopsLast", member, latest.peers());
  }

  private void check(boolean holds, String invariant, Object subject, Object context) {
    if (!holds) {
      history.violated("%s: %s in %s".formatted(invariant, subject, context));
    }
  }
}
