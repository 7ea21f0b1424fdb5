package io.sampo.cluster.collection.routing;

import io.sampo.storage.model.PeerId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The peers that are still to be asked to lead a write. One that is not ready gets a second turn
 * after all others, who may be gone.
 *
 * @param waiting at least one
 * @param deferred those that were given their second turn
 */
record LeaderQueue(List<PeerId> waiting, Set<PeerId> deferred) {
  LeaderQueue {
    waiting = List.copyOf(waiting);
    deferred = Set.copyOf(deferred);
  }

  static LeaderQueue of(List<PeerId> leaders) {
    return new LeaderQueue(leaders, Set.of());
  }

  /** Whose turn it is. */
  PeerId first() {
    return waiting.getFirst();
  }

  boolean hasNext() {
    return waiting.size() > 1;
  }

  /** Without the first, which has failed. */
  LeaderQueue skip() {
    return new LeaderQueue(waiting.subList(1, waiting.size()), deferred);
  }

  /** With the first at the end, unless this was its second turn. */
  LeaderQueue defer() {
    if (deferred.contains(first())) {
      return skip();
    }
    var later = new ArrayList<>(skip().waiting);
    later.add(first());
    var once = new HashSet<>(deferred);
    once.add(first());
    return new LeaderQueue(later, once);
  }
}
