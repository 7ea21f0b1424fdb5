package io.sampo.cluster.data.hosting;

import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.ShardContent;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.io.StorageException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers, also across restarts, the replicas that were in sync when they were moved or dropped
 * from this peer. Only those are retained, and only those may serve again by themselves. A marker
 * names the {@link ShardContent} of each, and goes with its files. Thread-safe.
 */
final class DepartureTracker {
  private static final Logger LOG = LoggerFactory.getLogger(DepartureTracker.class);

  private final ArrivalMarkers markers;
  private final RetentionWindow window;
  private final ReplicaRegistry replicas;
  private final CatalogState stored;
  private final Executor executor;
  private final Map<ReplicaId, Departure> departures = new ConcurrentHashMap<>();

  /** One from an earlier process counts from the start of this one. */
  private record Departure(ShardContent content, long nanos) {}

  /**
   * Reads the markers.
   *
   * @param stored the catalog that the volume had at the start
   * @param executor writes the markers, in order
   */
  DepartureTracker(
      ArrivalMarkers markers,
      RetentionWindow window,
      ReplicaRegistry replicas,
      CatalogState stored,
      Executor executor) {
    this.markers = markers;
    this.window = window;
    this.replicas = replicas;
    this.stored = stored;
    this.executor = executor;
    for (var id : markers.replicas()) {
      departures.put(id, now(ShardContent.ofNumber(markers.get(id))));
    }
  }

  private Departure now(ShardContent content) {
    return new Departure(content, window.nanoTime().getAsLong());
  }

  /**
   * Takes note of one step of the catalog. Does not block.
   *
   * @param isLive false while the peer catches up, when only its stored catalog describes its files
   */
  void follow(CatalogState before, CatalogState after, boolean isLive) {
    if (!isLive && stored.index() == 0) {
      return; // a peer that has joined again replays steps that its files have taken already
    }
    var self = window.self();
    for (var change : after.changesSince(before)) {
      for (var shard : change.shards()) {
        var id = change.entry().replica(shard);
        boolean isHere = after.stateAt(self, id).isPresent();
        if (isHere == before.stateAt(self, id).isPresent()) {
          continue;
        }
        (isLive ? before : stored)
            .collection(id.collection())
            .filter(entry -> !isHere && !OrphanSweeper.lacks(after, id) && isInSync(entry, id))
            .ifPresentOrElse(entry -> add(id, ShardContent.of(entry, shard)), () -> forget(id));
      }
    }
  }

  private boolean isInSync(CollectionEntry entry, ReplicaId id) {
    return entry.stateAt(window.self(), id.shard()).filter(ReplicaState::isActive).isPresent()
        && entry.runningRestore().isEmpty()
        && !replicas.isRolledBack(id);
  }

  private void add(ReplicaId id, ShardContent content) {
    departures.put(id, now(content));
    write(() -> {
      markers.delete(id);
      markers.raise(Map.of(id, content.toNumber()));
    });
  }

  void forget(ReplicaId id) {
    if (departures.remove(id) != null) {
      write(() -> markers.delete(id));
    }
  }

  private void write(Runnable change) {
    try {
      executor.execute(() -> {
        try {
          change.run();
        } catch (StorageException e) {
          LOG.warn("Cannot update the marker of a moved replica: {}", e.failure().describe());
        }
      });
    } catch (RejectedExecutionException _) {
      LOG.debug("Not updating the marker of a moved replica because the node is stopping");
    }
  }

  boolean hasLeftInSync(ReplicaId id) {
    return departures.containsKey(id);
  }

  /** Returns true if it has left in sync, and no restore or resharding has changed its shard. */
  boolean isWhole(ReplicaId id, CollectionEntry now) {
    var departure = departures.get(id);
    return departure != null && departure.content().equals(ShardContent.of(now, id.shard()));
  }

  /** Returns true if a replica's files must stay although another peer has all its writes. */
  boolean isRetained(ReplicaId id) {
    var departure = departures.get(id);
    return departure != null && window.covers(departure.nanos());
  }
}
