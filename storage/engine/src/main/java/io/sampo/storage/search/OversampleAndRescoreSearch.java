package io.sampo.storage.search;

import io.sampo.storage.model.ProfileDetail;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import io.sampo.storage.segment.VectorFieldStorage;
import io.sampo.storage.segment.scoring.SearchCostModel;
import java.util.HashSet;
import org.jspecify.annotations.Nullable;

/**
 * Oversamples candidates by quantized score and rescores them with the original vectors.
 *
 * @param exact the fallback for a tie of more vectors than there are candidates
 * @param wanted number of candidates to rescore
 * @param query the preprocessed query vector
 * @param segment index of the segment in the searched list, recorded in hits
 * @param fallback {@code null} if no other rows than the candidates may be read
 */
record OversampleAndRescoreSearch(
    SegmentSearchStrategy estimating,
    SegmentSearchStrategy exact,
    int wanted,
    VectorFieldStorage vectors,
    VectorValue query,
    int segment,
    @Nullable UnquantizedFallback fallback)
    implements SegmentSearchStrategy {
  /**
   * Minimum rows that a parallel task scans for each candidate that it rescores. Every task
   * rescores its own candidates, so smaller tasks would together read most original vectors.
   */
  private static final long MIN_ROWS_PER_CANDIDATE = 32;

  /** Fewer vectors tie by chance, and a tie beyond the spare candidates has at least this many. */
  private static final int MIN_TIED_VECTORS = 3;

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
      new OversampleAndRescoreSearch(
              walk.widest(), exact, wanted, vectors, query, segment, fallback)
          .search(0, 1, best, tally);
    }
    if (fallback == null || !fallback.repeat(segment, best, tally)) {
      closeTie(best, tally);
    }
  }

  void closeTie(TopHits best, UsageCounter tally) {
    if (best.endsInOpenTie()) {
      best.drop(segment);
      exact.search(0, exact.size(), best, tally);
    }
  }

  @Override
  public void search(int from, int to, TopHits hits, UsageCounter tally) {
    var estimated = hits.another(wanted);
    estimating.search(from, to, estimated, tally);
    var _ = rescore(estimated, hits, tally);
  }

  /** Offers this segment's candidates with their exact scores, and returns the lowest of those. */
  float rescore(TopHits candidates, TopHits hits, UsageCounter tally) {
    var scorer = vectors.scorer(query);
    float worst = Float.POSITIVE_INFINITY;
    float lowestEstimate = Float.POSITIVE_INFINITY;
    double squaredErrors = 0;
    var estimatesOfWorst = new HashSet<Float>(); // copies of one vector have the same
    for (int i = 0; i < candidates.size(); i++) {
      if (candidates.segment(i) == segment) {
        float score = scorer.score(candidates.row(i));
        hits.offer(score, segment, candidates.row(i));
        tally.vectorsCompared(vectors.averageBytes());
        lowestEstimate = Math.min(lowestEstimate, candidates.score(i));
        squaredErrors += Math.pow(score - candidates.score(i), 2);
        if (score < worst) {
          worst = score;
          estimatesOfWorst.clear();
        }
        if (score == worst) {
          estimatesOfWorst.add(candidates.score(i));
        }
      }
    }
    if (candidates.size() >= wanted && estimatesOfWorst.size() >= MIN_TIED_VECTORS) {
      hits.markOpenTie(worst);
    }
    if (candidates.size() >= wanted && fallback != null) {
      fallback.onRescored(lowestEstimate, Math.sqrt(squaredErrors / wanted));
    }
    return worst;
  }

  @Override
  public void describe(SegmentReport report) {
    var repeated = fallback == null ? null : fallback.repeated();
    if (repeated != null) {
      repeated.describe(report);
      return;
    }
    estimating.describe(report);
    report.last().set(ProfileDetail.RESCORED_ROWS, wanted);
  }
}
