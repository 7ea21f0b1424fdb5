package io.sampo.storage.search;

import io.sampo.storage.model.Reservation;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.segment.SegmentView;
import io.sampo.storage.shard.ResultHeapSizeEstimator;
import io.sampo.storage.vector.SimilarityToScoreConverter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Collects the top {@code limit} rows in a min-heap. Scores tie if clients see them as equal, and
 * then have the order of {@link ScoredPoint#bestFirst}. Not thread-safe.
 */
final class TopHits {
  private static final int INITIAL = 64;

  /** The relative error by which rounding alone can put a bound below its score. */
  private static final float ROUNDING = 1e-5f;

  /** A tie is large once this many different vectors have competed for its last place. */
  private static final int LARGE_TIE = 8;

  private static final long ENTRY_BYTES = Float.BYTES + 2 * Integer.BYTES;

  private final List<SegmentView> views;
  private final int limit;
  private final Distance scale;
  private final float atLeast;
  private final Reservation memory;
  private float[] scores;
  private int[] segments;
  private int[] rows;
  private int size;
  private float floor;
  private float boundFloor;

  /** The lowest bound and the highest score of the hits that have exceeded their bounds. */
  private float exceededBound = Float.POSITIVE_INFINITY;

  private float exceedingScore = Float.NEGATIVE_INFINITY;

  /** The highest score that rows may have which an approximate search has left out of a tie. */
  private float openTie = Float.NEGATIVE_INFINITY;

  /** The different vectors that scans have offered with the score of the last hit. */
  private int tiedVectors;

  /** The bound of the latest of them, which its copies share. */
  private float tiedBound = Float.NaN;

  /** Creates a collector without memory accounting, for small limits. */
  TopHits(List<SegmentView> views, int limit, Distance scale, float atLeast) {
    this(views, limit, scale, atLeast, Reservation.UNLIMITED);
  }

  /**
   * Creates a collector.
   *
   * @param scale the metric as whose similarities the scores are shown
   * @param atLeast the minimum score of a hit
   * @param memory charged for the hits actually collected, not for the limit
   */
  TopHits(List<SegmentView> views, int limit, Distance scale, float atLeast, Reservation memory) {
    this.memory = memory;
    this.views = views;
    this.limit = limit;
    this.scale = scale;
    this.atLeast = atLeast;
    setFloor(atLeast);
    var capacity = Math.min(limit, INITIAL);
    scores = new float[capacity];
    segments = new int[capacity];
    rows = new int[capacity];
  }

  /**
   * Creates an empty collector for the same segments. It keeps up to {@code most} hits and has no
   * minimum score.
   */
  TopHits another(int most) {
    return new TopHits(views, most, scale, Float.NEGATIVE_INFINITY, memory);
  }

  /** Returns the minimum competitive score. */
  float floor() {
    return floor;
  }

  /** Returns the value that the estimated upper bound of a row must exceed to be worth scoring. */
  float boundFloor() {
    return boundFloor;
  }

  private void setFloor(float score) {
    if (score != floor) {
      tiedVectors = 0;
    }
    floor = score;
    float least = exceedingScore < floor ? floor : Math.min(floor, exceededBound);
    boundFloor = Math.nextDown(least - ROUNDING * Math.abs(least));
  }

  int size() {
    return size;
  }

  float score(int index) {
    return scores[index];
  }

  SegmentView view(int index) {
    return views.get(segments[index]);
  }

  int segment(int index) {
    return segments[index];
  }

  int row(int index) {
    return rows[index];
  }

  /** Adds a row if it is among the best so far. A score that is not finite is no hit. */
  void offer(float exact, int segment, int row) {
    if (exact < floor || !Float.isFinite(exact)) {
      return;
    }
    float score = SimilarityToScoreConverter.lowestEqual(scale, exact);
    if (size < limit) {
      if (size == scores.length) {
        var larger = (int) Math.min(limit, 2L * size);
        memory.grow((larger - size) * ENTRY_BYTES);
        scores = Arrays.copyOf(scores, larger);
        segments = Arrays.copyOf(segments, larger);
        rows = Arrays.copyOf(rows, larger);
      }
      set(size, score, segment, row);
      up(size++);
    } else if (isBetter(score, segment, row, 0)) {
      set(0, score, segment, row);
      down();
    }
    if (size == limit) {
      setFloor(Math.max(atLeast, scores[0]));
    }
  }

  /**
   * Adds a row that a scan has scored because of this bound. If that was too low, the copies of the
   * row's vector have it too, and the {@link #boundFloor} lets them in.
   */
  void offer(float score, int segment, int row, float bound) {
    if (score > bound && score >= floor) {
      exceededBound = exceedingScore < floor ? bound : Math.min(exceededBound, bound);
      exceedingScore = Math.max(exceedingScore, score);
    }
    if (bound != tiedBound && tiesWithLastHit(score)) {
      tiedBound = bound;
      tiedVectors++;
    }
    offer(score, segment, row);
  }

  private boolean tiesWithLastHit(float score) {
    return size == limit
        && score >= floor
        && SimilarityToScoreConverter.lowestEqual(scale, score) == floor;
  }

  /**
   * Returns true if scans have found many different vectors that tie with the last hit. Each is as
   * likely to be missed as a last hit, and one miss shifts all later pages, so a scan must then
   * apply the strict margin. Copies of one vector do not count, because they are found together.
   */
  boolean endsInLargeTie() {
    return tiedVectors >= LARGE_TIE;
  }

  /** Adds the best accepted ones of {@code count} ascending rows that have the same score. */
  void offerEqual(
      float score, int segment, int count, IntUnaryOperator rowAt, IntPredicate accepted) {
    boolean isInIdOrder = views.get(segment).segment().order().isSorted();
    for (int i = 0; i < count; i++) {
      int row = rowAt.applyAsInt(scale.largerIsBetter() ? count - 1 - i : i);
      if (!admits(score, segment, row)) {
        if (isInIdOrder) {
          return;
        }
      } else if (accepted.test(row)) {
        offer(score, segment, row);
      }
    }
  }

  /** Records that a search has had to choose among rows with this score by their estimates. */
  void markOpenTie(float score) {
    openTie = Math.max(openTie, score);
  }

  /** Returns true if only an exact search can tell which rows tie with the last hit. */
  boolean endsInOpenTie() {
    return openTie > Float.NEGATIVE_INFINITY && openTie >= floor;
  }

  /** Returns true if a row with this score would be among the best so far. */
  boolean admits(float score, int segment, int row) {
    return size < limit
        || isBetter(SimilarityToScoreConverter.lowestEqual(scale, score), segment, row, 0);
  }

  private void set(int index, float score, int segment, int row) {
    scores[index] = score;
    segments[index] = segment;
    rows[index] = row;
  }

  private boolean isBetter(float score, int segment, int row, int other) {
    if (score != scores[other]) {
      return Float.compare(score, scores[other]) > 0;
    }
    var ids =
        views
            .get(segment)
            .segment()
            .rows()
            .compareIds(row, view(other).segment().rows(), rows[other]);
    return scale.largerIsBetter() ? ids > 0 : ids < 0;
  }

  private boolean isBetter(int index, int other) {
    return isBetter(scores[index], segments[index], rows[index], other);
  }

  private void swap(int a, int b) {
    var score = scores[a];
    var segment = segments[a];
    var row = rows[a];
    set(a, scores[b], segments[b], rows[b]);
    set(b, score, segment, row);
  }

  private void up(int from) {
    int at = from;
    while (at > 0 && isBetter((at - 1) / 2, at)) {
      swap(at, (at - 1) / 2);
      at = (at - 1) / 2;
    }
  }

  private void down() {
    int at = 0;
    while (true) {
      var worst = at;
      for (int child = 2 * at + 1; child <= 2 * at + 2 && child < size; child++) {
        if (isBetter(worst, child)) {
          worst = child;
        }
      }
      if (worst == at) {
        return;
      }
      swap(at, worst);
      at = worst;
    }
  }

  /** Returns the number of hits from the given segment. */
  int countOf(int segment) {
    int count = 0;
    for (int i = 0; i < size; i++) {
      count += segments[i] == segment ? 1 : 0;
    }
    return count;
  }

  /** Removes the hits of the given segment. */
  void drop(int segment) {
    int all = size;
    size = 0;
    setFloor(atLeast);
    for (int i = 0; i < all; i++) {
      if (segments[i] != segment) {
        offer(scores[i], segments[i], rows[i]);
      }
    }
  }

  /** Merges in the hits of another task of the same search. */
  void addAll(TopHits other) {
    markOpenTie(other.openTie);
    for (int i = 0; i < other.size; i++) {
      offer(other.scores[i], other.segments[i], other.rows[i]);
    }
  }

  /** Sorts the hits, best first. No more hits may be offered afterwards. */
  void sort() {
    int all = size;
    while (size > 1) {
      size--;
      swap(0, size);
      down();
    }
    size = all;
  }

  /** Sorts the hits, and returns those that beat the threshold with the scores that clients see. */
  List<ScoredPoint> toPoints(@Nullable Float threshold) {
    memory.grow(size * ResultHeapSizeEstimator.RANKED_HIT_BYTES);
    var points = new ArrayList<ScoredPoint>(size);
    sort();
    for (int i = 0; i < size; i++) {
      float score = SimilarityToScoreConverter.displayed(scale, scores[i]);
      if (threshold == null || SimilarityToScoreConverter.beats(scale, score, threshold)) {
        var id = view(i).returnedId(rows[i]);
        points.add(new ScoredPoint(id, view(i).version(rows[i]), score, null, null, null, null));
      }
    }
    return points;
  }
}
