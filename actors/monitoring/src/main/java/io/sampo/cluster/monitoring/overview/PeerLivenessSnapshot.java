package io.sampo.cluster.monitoring.overview;

import static io.sampo.cluster.api.monitoring.ClusterEvent.Severity.INFO;
import static io.sampo.cluster.api.monitoring.ClusterEvent.Severity.WARNING;

import io.sampo.cluster.api.monitoring.ClusterEvent;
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
        changes.add(change(Kind.PEER_JOINED, INFO, peer, "joined the cluster"));
      } else if (alive.contains(peer) != before.alive.contains(peer)) {
        changes.add(
            alive.contains(peer)
                ? change(Kind.PEER_UP, INFO, peer, "is reachable")
                : change(Kind.PEER_DOWN, WARNING, peer, "is unreachable"));
      }
    }
    for (var peer : before.known) {
      if (!known.contains(peer)) {
        changes.add(change(Kind.PEER_REMOVED, INFO, peer, "left the cluster"));
      }
    }
    if (!leader.equals(before.leader)) {
      changes.add(
          leader.isPresent()
              ? change(Kind.LEADER_CHANGED, INFO, leader.get(), "is the Raft leader")
              : change(
                  Kind.LEADER_LOST,
                  WARNING,
                  before.leader.orElseThrow(),
                  "is no longer the Raft leader"));
    }
    return changes;
  }

  /** Returns the change of a peer, whose message ends with {@code predicate}. */
  static Change change(Kind kind, ClusterEvent.Severity severity, PeerId peer, String predicate) {
    return new Change(kind, severity, "Peer " + peer + " " + predicate, null, null, peer.value());
  }
}
