package io.sampo.storage.search;

import io.sampo.storage.index.graph.QuantizedScanPrefilter;
import io.sampo.storage.quantization.QuantizedRows;
import io.sampo.storage.segment.DenseFieldStorage;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import io.sampo.storage.segment.scoring.SearchCostModel;
import org.roaringbitmap.PeekableIntIterator;
import org.roaringbitmap.RoaringBitmap;

/**
 * An exact scan that skips rows whose score upper bound, computed by a {@link
 * QuantizedScanPrefilter}, cannot beat the current worst hit.
 */
record PrunedExactScan(
    NearestQuery query,
    SearchedSegment segment,
    DenseFieldStorage dense,
    QuantizedRows pruningVectors)
    implements SegmentSearchStrategy {
  private static final int BLOCK = 64;

  /** Rows per parallel task, about 0.25 ms of work. */
  private static final int PART = 128 * BLOCK;

  @Override
  public int size() {
    return segment.bound();
  }

  @Override
  public int unitsPerTask() {
    return PART;
  }

  @Override
  public long costNanos() {
    return SearchCostModel.scanPrefilter(
        Math.min(segment.maxMatches(), segment.bound()),
        query.search().limit(),
        pruningVectors.strideBytes(),
        dense.rows().scoringCostBytes());
  }

  @Override
  public void search(int from, int to, TopHits hits, UsageCounter tally) {
    var matching = segment.matching(tally);
    var test = new QuantizedScanPrefilter(pruningVectors, query.dense());
    var scorer = dense.scorer(query.vector());
    var candidates = matching.candidates();
    var left =
        (candidates == null ? RoaringBitmap.bitmapOfRange(from, to) : candidates).getIntIterator();
    left.advanceIfNeeded(from);
    var rows = new int[BLOCK];
    long compared = 0;
    for (int count = take(left, to, rows); count > 0; count = take(left, to, rows)) {
      query.deadline().check();
      int kept = test.keep(rows, count, hits.floor());
      compared += kept;
      for (int i = 0; i < kept; i++) {
        float score = scorer.score(rows[i]);
        if (!(score < hits.floor())
            && segment.hasVector(rows[i])
            && matching.candidateMatches(rows[i])) {
          hits.offer(score, segment.index(), rows[i]);
        }
      }
    }
    tally.vectorsCompared(compared * dense.averageBytes());
  }

  private static int take(PeekableIntIterator left, int to, int[] rows) {
    int count = 0;
    while (count < rows.length && left.hasNext() && left.peekNext() < to) {
      rows[count++] = left.next();
    }
    return count;
  }

  @Override
  public void describe(SegmentReport report) {
    report.add("pruned_exact_scan", segment);
  }
}
