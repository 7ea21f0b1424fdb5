package io.sampo.cluster.data.collection.routing;

import io.sampo.storage.model.PeerId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The remaining candidates to lead a write, in order. A peer that is not ready is retried once
 * after all others, since those may be down.
 *
 * @param waiting the candidates; never empty
 * @param deferred the peers that were already moved to the end
 */
record LeaderCandidates(List<PeerId> waiting, Set<PeerId> deferred) {
  LeaderCandidates {
    waiting = List.copyOf(waiting);
    deferred = Set.copyOf(deferred);
  }

  static LeaderCandidates of(List<PeerId> leaders) {
    return new LeaderCandidates(leaders, Set.of());
  }

  PeerId first() {
    return waiting.getFirst();
  }

  boolean hasNext() {
    return waiting.size() > 1;
  }

  /** Returns the queue without its first candidate, which has failed. */
  LeaderCandidates skip() {
    return new LeaderCandidates(waiting.subList(1, waiting.size()), deferred);
  }

  /** Moves the first candidate to the end, or drops it if it was already deferred once. */
  LeaderCandidates defer() {
    if (deferred.contains(first())) {
      return skip();
    }
    var later = new ArrayList<>(skip().waiting);
    later.add(first());
    var once = new HashSet<>(deferred);
    once.add(first());
    return new LeaderCandidates(later, once);
  }
}
