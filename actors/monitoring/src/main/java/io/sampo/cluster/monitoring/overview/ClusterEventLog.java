package io.sampo.cluster.monitoring.overview;

import io.sampo.cluster.api.monitoring.ClusterEvent;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.storage.model.PeerId;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * An in-memory log of recent cluster events. Events are derived by comparing each observed cluster
 * state with the previous one. Thread-safe.
 */
public final class ClusterEventLog {
  static final int CAPACITY = 1000;

  private final InstantSource clock;
  private final Deque<ClusterEvent> events = new ArrayDeque<>();
  private CatalogState catalog;
  private PeerLivenessSnapshot peers;
  private long lastId;

  /** Creates an empty event log. All members are initially assumed to be up. */
  public ClusterEventLog(CatalogState catalog, List<PeerId> members, InstantSource clock) {
    this.catalog = catalog;
    this.peers = new PeerLivenessSnapshot(members, members, Optional.empty());
    this.clock = clock;
  }

  public synchronized void observe(CatalogState next, List<PeerId> members) {
    CatalogDiffEventBuilder.between(catalog, next, members).forEach(this::add);
    catalog = next;
  }

  public synchronized void observe(PeerLivenessSnapshot next) {
    next.changesSince(peers).forEach(this::add);
    peers = next;
  }

  /** Returns all that a removed peer can still know: the last observation, without itself. */
  public synchronized PeerLivenessSnapshot lastPeersWithout(PeerId self) {
    var others = peers.known().stream().filter(peer -> !peer.equals(self)).toList();
    return new PeerLivenessSnapshot(others, peers.alive(), peers.leader());
  }

  synchronized List<ClusterEvent> newestFirst() {
    return List.copyOf(events);
  }

  private void add(ClusterEvent.Change change) {
    if (events.size() == CAPACITY) {
      events.removeLast();
    }
    events.addFirst(new ClusterEvent(++lastId, clock.instant(), change));
  }
}
