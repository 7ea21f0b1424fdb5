package io.sampo.cluster.control.metadata;

import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.wire.MemberDirectory;
import io.sampo.cluster.wire.PeerAddress;
import java.util.Optional;

/** Shows the peer registry to the network. Thread-safe. */
public final class RegisteredAddresses implements MemberDirectory {
  private final ClusterStateHolder metadata;

  public RegisteredAddresses(ClusterStateHolder metadata) {
    this.metadata = metadata;
  }

  @Override
  public Optional<PeerAddress> addressOf(long member) {
    return metadata.state().peers().uriOf(new MemberId(member)).map(PeerAddress::of);
  }

  @Override
  public Optional<Long> memberAt(PeerAddress address) {
    return metadata.state().peers().known().values().stream()
        .filter(peer -> PeerAddress.of(peer.uri()).equals(address))
        .map(PeerRegistry.Peer::member)
        .findFirst();
  }
}
