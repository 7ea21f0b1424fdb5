package io.sampo.storage.search;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * The rows of a shard's cold segments that have the best estimates. Rows of a segment with the same
 * estimate and error are taken for copies of one vector, and share one place, so that they cannot
 * displace all other rows. Thread-safe.
 */
final class ColdCandidates {
  /** The heap of a candidate and of the references to it. */
  static final long ENTRY_BYTES = 96;

  private static final Comparator<Candidate> WORST_FIRST =
      (one, other) -> {
        int order = Float.compare(one.rank(), other.rank());
        order = order != 0 ? order : Integer.compare(one.segment.index(), other.segment.index());
        return order != 0 ? order : Integer.compare(one.row, other.row);
      };

  /** A vector whose score is known only from its code. Those of copies are equal. */
  static final class Candidate {
    private final ColdSegment segment;
    private final int row;
    private final float estimate;
    private final float standardError;

    /** All of its rows, or {@code null} while it has only one. */
    private @Nullable RoaringBitmap rows;

    Candidate(ColdSegment segment, int row, float estimate, float standardError) {
      this.segment = segment;
      this.row = row;
      this.estimate = estimate;
      this.standardError = standardError;
    }

    ColdSegment segment() {
      return segment;
    }

    /** Returns one of its rows. */
    int row() {
      return row;
    }

    @Nullable RoaringBitmap rows() {
      return rows;
    }

    float standardError() {
      return standardError;
    }

    private void addCopy(int copy) {
      if (rows == null) {
        rows = RoaringBitmap.bitmapOf(row);
      }
      rows.add(copy);
    }

    @Override
    public boolean equals(@Nullable Object object) {
      return object instanceof Candidate other
          && segment == other.segment
          && Float.compare(estimate, other.estimate) == 0
          && Float.compare(standardError, other.standardError) == 0;
    }

    @Override
    public int hashCode() {
      return 31 * Float.hashCode(estimate) + Float.hashCode(standardError);
    }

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
  private final Map<Candidate, Candidate> queued = new HashMap<>();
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
      var original = queued.putIfAbsent(candidate, candidate);
      if (original != null) {
        original.addCopy(candidate.row);
        return;
      }
      queue.add(candidate);
      if (queue.size() > capacity) {
        queued.remove(queue.remove());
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
