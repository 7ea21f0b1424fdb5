package io.sampo.storage.search;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/** The rows of a shard's cold segments that have the best estimates. Thread-safe. */
final class ColdCandidates {
  /** The heap of a candidate and of the references to it. */
  static final long ENTRY_BYTES = 48;

  private static final Comparator<Candidate> WORST_FIRST =
      Comparator.<Candidate>comparingDouble(Candidate::rank)
          .thenComparingInt(candidate -> candidate.segment.index())
          .thenComparingInt(Candidate::row);

  /** A row whose score is known only from its code. */
  record Candidate(ColdSegment segment, int row, float estimate, float standardError) {
    /** Returns the score that it exceeds only if its estimate is this many errors too low. */
    float bound(float errors) {
      return estimate + errors * standardError;
    }

    /** Orders candidates. A coarser estimate leaves more hope. */
    float rank() {
      return bound(1);
    }
  }

  private final int capacity;
  private final PriorityQueue<Candidate> queue = new PriorityQueue<>(WORST_FIRST);
  private volatile boolean isPartial;
  private volatile float floor = Float.NEGATIVE_INFINITY;

  ColdCandidates(int capacity) {
    this.capacity = capacity;
  }

  /** Returns the {@link Candidate#rank} that a further candidate must exceed. */
  float floor() {
    return floor;
  }

  /** Returns true if rows with worse estimates may be missing. */
  boolean isPartial() {
    return isPartial || floor > Float.NEGATIVE_INFINITY;
  }

  /** Records that a segment has offered only its best rows. */
  void markPartial() {
    isPartial = true;
  }

  synchronized void offer(Candidate candidate) {
    if (!(candidate.rank() < floor)) {
      queue.add(candidate);
      if (queue.size() > capacity) {
        queue.remove();
        floor = queue.element().rank();
      }
    }
  }

  /** Returns the candidates, best first. */
  synchronized List<Candidate> sorted() {
    var sorted = new ArrayList<>(queue);
    sorted.sort(WORST_FIRST.reversed());
    return sorted;
  }
}
