package io.sampo.storage.search;

import io.sampo.storage.filter.FilterPlan;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.segment.SegmentView;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.RandomSampleOrder;
import io.sampo.storage.shard.ResultHeapSizeEstimator;
import io.sampo.storage.shard.ShardReadRequest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.longlong.Roaring64NavigableMap;

/**
 * Samples the matching points of a shard. Each point has a random key, and the sample is those with
 * the lowest keys, so the samples of several shards merge into a uniform one. Not thread-safe.
 */
final class RandomPointSampler {
  /** A draw costs about as much as hashing this many ids. */
  private static final int ROWS_PER_DRAW = 16;

  /** Drawing starts only if it can test this many rows for each hit. */
  private static final int MIN_DRAWS_PER_HIT = 4;

  private static final int CHECK_EVERY = 256;

  private final long seed;
  private final int limit;
  private final boolean mayDraw;
  private final Deadline deadline;
  private final List<Candidates> segments;

  private record Candidates(SegmentView view, FilterMatchingRows matching, long count) {}

  private record Chosen(long place, PointId id) {}

  RandomPointSampler(
      ShardReadRequest.Sample request,
      List<SegmentView> views,
      Deadline deadline,
      UsageCounter tally) {
    seed = request.seed();
    limit = request.limit();
    mayDraw = request.mayDraw();
    this.deadline = deadline;
    segments = new ArrayList<>();
    for (var view : views) {
      if (limit > 0 && view.bound() > 0) {
        var matching =
            new FilterMatchingRows(view, FilterPlan.of(request.filter(), view, deadline), tally);
        segments.add(new Candidates(view, matching, matching.candidateCount()));
      }
    }
  }

  List<ScoredPoint> run() {
    long population = segments.stream().mapToLong(Candidates::count).sum();
    if (mayDraw && population / ROWS_PER_DRAW > (long) MIN_DRAWS_PER_HIT * limit) {
      var drawn = draw(population);
      if (drawn.size() == limit) {
        return drawn;
      }
    }
    return hashAll();
  }

  /**
   * Draws candidates without replacement, each with the lowest of the keys that remain. Returns too
   * few points if matches are so rare that a pass over all candidates is cheaper.
   */
  private List<ScoredPoint> draw(long population) {
    // All shards get the same seed, but their keys must be independent.
    long ownSeed = RandomSampleOrder.place(seed, segments.getFirst().view().id(0));
    long used = 0;
    var drawn = new Roaring64NavigableMap();
    var points = new ArrayList<ScoredPoint>();
    double exponential = 0;
    for (long draws = 0; draws < population / ROWS_PER_DRAW && points.size() < limit; draws++) {
      if (draws % CHECK_EVERY == 0) {
        deadline.check();
      }
      long index;
      do {
        index = (long) (RandomSampleOrder.uniform(ownSeed, used++) * population);
      } while (drawn.contains(index));
      drawn.addLong(index);
      exponential -=
          Math.log1p(-RandomSampleOrder.uniform(ownSeed, used++)) / (double) (population - draws);
      var id = matchAt(index);
      if (id != null) {
        deadline.memory().grow(ResultHeapSizeEstimator.RANKED_HIT_BYTES);
        points.add(ScoredPoint.unscored(id).with((float) -Math.expm1(-exponential)));
      }
    }
    return points;
  }

  /** Returns the id of the candidate with this index among all segments, if it matches. */
  private @Nullable PointId matchAt(long index) {
    int segment = 0;
    long rest = index;
    while (rest >= segments.get(segment).count()) {
      rest -= segments.get(segment++).count();
    }
    var view = segments.get(segment).view();
    var matching = segments.get(segment).matching();
    var rows = matching.candidates();
    int row = rows == null ? (int) rest : rows.select((int) rest);
    return row < view.bound() && matching.candidateMatches(row) ? view.returnedId(row) : null;
  }

  /** Takes the keys from the ids. Tests the filter only on rows that would enter the sample. */
  private List<ScoredPoint> hashAll() {
    var chosen = new PriorityQueue<>(Comparator.comparingLong(Chosen::place).reversed());
    for (var segment : segments) {
      segment.matching().forEachCandidate(deadline, row -> offer(segment, row, chosen));
    }
    return chosen.stream()
        .sorted(Comparator.comparingLong(Chosen::place))
        .map(one -> ScoredPoint.unscored(one.id()))
        .toList();
  }

  private void offer(Candidates segment, int row, PriorityQueue<Chosen> chosen) {
    var id = segment.view().id(row);
    long place = RandomSampleOrder.place(seed, id);
    boolean isFull = chosen.size() == limit;
    if ((!isFull || place < chosen.element().place()) && segment.matching().candidateMatches(row)) {
      if (isFull) {
        chosen.remove();
      } else {
        deadline.memory().grow(ResultHeapSizeEstimator.RANKED_HIT_BYTES);
      }
      chosen.add(new Chosen(place, segment.view().returnedId(row)));
    }
  }
}
