package io.sampo.cluster.control.membership;

import io.sampo.cluster.api.cluster.RaftSendFailureStats;
import io.sampo.cluster.control.formation.PeerLivenessTracker;
import io.sampo.cluster.control.metadata.ClusterStateHolder;
import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.raft.RaftTransport;
import io.sampo.cluster.wire.ConnectFailure;
import io.sampo.cluster.wire.PeerNetwork;
import io.sampo.cluster.wire.PeerRpcService;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Sends Raft messages over the peer network. It also sends to members that the registry does not
 * list: a lagging peer may not know its leader yet, and the group may need a removed member's vote.
 *
 * <p>The network does not report lost messages, so a message counts as failed if its target's
 * heartbeats have stopped.
 */
public final class PeerRaftTransport implements RaftTransport {
  private final PeerNetwork network;
  private final ClusterStateHolder metadata;
  private final PeerLivenessTracker liveness;
  private final InstantSource clock;
  private final LongSupplier nanoTime;
  private final Map<MemberId, RaftSendFailureStats> failures = new ConcurrentHashMap<>();

  public PeerRaftTransport(
      PeerNetwork network,
      ClusterStateHolder metadata,
      PeerLivenessTracker liveness,
      InstantSource clock,
      LongSupplier nanoTime) {
    this.network = network;
    this.metadata = metadata;
    this.liveness = liveness;
    this.clock = clock;
    this.nanoTime = nanoTime;
  }

  @Override
  public void send(MemberId to, byte[] message) {
    var age = liveness.age(to, nanoTime.getAsLong());
    if (age.isPresent() && !isReachable(to)) {
      var reason = "no heartbeat for " + age.get().toMillis() + " ms";
      failures.merge(
          to,
          new RaftSendFailureStats(1, reason, clock.instant()),
          (before, now) -> new RaftSendFailureStats(before.count() + 1, reason, now.latest()));
    } else {
      failures.remove(to);
    }
    network.tell(to.value(), PeerRpcService.RAFT, message);
  }

  @Override
  public boolean isReachable(MemberId member) {
    return liveness.heartbeat(member, nanoTime.getAsLong()).isPresent();
  }

  /**
   * Returns the send failures of currently unreachable peers, by registered URI. If connections
   * fail for a specific reason, such as another process in the peer's place, the failure gives it.
   */
  public Map<String, RaftSendFailureStats> failures() {
    var peers = metadata.state().peers();
    failures.keySet().removeIf(member -> peers.uriOf(member).isEmpty() || isReachable(member));
    var byUri = new HashMap<String, RaftSendFailureStats>();
    for (var peer : peers.known().values()) {
      network
          .failureOf(peer.member())
          .filter(failure -> failure.error().kind().isSpecific())
          .map(this::toStats)
          .or(() -> Optional.ofNullable(failures.get(peer.memberId())))
          .ifPresent(failure -> byUri.put(peer.uri(), failure));
    }
    return byUri;
  }

  private RaftSendFailureStats toStats(ConnectFailure failure) {
    var latest = clock.instant().minusNanos(nanoTime.getAsLong() - failure.nanos());
    return new RaftSendFailureStats(failure.count(), failure.error().reason(), latest);
  }
}
