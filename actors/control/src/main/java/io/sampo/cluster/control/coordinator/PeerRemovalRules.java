package io.sampo.cluster.control.coordinator;

import io.sampo.cluster.control.catalog.CatalogCommandDecision;
import io.sampo.cluster.control.catalog.CatalogEvent;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.metadata.PeerRegistry;
import io.sampo.cluster.raft.MemberId;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Rejection;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Checks the catalog's decisions against the peer registry. The coordinator decides one command at
 * a time, so these rules hold for concurrent requests too. Pure.
 *
 * <ul>
 *   <li>A removal only marks its peer as leaving.
 *   <li>One peer always stays.
 *   <li>A peer that is leaving or has left gets no replica.
 *   <li>A peer is replaced at most once, and not by a member that has been removed.
 * </ul>
 */
public final class PeerRemovalRules {
  private PeerRemovalRules() {}

  /**
   * Returns the decision to commit in place of the catalog's.
   *
   * @param peers a registry that reflects all removals in {@code catalog}
   */
  public static CatalogCommandDecision guard(
      CatalogState catalog, PeerRegistry peers, CatalogCommandDecision decision) {
    if (!decision.events().isEmpty()
        && decision.events().getFirst() instanceof CatalogEvent.PeerRemoved(var index, var peer)) {
      if (peers.staying().equals(Set.of(new PeerId(peer)))) {
        return CatalogCommandDecision.reject(lastPeer(peers));
      }
      var events = new ArrayList<>(decision.events());
      events.set(0, new CatalogEvent.PeerRemovalStarted(index, peer));
      return decision.with(events);
    }
    if (!decision.events().isEmpty()
        && decision.events().getLast()
            instanceof CatalogEvent.PeerReplaced(_, var peer, var successor)) {
      var member = new MemberId(successor.member());
      boolean isRemoved =
          peers.wasRemoved(member)
              || (peers.uriOf(member).isPresent() && peers.isLeaving(member.peer()));
      return peers.stays(new PeerId(peer)) && !isRemoved
          ? decision
          : CatalogCommandDecision.reject(
              new Rejection.Precondition(
                  "peer %s or its successor was removed meanwhile".formatted(peer)));
    }
    return newHostOutside(catalog, peers, decision.events())
        .map(peer ->
            CatalogCommandDecision.reject(
                new Rejection.BadRequest(
                    "Cannot place a replica on peer %s, which is leaving the cluster or has left"
                        .formatted(peer))))
        .orElse(decision);
  }

  /** Returns the error for a removal of the only peer that stays. */
  public static Rejection lastPeer(PeerRegistry peers) {
    return new Rejection.BadRequest(
        "Cannot remove the only peer of a cluster"
            + (peers.leaving().isEmpty() ? "" : ": all other peers are already leaving"));
  }

  /** Former members keep their replicas after {@code --reinit}, so only new hosts count. */
  private static Optional<PeerId> newHostOutside(
      CatalogState catalog, PeerRegistry peers, List<CatalogEvent> events) {
    var outside =
        peers.lives().keySet().stream()
            .filter(peer -> !catalog.hostingPeers().contains(peer))
            .map(PeerId::new)
            .filter(peer -> !peers.stays(peer))
            .toList();
    if (outside.isEmpty()) {
      return Optional.empty();
    }
    var hosts = catalog.after(events).hostingPeers();
    return outside.stream().filter(peer -> hosts.contains(peer.value())).findFirst();
  }
}
