package io.sampo.cluster.node;

import io.sampo.cluster.control.coordinator.ProtocolVersionCheck;
import io.sampo.cluster.control.metadata.ClusterStateHolder;
import io.sampo.cluster.wire.PeerNetwork;
import io.sampo.storage.model.PeerId;
import java.util.Optional;

/**
 * Checks whether all peers support a protocol version, using the versions that they announced when
 * they connected.
 */
record ClusterProtocolVersionCheck(PeerId self, ClusterStateHolder metadata, PeerNetwork network)
    implements ProtocolVersionCheck {
  @Override
  public Optional<String> unsupportedBy(int protocol) {
    return metadata.state().peers().known().values().stream()
        .filter(peer -> !peer.memberId().peer().equals(self))
        .filter(peer -> network.protocolOf(network.at(peer.uri())) < protocol)
        .map(peer -> "%s at %s".formatted(peer.memberId().peer(), peer.uri()))
        .findFirst();
  }
}
