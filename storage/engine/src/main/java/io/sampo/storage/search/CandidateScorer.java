package io.sampo.storage.search;

import static io.sampo.storage.quantization.BinaryQuantizedBlockEncoder.BLOCK;

import io.sampo.storage.index.graph.QuantizedQueryScorer;
import io.sampo.storage.quantization.QuantizedQuery;
import io.sampo.storage.segment.RowScorer;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Turns the rows that their 1-bit codes could not rule out into hits. The 4-bit codes rule out most
 * of them. A filter that reads payloads costs more than an exact score, and is tested last. Not
 * thread-safe.
 */
final class CandidateScorer {
  /** Rows whose 4-bit codes are fetched together, so that their cache misses overlap. */
  private static final int PENDING_ROWS = 32;

  /**
   * Standard errors by which a 4-bit estimate must miss the hits. One in three million is wrong.
   */
  private static final float ERROR_MARGIN = 5;

  private final CodedSegment target;
  private final FilterMatchingRows matching;
  private final TopHits hits;
  private final UsageCounter tally;
  private final boolean isComplete;
  private final RowScorer scorer;
  private final @Nullable QuantizedQueryScorer fourBits;
  private final int[] pending = new int[PENDING_ROWS];
  private final float[] bounds = new float[PENDING_ROWS];
  private final float[] estimates = new float[PENDING_ROWS];
  private int count;

  CandidateScorer(
      CodedSegment target, FilterMatchingRows matching, TopHits hits, UsageCounter tally) {
    this.target = target;
    this.matching = matching;
    this.hits = hits;
    this.tally = tally;
    var vectors = target.segment().vectors();
    isComplete = vectors.allHave(target.segment().bound());
    scorer = vectors.scorer(target.query().vector());
    var graph = vectors.graph();
    var codes = graph == null ? null : graph.pruningVectors();
    fourBits =
        codes == null
            ? null
            : new QuantizedQueryScorer(codes, new QuantizedQuery(codes, target.query().dense()));
  }

  /** Returns true if 4-bit codes rule out most rows that are added in vain. */
  boolean isPruned() {
    return fourBits != null;
  }

  /** Returns true if a candidate of the filter has a vector, is live and matches. */
  boolean isWanted(int row) {
    return hasVector(row) && matching.candidateMatches(row);
  }

  private boolean hasVector(int row) {
    return isComplete || target.segment().hasVector(row);
  }

  /** Offers a wanted row with its exact score. */
  void offer(int row, float bound) {
    hits.offer(score(row), target.segment().index(), row, bound);
  }

  private float score(int row) {
    tally.vectorsCompared(target.store().strideBytes());
    return scorer.score(row);
  }

  /** Adds a candidate of the filter. Rows must ascend, and end with {@link #finish}. */
  void add(int row, float bound) {
    if (hits.floor() == Float.NEGATIVE_INFINITY) {
      // Until the hits are full, no score rules a row out.
      if (isWanted(row)) {
        offer(row, bound);
      }
    } else if (matching.isCostly() ? hasVector(row) : isWanted(row)) {
      bounds[count] = bound;
      pending[count++] = row;
      if (count == pending.length || fourBits == null) {
        flush();
      }
    }
  }

  /**
   * Scores the pending rows. If the hits then {@linkplain TopHits#endsInLargeTie end in a large
   * tie}, also scores the skipped rows that the strict margin does not rule out.
   *
   * @param first the first code of the first block
   * @param skipped the candidates of each block that have been neither offered nor added
   * @param rowOfCode maps an index in the target's table to its row
   */
  void finish(int first, int[] skipped, IntUnaryOperator rowOfCode) {
    flush();
    if (!hits.endsInLargeTie() || target.errors() >= SearchPlan.STRICT_ERROR_MARGIN) {
      return;
    }
    var estimator = new BlockEstimator(target.withErrors(SearchPlan.STRICT_ERROR_MARGIN));
    var strictBounds = new float[BLOCK];
    for (int block = 0; block < skipped.length; block++) {
      if (skipped[block] == 0) {
        continue;
      }
      int start = first + block * BLOCK;
      var _ = estimator.estimate(start, Float.POSITIVE_INFINITY);
      var _ = estimator.plainBound(strictBounds, 0);
      for (int left = skipped[block]; left != 0; left &= left - 1) {
        int place = Integer.numberOfTrailingZeros(left);
        if (strictBounds[place] > hits.boundFloor()) {
          add(rowOfCode.applyAsInt(start + place), strictBounds[place]);
        }
      }
    }
    flush();
  }

  private void flush() {
    if (fourBits != null) {
      fourBits.scores(pending, count, estimates);
    }
    for (int i = 0; i < count; i++) {
      if (fourBits != null
          && estimates[i] + ERROR_MARGIN * fourBits.standardError(pending[i]) < hits.boundFloor()) {
        continue;
      }
      float score = score(pending[i]);
      if (!(score < hits.floor()) && matching.candidateMatches(pending[i])) {
        hits.offer(score, target.segment().index(), pending[i], bounds[i]);
      }
    }
    count = 0;
  }
}
