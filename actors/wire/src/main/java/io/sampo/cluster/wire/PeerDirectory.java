package io.sampo.cluster.wire;

import io.sampo.storage.model.PeerId;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The peers of the cluster, as this peer knows them at the moment of each call.
 *
 * @param memberOf returns a registered peer's Raft member id
 */
public record PeerDirectory(
    PeerId self,
    Supplier<List<PeerId>> known,
    Predicate<PeerId> isHeard,
    Function<PeerId, Optional<Long>> memberOf) {

  /** Returns the directory of a peer that has not joined, and so calls others by their address. */
  public static PeerDirectory empty(PeerId self) {
    return new PeerDirectory(self, List::of, _ -> false, _ -> Optional.empty());
  }
}
