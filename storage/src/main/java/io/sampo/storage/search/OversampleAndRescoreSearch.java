package io.sampo.storage.search;

import io.sampo.storage.model.ProfileDetail;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import io.sampo.storage.segment.VectorFieldStorage;
import io.sampo.storage.segment.scoring.SearchCostModel;

/**
 * Oversamples candidates by quantized score and rescores them with the original vectors.
 *
 * @param wanted number of candidates to rescore
 * @param query the preprocessed query vector
 * @param segment index of the segment in the searched list, recorded in hits
 */
record OversampleAndRescoreSearch(
    SegmentSearchStrategy estimating,
    int wanted,
    VectorFieldStorage vectors,
    VectorValue query,
    int segment)
    implements SegmentSearchStrategy {
  /**
   * Minimum rows that a parallel task scans for each candidate that it rescores. Every task
   * rescores its own candidates, so smaller tasks would together read most original vectors.
   */
  private static final long MIN_ROWS_PER_CANDIDATE = 32;

  @Override
  public int size() {
    return estimating.size();
  }

  @Override
  public int unitsPerTask() {
    return Math.max(
        estimating.unitsPerTask(), (int) Math.min(size(), MIN_ROWS_PER_CANDIDATE * wanted));
  }

  @Override
  public long costNanos() {
    return estimating.costNanos() + SearchCostModel.rows(wanted, vectors.averageBytes(), false);
  }

  @Override
  public void finish(TopHits best, UsageCounter tally) {
    if (estimating instanceof GraphSearch walk && walk.isTooNarrow(best)) {
      best.drop(segment);
      new OversampleAndRescoreSearch(walk.widest(), wanted, vectors, query, segment)
          .search(0, 1, best, tally);
    }
  }

  @Override
  public void search(int from, int to, TopHits hits, UsageCounter tally) {
    var estimated = hits.another(wanted);
    estimating.search(from, to, estimated, tally);
    rescore(estimated, hits, tally);
  }

  /** Scores those candidates that are in this segment, and offers them to {@code hits}. */
  void rescore(TopHits candidates, TopHits hits, UsageCounter tally) {
    var scorer = vectors.scorer(query);
    for (int i = 0; i < candidates.size(); i++) {
      if (candidates.segment(i) == segment) {
        hits.offer(scorer.score(candidates.row(i)), segment, candidates.row(i));
        tally.vectorsCompared(vectors.averageBytes());
      }
    }
  }

  @Override
  public void describe(SegmentReport report) {
    estimating.describe(report);
    report.last().set(ProfileDetail.RESCORED_ROWS, wanted);
  }
}
