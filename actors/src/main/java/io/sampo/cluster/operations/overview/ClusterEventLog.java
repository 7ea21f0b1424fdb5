package io.sampo.cluster.operations.overview;

import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.storage.model.PeerId;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/** Holds the latest changes between successive observations of the cluster. Thread-safe. */
public final class ClusterEventLog {
  static final int CAPACITY = 1000;

  private final InstantSource clock;
  private final Deque<ClusterEvent> events = new ArrayDeque<>();
  private CatalogState catalog;
  private PeerObservation peers;
  private long lastId;

  /** Creates a log that assumes that all members are up. */
  public ClusterEventLog(CatalogState catalog, List<PeerId> members, InstantSource clock) {
    this.catalog = catalog;
    this.peers = new PeerObservation(members, members, Optional.empty());
    this.clock = clock;
  }

  public synchronized void observe(CatalogState next, List<PeerId> members) {
    CatalogChangeDescriber.between(catalog, next, members).forEach(this::add);
    catalog = next;
  }

  public synchronized void observe(PeerObservation next) {
    next.changesSince(peers).forEach(this::add);
    peers = next;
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
