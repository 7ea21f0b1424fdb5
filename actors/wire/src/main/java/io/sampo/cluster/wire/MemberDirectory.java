package io.sampo.cluster.wire;

import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongFunction;

/** The registered addresses of the cluster's members, at the moment of each call. Thread-safe. */
public record MemberDirectory(
    LongFunction<Optional<PeerAddress>> addressOf, Function<PeerAddress, Optional<Long>> memberAt) {
  /** The directory of a peer that knows no member yet. */
  static final MemberDirectory EMPTY =
      new MemberDirectory(_ -> Optional.empty(), _ -> Optional.empty());
}
