package io.sampo.cluster.peer;

import io.sampo.cluster.api.settings.ClusterKeys;
import io.sampo.cluster.control.formation.HeartbeatExchange;
import io.sampo.cluster.control.metadata.ClusterStateHolder;
import io.sampo.cluster.control.metadata.PeerRegistry;
import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.wire.PeerClient;
import io.sampo.cluster.wire.PeerDirectory;
import io.sampo.cluster.wire.PeerNetwork;
import io.sampo.cluster.wire.PeerRpcService;
import io.sampo.shard.model.PeerUse;
import io.sampo.storage.model.PeerId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/**
 * Knows the other peers' addresses, protocol versions and health, and has the clients that call
 * them.
 */
final class OtherPeers implements HeartbeatExchange.Peers {
  private final PeerId self;
  private final ClusterStateHolder metadata;
  private final PeerNetwork network;
  final ClusterProtocolVersionCheck versions;
  final HeartbeatMembershipView view;
  private final PeerDirectory directory;

  /** The client for small and urgent messages, which it decodes on the receiving thread. */
  final PeerClient controlCalls;

  /** {@code isRemoved} returns true once this peer has stopped taking part in the cluster. */
  OtherPeers(MemberParts parts, BooleanSupplier isRemoved) {
    self = parts.self();
    metadata = parts.metadata();
    var settings = parts.settings();
    network = parts.network();
    versions = new ClusterProtocolVersionCheck(self, metadata, network, settings.storagePath());
    network.follow(metadata.addresses());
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

  PeerClient newClient(Executor executor) {
    return PeerClient.over(network, directory, executor);
  }

  boolean isHeard(PeerId peer) {
    return view.allows(PeerUse.CALL, peer);
  }

  /** Returns true if the cluster is so large that its voters relay for the other peers. */
  boolean isRelayed() {
    return HeartbeatExchange.isRelayed(metadata.state().peers().known().size());
  }

  @Override
  public PeerId self() {
    return self;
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
