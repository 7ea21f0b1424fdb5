package io.sampo.cluster.control.metadata;

import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.wire.MemberDirectory;
import io.sampo.cluster.wire.PeerAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Shows the peer registry to the network. Thread-safe. */
public final class RegisteredAddresses implements MemberDirectory {
  private final ClusterStateHolder metadata;
  private volatile Index index = new Index(PeerRegistry.NONE, Map.of());

  private record Index(PeerRegistry registry, Map<PeerAddress, Long> members) {}

  public RegisteredAddresses(ClusterStateHolder metadata) {
    this.metadata = metadata;
  }

  @Override
  public Optional<PeerAddress> addressOf(long member) {
    return metadata.state().peers().uriOf(new MemberId(member)).map(PeerAddress::of);
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // the registry is immutable, and equals is not fast enough
  public Optional<Long> memberAt(PeerAddress address) {
    var registry = metadata.state().peers();
    var known = index;
    if (known.registry() != registry) {
      var members = new HashMap<PeerAddress, Long>();
      registry
          .known()
          .values()
          .forEach(peer -> members.put(PeerAddress.of(peer.uri()), peer.member()));
      known = new Index(registry, members);
      index = known;
    }
    return Optional.ofNullable(known.members().get(address));
  }
}
