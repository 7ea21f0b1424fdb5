package io.sampo.cluster.control.metadata;

import io.sampo.cluster.api.cluster.RaftSendFailureStats;
import io.sampo.cluster.control.formation.PeerLivenessTracker;
import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.raft.RaftTransport;
import io.sampo.cluster.wire.PeerAddress;
import io.sampo.cluster.wire.PeerNetwork;
import io.sampo.cluster.wire.PeerRpcService;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Sends Raft messages over the peer network. A message goes to the address from which the member's
 * latest heartbeat came. The peer registry is only a fallback, because on a lagging peer the
 * leader's address may be missing or outdated. A member that has left the registry is still served,
 * because the group may need its vote to commit its removal.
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
  private final Map<MemberId, PeerAddress> places = new ConcurrentHashMap<>();
  private final Map<String, RaftSendFailureStats> failures = new ConcurrentHashMap<>();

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

  /** Records the address from which a member's heartbeat came. */
  public void recordHeartbeat(MemberId member, PeerAddress at) {
    places.put(member, at);
  }

  @Override
  public void send(MemberId to, byte[] message) {
    var peers = metadata.state().peers();
    var uri = peers.uriOf(to);
    var place = places.get(to);
    if (place != null && isReachable(to)) {
      uri.ifPresent(failures::remove);
      network.tell(place, PeerRpcService.RAFT, message);
      return;
    }
    if (uri.isEmpty()) {
      return;
    }
    var age = liveness.age(to, nanoTime.getAsLong());
    if (age.isPresent() && !isReachable(to)) {
      var why = "no heartbeat for " + age.get().toMillis() + " ms";
      failures.merge(
          uri.get(),
          new RaftSendFailureStats(1, why, clock.instant()),
          (before, now) -> new RaftSendFailureStats(before.count() + 1, why, now.latest()));
    } else {
      failures.remove(uri.get());
    }
    network.tell(network.at(uri.get()), PeerRpcService.RAFT, message);
  }

  @Override
  public boolean isReachable(MemberId member) {
    return liveness.isAlive(member, nanoTime.getAsLong());
  }

  /** Returns the send failures of currently unreachable peers, by URI. */
  public Map<String, RaftSendFailureStats> failures() {
    return Map.copyOf(failures);
  }
}
