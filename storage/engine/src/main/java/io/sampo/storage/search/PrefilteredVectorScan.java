package io.sampo.storage.search;

import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import io.sampo.storage.segment.scoring.SearchCostModel;
import io.sampo.storage.segment.scoring.VectorBatchScorer;
import java.util.function.Supplier;
import org.roaringbitmap.PeekableIntIterator;
import org.roaringbitmap.RoaringBitmap;

/**
 * Scores the candidate rows of a selective filter, one block at a time. Designed for the quantized
 * vectors of a graph, which are a quarter of the original size.
 *
 * @param candidates the filter plan's candidate rows
 * @param newScorer creates a scorer for each thread
 */
record PrefilteredVectorScan(
    NearestQuery query,
    SearchedSegment segment,
    RoaringBitmap candidates,
    long bytesPerRow,
    Supplier<VectorBatchScorer> newScorer)
    implements SegmentSearchStrategy {
  /** Rows per block. Their vectors are fetched together so that cache misses overlap. */
  private static final int BLOCK = 16;

  private static final int PART = 4_096;

  @Override
  public int size() {
    return candidates.getCardinality();
  }

  @Override
  public int unitsPerTask() {
    return PART;
  }

  @Override
  public long costNanos() {
    return SearchCostModel.estimates(size(), bytesPerRow);
  }

  @Override
  public void search(int from, int to, TopHits hits, UsageCounter tally) {
    var matching = segment.matching(tally);
    var scorer = newScorer.get();
    var rows = new int[BLOCK];
    var scores = new float[BLOCK];
    var left = from(from);
    boolean isComplete = segment.vectors().allHave(segment.bound());
    for (int next = from; next < to; next += BLOCK) {
      query.deadline().check();
      int count = take(left, Math.min(BLOCK, to - next), rows);
      scorer.scores(rows, count, scores);
      for (int i = 0; i < count; i++) {
        if (!(scores[i] < hits.floor())
            && (isComplete || segment.hasVector(rows[i]))
            && matching.candidateMatches(rows[i])) {
          hits.offer(scores[i], segment.index(), rows[i]);
        }
      }
    }
    tally.vectorsCompared((to - from) * bytesPerRow);
  }

  private PeekableIntIterator from(int number) {
    var rows = candidates.getIntIterator();
    if (number > 0) {
      rows.advanceIfNeeded(candidates.select(number));
    }
    return rows;
  }

  /**
   * Fills {@code rows} with the next candidate rows that are visible to this search, and returns
   * their count.
   */
  private int take(PeekableIntIterator left, int most, int[] rows) {
    int count = 0;
    for (int i = 0; i < most; i++) {
      int row = left.next();
      if (row < segment.bound()) {
        rows[count++] = row;
      }
    }
    return count;
  }

  @Override
  public void describe(SegmentReport report) {
    report.add("candidate_scan", segment);
  }
}
