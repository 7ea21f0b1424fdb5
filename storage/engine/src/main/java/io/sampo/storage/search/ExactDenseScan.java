package io.sampo.storage.search;

import io.sampo.storage.segment.SearchVerifier;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import io.sampo.storage.segment.scoring.SearchCostModel;
import io.sampo.storage.vector.DenseVectors;
import io.sampo.storage.vector.DistanceKernels;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * An exact brute-force scan of dense vectors. Scores all rows, or the candidates of a selective
 * filter, in blocks, and checks liveness and the filter only for rows that beat the current worst
 * hit.
 */
public final class ExactDenseScan implements SegmentSearchStrategy {
  /** Rows per kernel call, chosen so that the scores stay in the L1 cache. */
  private static final int BLOCK = 256;

  /** Vector bytes per parallel task. */
  private static final int PART_BYTES = 1_500_000;

  private final NearestQuery query;
  private final SearchedSegment segment;
  private final DenseVectors store;
  private final @Nullable RoaringBitmap selected;

  /** The filter's candidate rows as an array, built lazily. */
  private volatile int @Nullable [] candidates;

  private final DistanceKernels kernels;
  private final SearchVerifier verifier;

  ExactDenseScan(NearestQuery query, SearchedSegment segment, DenseVectors store) {
    this.query = query;
    this.segment = segment;
    this.store = store;
    kernels = store.encoding().kernels();
    verifier = segment.vectors().verifier();
    selected = segment.fewCandidates();
  }

  private int[] candidates(RoaringBitmap selected) {
    var known = candidates;
    if (known == null) {
      known = selected.toArray();
      candidates = known;
    }
    return known;
  }

  @Override
  public int size() {
    return selected == null ? segment.bound() : selected.getCardinality();
  }

  @Override
  public int unitsPerTask() {
    return BLOCK * (int) Math.max(1, PART_BYTES / (BLOCK * store.strideBytes()));
  }

  @Override
  public long costNanos() {
    return SearchCostModel.rows(size(), store.scoringCostBytes(), selected == null);
  }

  @Override
  public void search(int from, int to, TopHits hits, UsageCounter tally) {
    var scores = new float[BLOCK];
    if (selected == null) {
      scanRows(from, to, hits, scores, tally);
    } else {
      scanCandidates(candidates(selected), from, to, hits, scores, tally);
    }
  }

  private void scanRows(int from, int to, TopHits hits, float[] scores, UsageCounter tally) {
    var matching = segment.matching(tally);
    var complete = segment.vectors().allHave(segment.bound());
    var chosen = new int[BLOCK];
    // Matching rows are often clustered, so skip the gaps between candidates.
    int row = matching.nextCandidate(from);
    while (row < to) {
      query.deadline().check();
      var inChunk = store.rowsPerChunk() - row % store.rowsPerChunk();
      var count = Math.min(Math.min(BLOCK, inChunk), to - row);
      segment.view().segment().readVectorsAhead(segment.slot(), row, count);
      var filterFirst = isFilterFirst(matching, hits);
      if (complete && !filterFirst) {
        verify(row, count);
        kernels.scan(
            query.distance(),
            query.dense(),
            store.chunkOf(row),
            store.offsetInChunk(row),
            count,
            scores);
        tally.vectorsCompared(count * store.strideBytes());
        for (int i = 0; i < count; i++) {
          if (!(scores[i] < hits.floor()) && matching.matches(row + i)) {
            hits.offer(scores[i], segment.index(), row + i);
          }
        }
      } else {
        var first = row - row % store.rowsPerChunk();
        int found = 0;
        for (int i = 0; i < count; i++) {
          if (segment.hasVector(row + i) && (!filterFirst || matching.matches(row + i))) {
            verify(row + i, 1);
            chosen[found++] = row + i - first;
          }
        }
        kernels.gather(query.distance(), query.dense(), store.chunkOf(row), chosen, found, scores);
        tally.vectorsCompared(found * store.strideBytes());
        for (int i = 0; i < found; i++) {
          if (!(scores[i] < hits.floor()) && (filterFirst || matching.matches(first + chosen[i]))) {
            hits.offer(scores[i], segment.index(), first + chosen[i]);
          }
        }
      }
      row = matching.nextCandidate(row + count);
    }
  }

  private void verify(int row, int count) {
    if (!verifier.coversVectors()) {
      store.file().verify(row * store.strideBytes(), count * store.strideBytes());
    }
  }

  /**
   * Returns true if the filter should run before scoring. Until the hit heap is full every row must
   * be filtered anyway, so scoring only the matches saves work.
   */
  private boolean isFilterFirst(FilterMatchingRows matching, TopHits hits) {
    return matching.isCostly() && hits.floor() == Float.NEGATIVE_INFINITY;
  }

  private void scanCandidates(
      int[] rows, int from, int to, TopHits hits, float[] scores, UsageCounter tally) {
    var matching = segment.matching(tally);
    var inChunk = new int[BLOCK];
    int next = from;
    while (next < to && rows[next] < segment.bound()) {
      query.deadline().check();
      var count = sameChunk(store, rows, next, to, segment.bound(), inChunk);
      for (int i = 0; i < count && !verifier.coversVectors(); i++) {
        verify(rows[next + i], 1);
      }
      kernels.gather(
          query.distance(), query.dense(), store.chunkOf(rows[next]), inChunk, count, scores);
      tally.vectorsCompared(count * store.strideBytes());
      for (int i = 0; i < count; i++) {
        var row = rows[next + i];
        if (!(scores[i] < hits.floor())
            && segment.hasVector(row)
            && matching.candidateMatches(row)) {
          hits.offer(scores[i], segment.index(), row);
        }
      }
      next += count;
    }
  }

  /**
   * Collects the next candidate rows that lie in the same memory-mapped chunk. Writes their indexes
   * within that chunk to {@code inChunk}, and returns their count.
   */
  private static int sameChunk(
      DenseVectors store, int[] candidates, int from, int to, int bound, int[] inChunk) {
    var chunk = candidates[from] / store.rowsPerChunk();
    int count = 0;
    while (count < inChunk.length
        && from + count < to
        && candidates[from + count] < bound
        && candidates[from + count] / store.rowsPerChunk() == chunk) {
      inChunk[count] = candidates[from + count] % store.rowsPerChunk();
      count++;
    }
    return count;
  }

  @Override
  public void describe(SegmentReport report) {
    report.add("exact_scan", segment);
  }
}
