package io.sampo.cluster.peer;

import io.sampo.cluster.control.formation.HeartbeatExchange;
import io.sampo.cluster.control.metadata.ClusterStateHolder;
import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.wire.PeerNetwork;
import io.sampo.cluster.wire.PeerRpcService;
import io.sampo.storage.model.PeerId;
import java.util.List;
import java.util.Optional;

/** Reaches the registered peers. Thread-safe. */
record RegisteredPeers(PeerId self, ClusterStateHolder metadata, PeerNetwork network)
    implements HeartbeatExchange.Peers {
  int count() {
    return metadata.state().peers().known().size();
  }

  @Override
  public List<MemberId> others() {
    return metadata.state().peers().otherMembers(self);
  }

  @Override
  public Optional<Integer> protocolOf(MemberId member) {
    return network.announcedProtocol(member.value());
  }

  @Override
  public void send(MemberId to, byte[] message) {
    network.tell(to.value(), PeerRpcService.HEARTBEAT, message);
  }
}
