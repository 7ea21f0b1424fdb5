package io.sampo.cluster.peer;

import io.sampo.cluster.control.metadata.PeerRegistry;
import io.sampo.cluster.monitoring.findings.Member;
import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.wire.ConnectFailure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Describes the cluster's members for the diagnosis of their faults. Thread-safe. */
final class MemberReporter {

  private final HeartbeatMembershipView peers;
  private final long startNanos;

  /** Since when each member that has never been heard is listed. It may just have joined. */
  private Map<MemberId, Long> unheardSince = Map.of();

  MemberReporter(HeartbeatMembershipView peers) {
    this.peers = peers;
    startNanos = peers.scheduler().nanoTime();
  }

  /** Describes this peer and, unless it was removed, all others. */
  synchronized List<Member> report() {
    long now = peers.scheduler().nanoTime();
    var self = peers.self();
    var view = peers.group().view();
    var registry = peers.metadata().state().peers();
    var uri = registry.of(self).map(PeerRegistry.Peer::uri).orElse("");
    var uptime = Duration.ofNanos(now - startNanos);
    var members = new ArrayList<Member>();
    members.add(new Member(self, uri, view.votes(), peers.health(self), uptime, null, false));
    var unheard = new HashMap<MemberId, Long>();
    for (var peer : registry.known().values()) {
      var id = peer.memberId();
      if (id.peer().equals(self) || peers.isRemoved()) {
        continue;
      }
      var age = peers.liveness().contactAge(id, now).orElse(null);
      if (age == null) {
        long since = unheardSince.getOrDefault(id, now);
        unheard.put(id, since);
        age = Duration.ofNanos(now - since);
      }
      var error = peers.network().failureOf(id.value()).map(ConnectFailure::error).orElse(null);
      members.add(
          new Member(
              id.peer(),
              peer.uri(),
              view.voters().contains(id),
              peers.health(id.peer()),
              age,
              error,
              peers.network().lacksKey(id.value())));
    }
    unheardSince = unheard;
    return members;
  }
}
