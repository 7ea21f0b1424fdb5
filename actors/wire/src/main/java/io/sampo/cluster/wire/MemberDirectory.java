package io.sampo.cluster.wire;

import java.util.Optional;

/** The registered addresses of the cluster's members, at the moment of each call. Thread-safe. */
public interface MemberDirectory {
  /** The directory of a peer that knows no member yet. */
  MemberDirectory EMPTY =
      new MemberDirectory() {
        @Override
        public Optional<PeerAddress> addressOf(long member) {
          return Optional.empty();
        }

        @Override
        public Optional<Long> memberAt(PeerAddress address) {
          return Optional.empty();
        }
      };

  Optional<PeerAddress> addressOf(long member);

  Optional<Long> memberAt(PeerAddress address);
}
