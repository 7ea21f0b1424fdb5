package io.sampo.storage.search;

import io.sampo.storage.filter.FilterPlan;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.segment.SegmentView;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.RandomSampleOrder;
import io.sampo.storage.shard.ResultHeapSizeEstimator;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/**
 * Samples matching points in a pseudo-random order given by a seed. Tests the filter only on rows
 * that would enter the sample. Not thread-safe.
 */
final class RandomPointSampler {
  private static final int CHECK_EVERY = 1 << 12;

  private final long seed;
  private final int limit;
  private final PriorityQueue<Chosen> chosen =
      new PriorityQueue<>(Comparator.comparingLong(Chosen::place).reversed());

  RandomPointSampler(long seed, int limit) {
    this.seed = seed;
    this.limit = limit;
  }

  private record Chosen(long place, ScoredPoint point) {}

  List<ScoredPoint> of(
      List<SegmentView> views, Filter filter, Deadline deadline, UsageCounter tally) {
    for (var view : views) {
      if (limit > 0) {
        add(
            view,
            new FilterMatchingRows(view, FilterPlan.of(filter, view, deadline), tally),
            deadline);
      }
    }
    var points = new ArrayList<ScoredPoint>(chosen.size());
    while (!chosen.isEmpty()) {
      points.add(chosen.remove().point());
    }
    return points.reversed();
  }

  private void add(SegmentView view, FilterMatchingRows matching, Deadline deadline) {
    int seen = 0;
    for (int row = matching.nextCandidate(0);
        row < view.bound();
        row = matching.nextCandidate(row + 1)) {
      if ((seen++ & (CHECK_EVERY - 1)) == 0) {
        deadline.check();
      }
      var id = view.id(row);
      long place = RandomSampleOrder.place(seed, id);
      boolean isFull = chosen.size() == limit;
      if ((!isFull || place < chosen.element().place()) && matching.candidateMatches(row)) {
        if (isFull) {
          chosen.remove();
        } else {
          deadline.memory().grow(ResultHeapSizeEstimator.RANKED_HIT_BYTES);
        }
        chosen.add(new Chosen(place, ScoredPoint.unscored(id)));
      }
    }
  }
}
