package io.sampo.storage.search;

import io.sampo.storage.filter.FilterPlan;
import io.sampo.storage.index.sparse.Postings;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.segment.SegmentView;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import io.sampo.storage.segment.SparseFieldStorage;
import io.sampo.storage.segment.VectorField;
import java.util.Arrays;
import org.roaringbitmap.PeekableIntIterator;

/**
 * Exhaustive sparse vector search. Accumulates postings for one block of rows at a time, so that
 * the sums stay in the L1 cache. Rows with a score of 0 are not hits.
 */
final class SparsePostingListScan implements SegmentSearchStrategy {
  private static final int BLOCK = 1 << 12;

  /** Postings per parallel task. */
  private static final int PART = 200_000;

  private static final double NANOS_PER_POSTING = 1.2;
  private static final double NANOS_PER_ROW = 0.6;

  private final NearestQuery query;
  private final SegmentView view;
  private final int segment;
  private final FilterPlan plan;
  private final Postings[] postings;
  private final float[] factors;
  private final long count;

  SparsePostingListScan(
      NearestQuery query, SegmentView view, int segment, SparseFieldStorage slot, FilterPlan plan) {
    this.query = query;
    this.view = view;
    this.segment = segment;
    this.plan = plan;
    VectorValue.Sparse weights = VectorField.sparse(query.vector());
    var index = slot.upTo(view.bound(), weights.indices(), query.deadline());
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
    return count == 0 ? 0 : view.bound();
  }

  @Override
  public int unitsPerTask() {
    long rows = PART * (long) view.bound() / Math.max(1, count);
    return Math.clamp(rows, BLOCK, Integer.MAX_VALUE);
  }

  @Override
  public long costNanos() {
    return (long) (count * NANOS_PER_POSTING + size() * NANOS_PER_ROW);
  }

  @Override
  public void search(int from, int to, TopHits hits, UsageCounter tally) {
    var matching = new FilterMatchingRows(view, plan, tally);
    var candidates = matching.candidates() == null ? null : matching.candidates().getIntIterator();
    var sums = new float[BLOCK];
    var next = new int[postings.length];
    for (int i = 0; i < next.length; i++) {
      next[i] = postings[i].seek(from);
    }
    long added = 0;
    for (int first = nextRow(next); first < to; first = nextRow(next)) {
      query.deadline().check();
      int end = (int) Math.min(to, (long) first + BLOCK);
      for (int i = 0; i < postings.length; i++) {
        int position = postings[i].add(next[i], end, factors[i], sums, first);
        added += position - next[i];
        next[i] = position;
      }
      if (candidates == null) {
        offer(sums, first, end, matching, hits);
      } else {
        offer(sums, first, end, candidates, matching, hits);
      }
      Arrays.fill(sums, 0);
    }
    tally.vectorsCompared(added * (Integer.BYTES + Float.BYTES));
  }

  private void offer(float[] sums, int first, int end, FilterMatchingRows matching, TopHits hits) {
    float floor = hits.floor();
    for (int i = 0; i < end - first; i++) {
      float sum = sums[i];
      // Test the floor first: unlike the test for zero, the processor predicts its result.
      if (!(sum < floor) && sum != 0 && matching.candidateMatches(first + i)) {
        hits.offer(sum, segment, first + i);
        floor = hits.floor();
      }
    }
  }

  /** Collects the hits of a block by iterating over the filter's candidates only. */
  private void offer(
      float[] sums,
      int first,
      int end,
      PeekableIntIterator candidates,
      FilterMatchingRows matching,
      TopHits hits) {
    candidates.advanceIfNeeded(first);
    while (candidates.hasNext() && candidates.peekNext() < end) {
      int row = candidates.next();
      float sum = sums[row - first];
      if (!(sum < hits.floor()) && sum != 0 && matching.candidateMatches(row)) {
        hits.offer(sum, segment, row);
      }
    }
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
    report.add("inverted_index", segment, plan);
  }
}
