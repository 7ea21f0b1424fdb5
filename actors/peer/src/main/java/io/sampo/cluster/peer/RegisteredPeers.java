package io.sampo.cluster.peer;

import io.sampo.cluster.control.formation.HeartbeatExchange;
import io.sampo.cluster.control.metadata.ClusterStateHolder;
import io.sampo.cluster.control.metadata.PeerRegistry;
import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.wire.PeerAddress;
import io.sampo.cluster.wire.PeerNetwork;
import io.sampo.cluster.wire.PeerRpcService;
import io.sampo.storage.model.PeerId;
import java.util.List;
import java.util.Optional;

/** Reaches the peers at their registered addresses. Thread-safe. */
record RegisteredPeers(PeerId self, ClusterStateHolder metadata, PeerNetwork network)
    implements HeartbeatExchange.Peers {
  int count() {
    return metadata.state().peers().known().size();
  }

  @Override
  public List<MemberId> others() {
    return metadata.state().peers().known().values().stream()
        .map(PeerRegistry.Peer::memberId)
        .filter(member -> !member.peer().equals(self))
        .toList();
  }

  @Override
  public Optional<Integer> protocolOf(MemberId member) {
    return address(member).flatMap(network::announcedProtocol);
  }

  @Override
  public void send(MemberId to, byte[] message) {
    address(to).ifPresent(at -> network.tell(at, PeerRpcService.HEARTBEAT, message));
  }

  Optional<PeerAddress> address(MemberId member) {
    return metadata.state().peers().uriOf(member).map(network::at);
  }
}
