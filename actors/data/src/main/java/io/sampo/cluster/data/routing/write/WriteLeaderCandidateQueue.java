package io.sampo.cluster.data.routing.write;

import io.sampo.storage.model.PeerId;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The queue of peers still to be tried as the leader for a write. A peer that is not ready moves to
 * the end for one more attempt, because the other peers may be down.
 *
 * @param waiting the candidates; never empty
 * @param deferred the peers that were already moved to the end
 * @param dropped the peers that were not ready twice
 */
record WriteLeaderCandidateQueue(List<PeerId> waiting, Set<PeerId> deferred, List<PeerId> dropped) {
  WriteLeaderCandidateQueue {
    waiting = List.copyOf(waiting);
    deferred = Set.copyOf(deferred);
    dropped = List.copyOf(dropped);
  }

  static WriteLeaderCandidateQueue of(List<PeerId> leaders) {
    return new WriteLeaderCandidateQueue(leaders, Set.of(), List.of());
  }

  PeerId first() {
    return waiting.getFirst();
  }

  boolean hasNext() {
    return waiting.size() > 1;
  }

  /** Returns the queue without its first candidate, which has failed. */
  WriteLeaderCandidateQueue skip() {
    assert hasNext() : "the last candidate is deferred or skipped";
    return new WriteLeaderCandidateQueue(waiting.subList(1, waiting.size()), deferred, dropped);
  }

  /** Returns the queue with its dropped candidates at the end. */
  WriteLeaderCandidateQueue restore() {
    return new WriteLeaderCandidateQueue(concat(waiting, dropped), deferred, List.of());
  }

  /** Moves the first candidate to the end, or drops it if it was already deferred once. */
  WriteLeaderCandidateQueue defer() {
    if (deferred.contains(first())) {
      return new WriteLeaderCandidateQueue(
          skip().waiting, deferred, concat(dropped, List.of(first())));
    }
    var once = new HashSet<>(deferred);
    once.add(first());
    return new WriteLeaderCandidateQueue(concat(skip().waiting, List.of(first())), once, dropped);
  }

  private static List<PeerId> concat(List<PeerId> head, List<PeerId> tail) {
    return Stream.concat(head.stream(), tail.stream()).toList();
  }
}
