package io.sampo.cluster.monitoring.overview;

import static io.sampo.cluster.api.monitoring.ClusterEvent.Severity.INFO;
import static io.sampo.cluster.api.monitoring.ClusterEvent.Severity.WARNING;

import io.sampo.cluster.api.monitoring.ClusterEvent.Change;
import io.sampo.cluster.api.monitoring.ClusterEvent.Kind;
import io.sampo.storage.model.PeerId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The members of the cluster, their liveness and their leader at one moment. */
public record PeerLivenessSnapshot(
    List<PeerId> known, List<PeerId> alive, Optional<PeerId> leader) {
  List<Change> changesSince(PeerLivenessSnapshot before) {
    var changes = new ArrayList<Change>();
    for (var peer : known) {
      if (!before.known.contains(peer)) {
        changes.add(Change.ofPeer(Kind.PEER_JOINED, INFO, peer, "joined the cluster"));
      } else if (alive.contains(peer) != before.alive.contains(peer)) {
        changes.add(
            alive.contains(peer)
                ? Change.ofPeer(Kind.PEER_UP, INFO, peer, "is reachable")
                : Change.ofPeer(Kind.PEER_DOWN, WARNING, peer, "is unreachable"));
      }
    }
    for (var peer : before.known) {
      if (!known.contains(peer)) {
        changes.add(Change.ofPeer(Kind.PEER_REMOVED, INFO, peer, "left the cluster"));
      }
    }
    if (!leader.equals(before.leader)) {
      changes.add(
          leader.isPresent()
              ? Change.ofPeer(Kind.LEADER_CHANGED, INFO, leader.get(), "is the Raft leader")
              : Change.ofPeer(
                  Kind.LEADER_LOST,
                  WARNING,
                  before.leader.orElseThrow(),
                  "is no longer the Raft leader"));
    }
    return changes;
  }
}
