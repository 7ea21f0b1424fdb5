package io.sampo.cluster.node;

import io.sampo.cluster.control.coordinator.PeerProtocolCheck;
import io.sampo.cluster.control.metadata.ClusterStateHolder;
import io.sampo.cluster.wire.PeerNetwork;
import io.sampo.storage.model.PeerId;
import java.util.Optional;

/** Checks the protocol version that each registered peer has announced. */
record AnnouncedProtocolCheck(PeerId self, ClusterStateHolder metadata, PeerNetwork network)
    implements PeerProtocolCheck {
  @Override
  public Optional<String> unsupportedBy(int protocol) {
    return metadata.state().peers().known().values().stream()
        .filter(peer -> !peer.memberId().peer().equals(self))
        .filter(peer -> network.protocolOf(network.at(peer.uri())) < protocol)
        .map(peer -> "%s at %s".formatted(peer.memberId().peer(), peer.uri()))
        .findFirst();
  }
}
