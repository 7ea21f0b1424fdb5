package io.sampo.storage.search;

import io.sampo.storage.quantization.BinaryQuantizedBlockEncoder;
import io.sampo.storage.quantization.PackedCodes;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * Estimates each row's similarity from its 1-bit code, then exactly scores the rows that could be
 * top hits. The estimation error is normally distributed, so the probability of missing a true hit
 * is known.
 */
public final class BinaryQuantizedScan implements SegmentSearchStrategy {
  /** Rows per parallel task, a multiple of the 32-row code block. */
  private static final int PART = 2048 * BinaryQuantizedBlockEncoder.BLOCK;

  /**
   * Number of most promising rows that are scored exactly first. Their scores let the scan skip
   * most other rows.
   */
  private static final int FIRST_PASS_ROWS = 32;

  private static final int SAMPLED_BLOCKS = 8;

  /** Under a selective filter, about one in this many candidates is not pruned before its test. */
  private static final int CANDIDATES_PER_TEST = 4;

  /**
   * A per-thread buffer for the upper bounds of row scores. It is reused because it would otherwise
   * be the largest allocation of a search.
   */
  private static final ThreadLocal<float[]> BOUNDS = ThreadLocal.withInitial(() -> new float[0]);

  private final CodedSegment target;

  /** Set if the target's table holds the codes of the filter's candidates only. */
  private final @Nullable PackedCodes packed;

  BinaryQuantizedScan(CodedSegment target) {
    this(target, null);
  }

  BinaryQuantizedScan(CodedSegment target, @Nullable PackedCodes packed) {
    this.target = target;
    this.packed = packed;
  }

  /**
   * Estimates how many blocks hold a candidate. Candidates that were written together, such as the
   * chunks of a document, share their blocks.
   */
  static long estimateBlocks(int rows, @Nullable RoaringBitmap candidates) {
    int block = BinaryQuantizedBlockEncoder.BLOCK;
    int count = candidates == null ? rows : candidates.getCardinality();
    if (candidates == null || count <= SAMPLED_BLOCKS * block) {
      return Math.min(rows / block, count);
    }
    double blocks = 0;
    for (int i = 0; i < SAMPLED_BLOCKS; i++) {
      long start = candidates.select((int) ((2L * i + 1) * count / (2 * SAMPLED_BLOCKS))) & -block;
      blocks += (double) count / SAMPLED_BLOCKS / candidates.rangeCardinality(start, start + block);
    }
    return Math.min(rows / block, (long) blocks);
  }

  @Override
  public int size() {
    return packed == null ? target.segment().bound() : packed.size();
  }

  private int row(int code) {
    return packed == null ? code : packed.row(code);
  }

  @Override
  public int unitsPerTask() {
    return PART;
  }

  @Override
  public long costNanos() {
    var plan = target.segment().plan();
    return target.scanNanos() + plan.estimate().max() * plan.testNanos() / CANDIDATES_PER_TEST;
  }

  @Override
  public void search(int from, int to, TopHits hits, UsageCounter tally) {
    var matching = target.segment().matching(tally);
    if (packed == null && matching.nextCandidate(from) >= to) {
      return;
    }
    var scorer = new CandidateScorer(target, matching, hits, tally);
    int limit = target.query().search().limit();
    // Finding promising rows takes many tests and exact scores, which earlier hits make
    // unnecessary.
    boolean hasFloor = hits.size() >= limit || hits.floor() > target.query().minScore();
    boolean skipsFirstPass = (matching.isCostly() || scorer.isPruned()) && hasFloor;
    var promising =
        new TopRowsByEstimatedScore(skipsFirstPass ? 0 : Math.max(FIRST_PASS_ROWS, limit));
    int first = from - from % BinaryQuantizedBlockEncoder.BLOCK;
    // The rows of each block that have been neither scored nor found unwanted.
    var open = FilterMatchingRows.masks(packed == null ? matching.candidates() : null, from, to);
    var highest = new float[open.length];
    var bounds = bounds(open.length * BinaryQuantizedBlockEncoder.BLOCK);
    estimate(first, open, scorer, bounds, highest, promising);
    // Score the best estimates first, so that the threshold prunes most other rows.
    for (int code : promising.rows()) {
      if (bounds[code - first] > hits.boundFloor()) {
        scorer.offer(row(code), bounds[code - first]);
        open[(code - first) / BinaryQuantizedBlockEncoder.BLOCK] &= ~(1 << code);
      }
    }
    for (int block = 0; block < open.length; block++) {
      for (int left = open[block];
          left != 0 && highest[block] > hits.boundFloor();
          left &= left - 1) {
        int i = block * BinaryQuantizedBlockEncoder.BLOCK + Integer.numberOfTrailingZeros(left);
        if (bounds[i] > hits.boundFloor()) {
          scorer.add(row(first + i), bounds[i]);
          open[block] &= ~(1 << i);
        }
      }
    }
    scorer.finish(first, open, this::row);
  }

  /** Returns a buffer for {@code rows} bounds. It may hold values from earlier searches. */
  private static float[] bounds(int rows) {
    if (rows > PART + BinaryQuantizedBlockEncoder.BLOCK) {
      return new float[rows];
    }
    if (BOUNDS.get().length < rows) {
      BOUNDS.set(new float[rows]);
    }
    return BOUNDS.get();
  }

  private void estimate(
      int first,
      int[] open,
      CandidateScorer scorer,
      float[] bounds,
      float[] highest,
      TopRowsByEstimatedScore promising) {
    var estimator = new BlockEstimator(target);
    for (int block = 0; block < open.length; block++) {
      if (open[block] == 0) {
        continue;
      }
      int start = first + block * BinaryQuantizedBlockEncoder.BLOCK;
      int above = estimator.estimate(start, promising.floor());
      highest[block] = estimator.bound(bounds, start - first);
      for (above &= open[block]; above != 0; above &= above - 1) {
        int place = Integer.numberOfTrailingZeros(above);
        if (estimator.estimateAt(place) > promising.floor()) {
          if (scorer.isWanted(row(start + place))) {
            promising.offer(estimator.estimateAt(place), start + place);
          } else {
            open[block] &= ~(1 << place);
          }
        }
      }
    }
  }

  @Override
  public void describe(SegmentReport report) {
    report.add(packed == null ? "binary_scan" : "packed_scan", target.segment());
  }
}
