package io.sampo.storage.search;

import io.sampo.storage.segment.SegmentView;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import io.sampo.storage.segment.scoring.QuantizationPolicy;
import java.util.ArrayList;
import java.util.List;

/**
 * Pools the candidates of several segments by quantized score and rescores only the best, so that
 * the number of original vectors read does not grow with the number of segments.
 */
final class CrossSegmentRescoringSearch implements SegmentSearchStrategy {
  private final NearestQuery query;
  private final List<OversampleAndRescoreSearch> segments;
  private final List<SegmentSearchTask> tasks;
  private final int wanted;

  /**
   * The rows with the best quantized scores, shared by all search tasks. Guarded by {@code this}.
   */
  private final TopHits candidates;

  private CrossSegmentRescoringSearch(
      NearestQuery query, List<SegmentView> views, List<OversampleAndRescoreSearch> segments) {
    this.query = query;
    this.segments = segments;
    tasks =
        SegmentSearchTask.of(
            segments.stream().map(OversampleAndRescoreSearch::estimating).toList());
    var search = query.search();
    wanted =
        segments.stream()
            .mapToInt(OversampleAndRescoreSearch::wanted)
            .reduce(QuantizationPolicy.oversampled(search.limit(), search.params()), Math::max);
    candidates =
        new TopHits(
            views, wanted, query.distance(), Float.NEGATIVE_INFINITY, query.deadline().memory());
  }

  /**
   * Combines the per-segment rescoring searches into one, which rescores only the best candidates
   * of the whole shard. The other searches are returned unchanged.
   */
  static List<SegmentSearchStrategy> pool(
      NearestQuery query, List<SegmentView> views, List<SegmentSearchStrategy> searchers) {
    var pooled = new ArrayList<OversampleAndRescoreSearch>();
    var result = new ArrayList<SegmentSearchStrategy>();
    for (var searcher : searchers) {
      if (searcher instanceof OversampleAndRescoreSearch rescoring) {
        pooled.add(rescoring);
      } else {
        result.add(searcher);
      }
    }
    if (!pooled.isEmpty()) {
      result.addFirst(new CrossSegmentRescoringSearch(query, views, pooled));
    }
    return result;
  }

  @Override
  public int size() {
    return tasks.size();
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
    float worst = Float.POSITIVE_INFINITY;
    for (var segment : segments) {
      query.deadline().check();
      worst = Math.min(worst, segment.rescore(candidates, best, tally));
    }
    // Equal vectors have another estimate in each segment, so those of one can fill the pool.
    boolean isTied = segments.size() > 1 && candidates.size() == wanted && worst >= best.floor();
    if (isTied) {
      for (var segment : segments) {
        best.drop(segment.segment());
        segment.search(0, segment.size(), best, tally);
      }
    }
    segments.forEach(segment -> segment.closeTie(best, tally));
  }

  @Override
  public void describe(SegmentReport report) {
    segments.forEach(segment -> segment.describe(report));
  }
}
