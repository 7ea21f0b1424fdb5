package io.sampo.cluster.data.routing;

import io.sampo.storage.model.PeerId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The queue of peers still to be tried as the leader for a write. A peer that is not ready moves to
 * the end for one more attempt, because the other peers may be down.
 *
 * @param waiting the candidates; never empty
 * @param deferred the peers that were already moved to the end
 */
record WriteLeaderCandidateQueue(List<PeerId> waiting, Set<PeerId> deferred) {
  WriteLeaderCandidateQueue {
    waiting = List.copyOf(waiting);
    deferred = Set.copyOf(deferred);
  }

  static WriteLeaderCandidateQueue of(List<PeerId> leaders) {
    return new WriteLeaderCandidateQueue(leaders, Set.of());
  }

  PeerId first() {
    return waiting.getFirst();
  }

  boolean hasNext() {
    return waiting.size() > 1;
  }

  /** Returns the queue without its first candidate, which has failed. */
  WriteLeaderCandidateQueue skip() {
    return new WriteLeaderCandidateQueue(waiting.subList(1, waiting.size()), deferred);
  }

  /** Moves the first candidate to the end, or drops it if it was already deferred once. */
  WriteLeaderCandidateQueue defer() {
    if (deferred.contains(first())) {
      return skip();
    }
    var later = new ArrayList<>(skip().waiting);
    later.add(first());
    var once = new HashSet<>(deferred);
    once.add(first());
    return new WriteLeaderCandidateQueue(later, once);
  }
}
