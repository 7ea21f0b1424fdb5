package io.sampo.cluster.placement.balance;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.membership.BalancerState;
import io.sampo.storage.model.PeerId;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Tests whether a peer is in the same availability zone as this one. A peer without a zone matches
 * no other peer. Thread-safe, and cheap enough for every read.
 */
public final class SameZonePeerPredicate implements Predicate<PeerId> {
  private record Members(long catalogIndex, Set<PeerId> peers) {}

  private final Catalog catalog;
  private final PeerId self;
  private volatile Members members = new Members(-1, Set.of());

  public SameZonePeerPredicate(Catalog catalog, PeerId self) {
    this.catalog = catalog;
    this.self = self;
  }

  @Override
  public boolean test(PeerId peer) {
    var state = catalog.state();
    var known = members;
    if (known.catalogIndex() != state.index()) {
      known = new Members(state.index(), neighbors(BalancerState.of(state.keys())));
      members = known;
    }
    return known.peers().contains(peer);
  }

  private Set<PeerId> neighbors(BalancerState state) {
    var zone = state.traits(self).zone();
    return state.traits().keySet().stream()
        .filter(peer -> !zone.isEmpty() && state.traits(peer).zone().equals(zone))
        .collect(Collectors.toSet());
  }
}
