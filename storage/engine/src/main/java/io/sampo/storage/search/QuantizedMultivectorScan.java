package io.sampo.storage.search;

import io.sampo.storage.model.VectorValue;
import io.sampo.storage.quantization.BinaryQuantizedBlockEncoder;
import io.sampo.storage.quantization.BinaryQuantizedKernels;
import io.sampo.storage.quantization.BinaryQuantizedQuery;
import io.sampo.storage.quantization.BinaryQuantizedVectorTable;
import io.sampo.storage.segment.MultivectorFieldStorage;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * Scans multivectors in two steps. It first computes an upper bound on each row's MaxSim score from
 * binary-quantized vectors. It then computes exact scores for the rows that could be top hits.
 *
 * @param nanosPerPoint estimated cost of scoring one point exactly
 */
record QuantizedMultivectorScan(
    NearestQuery query,
    SearchedSegment segment,
    MultivectorFieldStorage vectors,
    long nanosPerPoint)
    implements SegmentSearchStrategy {
  /** Error margin in standard errors. One estimate in 160 exceeds it and may be missed. */
  private static final float ERROR_MARGIN = 2.5f;

  /**
   * Number of most promising rows that are scored exactly first. Their scores let the scan skip
   * most other rows.
   */
  private static final int FIRST_PASS_ROWS = 32;

  /** Nanoseconds to estimate the scores of one block of 32 binary-quantized vectors. */
  private static final long BLOCK_NANOS = 280;

  private static final long PART_NANOS = 250_000;

  /** Rows between deadline checks. */
  private static final int CHECK_EVERY = 256;

  @Override
  public int size() {
    return segment.bound();
  }

  @Override
  public int unitsPerTask() {
    return (int) Math.max(1, PART_NANOS * size() / Math.max(1, costNanos()));
  }

  @Override
  public long costNanos() {
    long points = Math.min(segment.maxMatches(), segment.bound());
    double blocks =
        Math.ceil(
            vectors.first(segment.bound())
                / (double) BinaryQuantizedBlockEncoder.BLOCK
                / segment.bound()
                * points);
    return (long) (blocks * ((VectorValue.Multi) query.vector()).rows() * BLOCK_NANOS)
        + Math.min(points, 4 * FIRST_PASS_ROWS) * nanosPerPoint;
  }

  @Override
  public void search(int from, int to, TopHits hits, UsageCounter tally) {
    var scored = new BitSet(to - from);
    scan(from, to, ERROR_MARGIN, scored, hits, tally);
    if (hits.endsInLargeTie()) {
      scan(from, to, SearchPlan.STRICT_ERROR_MARGIN, scored, hits, tally);
    }
  }

  /**
   * Scores the rows that a margin of this many standard errors does not rule out.
   *
   * @param scored the rows, relative to {@code from}, that are skipped; receives those now scored
   */
  private void scan(
      int from, int to, float margin, BitSet scored, TopHits hits, UsageCounter tally) {
    var matching = segment.matching(tally);
    var bounds = new Bounds(vectors.codes().upTo(vectors.first(segment.bound())), margin);
    var highest = new float[to - from];
    Arrays.fill(highest, Float.NEGATIVE_INFINITY);
    var promising = new TopRowsByEstimatedScore(Math.max(FIRST_PASS_ROWS, query.search().limit()));
    int checked = from;
    for (int row = matching.nextCandidate(from); row < to; row = matching.nextCandidate(row + 1)) {
      if (row >= checked) {
        query.deadline().check();
        checked = row + CHECK_EVERY;
      }
      int first = vectors.first(row);
      int end = vectors.first(row + 1);
      if (first < end && !scored.get(row - from)) {
        highest[row - from] = bounds.of(first, end);
        if (highest[row - from] > promising.floor() && matching.candidateMatches(row)) {
          promising.offer(highest[row - from], row);
        }
      }
    }
    // Score the best estimates first, so that the threshold prunes most other rows.
    var scorer = vectors.scorer(query.vector());
    long compared = 0;
    for (int row : promising.rows()) {
      if (highest[row - from] > hits.boundFloor()) {
        hits.offer(scorer.score(row), segment.index(), row, highest[row - from]);
        scored.set(row - from);
        compared++;
      }
      highest[row - from] = Float.NEGATIVE_INFINITY;
    }
    for (int row = from; row < to; row++) {
      if (highest[row - from] > hits.boundFloor() && matching.candidateMatches(row)) {
        query.deadline().check();
        hits.offer(scorer.score(row), segment.index(), row, highest[row - from]);
        scored.set(row - from);
        compared++;
      }
    }
    tally.vectorsCompared(compared * vectors.averageBytes());
  }

  /** Computes upper bounds on MaxSim scores from 1-bit codes. Not thread-safe. */
  private final class Bounds {
    private final BinaryQuantizedKernels kernels = BinaryQuantizedKernels.forEstimates();
    private final BinaryQuantizedVectorTable table;
    private final BinaryQuantizedQuery[] parts;
    private final float[] centroidSimilarities;
    private final float[] slacks;
    private final float margin;

    private final MaxSimBound usual;

    /** Has the strict margin, and exists only for a score threshold. */
    private final @Nullable MaxSimBound strict;

    private int block = -1;

    Bounds(BinaryQuantizedVectorTable table, float margin) {
      this.table = table;
      this.margin = margin;
      var multi = (VectorValue.Multi) query.vector();
      parts = new BinaryQuantizedQuery[multi.rows()];
      centroidSimilarities = new float[parts.length];
      slacks = new float[parts.length];
      usual = new MaxSimBound(parts.length);
      strict = query.minScore() > Float.NEGATIVE_INFINITY ? new MaxSimBound(parts.length) : null;
      // Independent errors partly cancel: their sum grows with the square root of their count.
      float errors = margin / (float) Math.sqrt(parts.length);
      for (int i = 0; i < parts.length; i++) {
        int at = i * multi.dimension();
        parts[i] = new BinaryQuantizedQuery(table.space());
        parts[i].set(Arrays.copyOfRange(multi.flat(), at, at + multi.dimension()));
        centroidSimilarities[i] = parts[i].centroidSimilarity();
        slacks[i] = errors * parts[i].centroidDistance();
      }
    }

    /**
     * Returns an upper bound on the MaxSim score of the point with vectors {@code [first, end)}. As
     * in {@link BlockEstimator#bound}, it passes the threshold unless the strict bound misses that.
     */
    float of(int first, int end) {
      for (int vector = first; vector < end; ) {
        load(vector / BinaryQuantizedBlockEncoder.BLOCK);
        int start = vector % BinaryQuantizedBlockEncoder.BLOCK;
        int stop = Math.min(BinaryQuantizedBlockEncoder.BLOCK, start + end - vector);
        usual.add(start, stop);
        if (strict != null) {
          strict.add(start, stop);
        }
        vector += stop - start;
      }
      float bound = usual.take();
      return strict != null && strict.take() > query.minScore()
          ? Math.max(bound, Math.nextUp(query.minScore()))
          : bound;
    }

    private void load(int wanted) {
      if (wanted == block) {
        return;
      }
      block = wanted;
      long at = table.offset(block * BinaryQuantizedBlockEncoder.BLOCK);
      long errorsAt = at + BinaryQuantizedBlockEncoder.bytes(table.space().size());
      for (int part = 0; part < parts.length; part++) {
        kernels.estimate(
            parts[part], table.memory(), at, centroidSimilarities[part], Float.POSITIVE_INFINITY);
        kernels.bound(parts[part], table.memory(), errorsAt, slacks[part], usual.bounds[part], 0);
        if (strict != null) {
          float slack = slacks[part] * SearchPlan.STRICT_ERROR_MARGIN / margin;
          kernels.bound(parts[part], table.memory(), errorsAt, slack, strict.bounds[part], 0);
        }
      }
    }
  }

  /** Adds up the bound of one point at a time. */
  private static final class MaxSimBound {
    /** The similarity bounds of the current block, per query vector. */
    private final float[][] bounds;

    /** For each query vector, the highest bound among the current point's vectors. */
    private final float[] highest;

    MaxSimBound(int parts) {
      bounds = new float[parts][BinaryQuantizedBlockEncoder.BLOCK];
      highest = new float[parts];
      Arrays.fill(highest, Float.NEGATIVE_INFINITY);
    }

    /** Adds the vectors {@code [start, stop)} of the current block to the point. */
    void add(int start, int stop) {
      for (int part = 0; part < highest.length; part++) {
        for (int place = start; place < stop; place++) {
          highest[part] = Math.max(highest[part], bounds[part][place]);
        }
      }
    }

    /** Returns the point's bound, and begins the next point. */
    float take() {
      float sum = 0;
      for (float one : highest) {
        sum += one;
      }
      Arrays.fill(highest, Float.NEGATIVE_INFINITY);
      return sum;
    }
  }

  @Override
  public void describe(SegmentReport report) {
    report.add("binary_scan", segment);
  }
}
