package io.sampo.storage.search;

import io.sampo.storage.index.sparse.BlockScores;
import io.sampo.storage.index.sparse.Postings;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import io.sampo.storage.segment.SparseFieldStorage;
import org.roaringbitmap.PeekableIntIterator;

/**
 * Exhaustive sparse vector search. Accumulates postings for one block of rows at a time. Rows with
 * a score of 0 are not hits.
 *
 * <p>It skips no postings. On BM25 vectors, MaxScore saved at most a tenth for the top 10, and lost
 * more than that for the top 100, because a lookup costs as much as many additions. It did no
 * better on learned vectors with queries of 40 dimensions.
 */
final class SparsePostingListScan implements SegmentSearchStrategy {

  /** Postings per parallel task. */
  private static final int PART = 200_000;

  private static final double NANOS_PER_POSTING = 1.2;
  private static final double NANOS_PER_ROW = 0.1;

  private final NearestQuery query;
  private final SearchedSegment segment;
  private final Postings[] postings;
  private final float[] factors;
  private final long count;

  SparsePostingListScan(NearestQuery query, SearchedSegment segment, SparseFieldStorage sparse) {
    this.query = query;
    this.segment = segment;
    var weights = (VectorValue.Sparse) query.vector();
    var index = sparse.upTo(segment.bound(), weights.indices(), query.deadline());
    factors = weights.values();
    postings = new Postings[factors.length];
    long all = 0;
    for (int i = 0; i < postings.length; i++) {
      postings[i] = index.find(weights.indices()[i]);
      all += postings[i].count();
    }
    count = all;
  }

  @Override
  public int size() {
    return count == 0 ? 0 : segment.bound();
  }

  @Override
  public int unitsPerTask() {
    long rows = PART * (long) segment.bound() / Math.max(1, count);
    return Math.clamp(rows, BlockScores.ROWS, Integer.MAX_VALUE);
  }

  @Override
  public long costNanos() {
    return (long) (count * NANOS_PER_POSTING + size() * NANOS_PER_ROW);
  }

  @Override
  public void search(int from, int to, TopHits hits, UsageCounter tally) {
    var matching = segment.matching(tally);
    var candidates = matching.candidates() == null ? null : matching.candidates().getIntIterator();
    var sums = new BlockScores();
    var next = new int[postings.length];
    for (int i = 0; i < next.length; i++) {
      next[i] = postings[i].seek(from);
    }
    long added = 0;
    for (int first = nextRow(next); first < to; first = nextRow(next)) {
      query.deadline().check();
      int end = (int) Math.min(to, (long) first + BlockScores.ROWS);
      sums.reset(first, hits.floor());
      for (int i = 0; i < postings.length; i++) {
        int position = postings[i].add(next[i], end, factors[i], sums);
        added += position - next[i];
        next[i] = position;
      }
      for (int row = sums.pollMarked(); row >= 0; row = sums.pollMarked()) {
        float sum = sums.sum(row);
        if (!(sum < hits.floor())
            && sum != 0
            && (candidates == null || contains(candidates, row))
            && matching.candidateMatches(row)) {
          hits.offer(sum, segment.index(), row);
        }
      }
    }
    tally.vectorsCompared(added * (Integer.BYTES + Float.BYTES));
  }

  private static boolean contains(PeekableIntIterator candidates, int row) {
    candidates.advanceIfNeeded(row);
    return candidates.hasNext() && candidates.peekNext() == row;
  }

  /** Returns the smallest unprocessed row in any posting list. */
  private int nextRow(int[] next) {
    int row = Integer.MAX_VALUE;
    for (int i = 0; i < next.length; i++) {
      if (next[i] < postings[i].count()) {
        row = Math.min(row, postings[i].row(next[i]));
      }
    }
    return row;
  }

  @Override
  public void describe(SegmentReport report) {
    report.add("inverted_index", segment);
  }
}
