package io.sampo.storage.search;

import io.sampo.storage.segment.RowScorer;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import io.sampo.storage.segment.SparseFieldStorage;
import java.util.function.Supplier;

/**
 * Scores matching rows one at a time with a {@code RowScorer}. Works for any vector type.
 *
 * @param nanosPerRow estimated cost of scoring one row
 * @param bytesPerRow bytes read to score one row
 * @param newScorer creates a scorer for each thread
 */
record RowByRowScoringScan(
    NearestQuery query,
    SearchedSegment segment,
    long nanosPerRow,
    long bytesPerRow,
    Supplier<RowScorer> newScorer)
    implements SegmentSearchStrategy {
  private static final long PART_NANOS = 250_000;

  @Override
  public int size() {
    return segment.bound();
  }

  @Override
  public int unitsPerTask() {
    long nanos = Math.max(1, costNanos() / Math.max(1, size()));
    return (int) Math.max(1, PART_NANOS / nanos);
  }

  @Override
  public long costNanos() {
    long candidates = Math.min(segment.maxMatches(), segment.bound());
    return segment.plan().exact() || isScoringCheap()
        ? candidates * nanosPerRow
        : candidates * segment.plan().testNanos()
            + segment.plan().estimate().expected() * nanosPerRow;
  }

  /** Returns true if scoring a row costs less than testing it. */
  private boolean isScoringCheap() {
    return nanosPerRow < segment.plan().testNanos();
  }

  @Override
  public void search(int from, int to, TopHits hits, UsageCounter tally) {
    var matching = segment.matching(tally);
    var rows = segment.view().segment().rows();
    var scorer = newScorer.get();
    // For sparse vectors, a score of 0 means no overlap and is not a hit.
    boolean isSparse = segment.vectors() instanceof SparseFieldStorage;
    long compared = 0;
    for (int row = matching.nextCandidate(from); row < to; row = matching.nextCandidate(row + 1)) {
      boolean scoresFirst = isScoringCheap() && hits.floor() > Float.NEGATIVE_INFINITY;
      if (rows.hasVector(row, segment.slot()) && (scoresFirst || matching.candidateMatches(row))) {
        query.deadline().check();
        float score = scorer.score(row);
        compared++;
        if (!(score < hits.floor())
            && !(isSparse && score == 0)
            && (!scoresFirst || matching.candidateMatches(row))) {
          hits.offer(score, segment.index(), row);
        }
      }
    }
    tally.vectorsCompared(compared * bytesPerRow);
  }

  @Override
  public void describe(SegmentReport report) {
    report.add("row_scan", segment);
  }
}
