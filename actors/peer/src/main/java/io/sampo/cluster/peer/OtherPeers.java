package io.sampo.cluster.peer;

import io.sampo.cluster.api.settings.ClusterKeys;
import io.sampo.cluster.control.formation.HeartbeatExchange;
import io.sampo.cluster.control.metadata.PeerRegistry;
import io.sampo.cluster.control.metadata.RegisteredAddresses;
import io.sampo.cluster.wire.PeerClient;
import io.sampo.cluster.wire.PeerDirectory;
import io.sampo.cluster.wire.PeerNetwork;
import io.sampo.shard.model.PeerUse;
import io.sampo.storage.model.PeerId;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/**
 * Knows the other peers' addresses, protocol versions and health, and has the clients that call
 * them.
 */
final class OtherPeers {
  private final PeerNetwork network;
  private final ClusterProtocolVersionCheck versions;
  private final RegisteredPeers registered;
  private final HeartbeatMembershipView view;
  private final PeerDirectory directory;
  private final PeerClient controlCalls;

  /** {@code isRemoved} returns true once this peer has stopped taking part in the cluster. */
  OtherPeers(MemberParts parts, BooleanSupplier isRemoved) {
    var self = parts.self();
    var metadata = parts.metadata();
    var settings = parts.settings();
    network = parts.network();
    versions = new ClusterProtocolVersionCheck(self, metadata, network, settings.storagePath());
    network.follow(new RegisteredAddresses(metadata));
    registered = new RegisteredPeers(self, metadata, network);
    view =
        new HeartbeatMembershipView(
            self,
            parts.group(),
            metadata,
            parts.liveness(),
            network,
            parts.health()::get,
            isRemoved,
            settings.get(ClusterKeys.SERVE_IN_MINORITY),
            settings.clock(),
            settings.scheduler());
    directory =
        new PeerDirectory(
            self,
            view::known,
            this::isHeard,
            peer -> metadata.state().peers().of(peer).map(PeerRegistry.Peer::member));
    controlCalls = newClient(Runnable::run);
  }

  ClusterProtocolVersionCheck versions() {
    return versions;
  }

  RegisteredPeers registered() {
    return registered;
  }

  HeartbeatMembershipView view() {
    return view;
  }

  /** Returns the client for small and urgent messages, which it decodes on the receiving thread. */
  PeerClient controlCalls() {
    return controlCalls;
  }

  PeerClient newClient(Executor executor) {
    return PeerClient.over(network, directory, executor);
  }

  boolean isHeard(PeerId peer) {
    return view.allows(PeerUse.CALL, peer);
  }

  /** Returns true if the cluster is so large that its voters relay for the other peers. */
  boolean isRelayed() {
    return HeartbeatExchange.isRelayed(registered.count());
  }
}
