package io.sampo.storage.search;

import io.sampo.storage.segment.QuantizationPolicy;
import io.sampo.storage.segment.SegmentView;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import java.util.ArrayList;
import java.util.List;

/**
 * Pools the candidates of several segments by quantized score and rescores only the best, so that
 * the number of original vectors read does not grow with the number of segments.
 */
final class ShardRescoring implements SegmentSearchStrategy {
  private final NearestQuery query;
  private final List<Rescoring> segments;
  private final List<SearchTask> tasks;
  private final int wanted;

  /** The best rows by estimate, shared by all tasks. Guarded by {@code this}. */
  private final TopHits candidates;

  private ShardRescoring(NearestQuery query, List<SegmentView> views, List<Rescoring> segments) {
    this.query = query;
    this.segments = segments;
    tasks = SearchTask.of(segments.stream().map(Rescoring::estimating).toList());
    var search = query.search();
    wanted =
        segments.stream()
            .mapToInt(Rescoring::wanted)
            .reduce(QuantizationPolicy.oversampled(search.limit(), search.params()), Math::max);
    candidates =
        new TopHits(
            views,
            wanted,
            query.distance().largerIsBetter(),
            Float.NEGATIVE_INFINITY,
            query.deadline().memory());
  }

  /**
   * Replaces all {@code Rescoring} searchers with one that pools their candidates, and returns it
   * together with the other searchers.
   */
  static List<SegmentSearchStrategy> pool(
      NearestQuery query, List<SegmentView> views, List<SegmentSearchStrategy> searchers) {
    var pooled = new ArrayList<Rescoring>();
    var result = new ArrayList<SegmentSearchStrategy>();
    for (var searcher : searchers) {
      if (searcher instanceof Rescoring rescoring) {
        pooled.add(rescoring);
      } else {
        result.add(searcher);
      }
    }
    if (!pooled.isEmpty()) {
      result.addFirst(new ShardRescoring(query, views, pooled));
    }
    return result;
  }

  @Override
  public int size() {
    return tasks.size();
  }

  @Override
  public int unitsPerTask() {
    return 1;
  }

  @Override
  public long costNanos() {
    return segments.stream().mapToLong(segment -> segment.estimating().costNanos()).sum();
  }

  @Override
  public void search(int from, int to, TopHits hits, UsageCounter tally) {
    var found = hits.another(wanted);
    tasks
        .subList(from, to)
        .forEach(task -> task.searcher().search(task.from(), task.to(), found, tally));
    synchronized (this) {
      candidates.addAll(found);
    }
  }

  @Override
  public synchronized void finish(TopHits best, UsageCounter tally) {
    segments.forEach(segment -> segment.estimating().finish(candidates, tally));
    for (var segment : segments) {
      query.deadline().check();
      segment.rescore(candidates, best, tally);
    }
  }
}
