package io.sampo.cluster.control.metadata;

import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.wire.MemberDirectory;
import io.sampo.cluster.wire.PeerAddress;
import java.util.Optional;

/** Shows the peer registry to the network. Thread-safe. */
public record RegisteredAddresses(ClusterStateHolder metadata) implements MemberDirectory {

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
