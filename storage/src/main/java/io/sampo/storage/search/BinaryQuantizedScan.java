package io.sampo.storage.search;

import io.sampo.storage.filter.FilterPlan;
import io.sampo.storage.index.graph.QuantizedScanPrefilter;
import io.sampo.storage.quantization.BinaryQuantizedBlockEncoder;
import io.sampo.storage.quantization.BinaryQuantizedKernels;
import io.sampo.storage.quantization.BinaryQuantizedQuery;
import io.sampo.storage.quantization.BinaryQuantizedVectorTable;
import io.sampo.storage.segment.SearchCostModel;
import io.sampo.storage.segment.SegmentView;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import io.sampo.storage.vector.DenseVectors;
import io.sampo.storage.vector.DistanceKernels;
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

  /** Rows whose 4-bit codes are fetched together, so that their cache misses overlap. */
  private static final int PENDING_ROWS = 16;

  private static final int SAMPLED_BLOCKS = 8;

  /** Under a selective filter, about one in this many candidates is not pruned before its test. */
  private static final int CANDIDATES_PER_TEST = 4;

  private static final int BLOCKS_PER_CHECK = 1024;

  /**
   * A per-thread buffer for the upper bounds of row scores. It is reused because it would otherwise
   * be the largest allocation of a search.
   */
  private static final ThreadLocal<float[]> BOUNDS = ThreadLocal.withInitial(() -> new float[0]);

  private final NearestQuery query;
  private final SegmentView view;
  private final int segment;
  private final int slot;
  private final FilterPlan plan;
  private final DenseVectors store;
  private final BinaryQuantizedVectorTable table;
  private final long blocks;
  private final float errors;
  private final boolean isComplete;
  private final DistanceKernels kernels;
  private final BinaryQuantizedKernels codes = BinaryQuantizedKernels.forScan();

  /**
   * Creates the scan for one segment.
   *
   * @param blocks number of 32-row blocks that may match
   * @param errors error margin in standard errors: 5 misses one row in three million, 2.5 one in
   *     160
   */
  BinaryQuantizedScan(
      NearestQuery query,
      SegmentView view,
      int segment,
      int slot,
      DenseVectors store,
      FilterPlan plan,
      BinaryQuantizedVectorTable table,
      long blocks,
      float errors) {
    this.query = query;
    this.view = view;
    this.segment = segment;
    this.slot = slot;
    this.plan = plan;
    this.table = table;
    this.blocks = blocks;
    this.errors = errors;
    this.store = store;
    kernels = store.encoding().kernels();
    isComplete = view.segment().vectors(slot).allHave(view.bound());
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
    return view.bound();
  }

  @Override
  public int unitsPerTask() {
    return PART;
  }

  @Override
  public long costNanos() {
    return SearchCostModel.codes(blocks, store.scoringCostBytes(), query.search().limit())
        + plan.estimate().max() * plan.testNanos() / CANDIDATES_PER_TEST;
  }

  @Override
  public void search(int from, int to, TopHits hits, UsageCounter tally) {
    var matching = new FilterMatchingRows(view, plan, tally);
    var signs = new BinaryQuantizedQuery(table.space());
    signs.set(query.dense());
    var promising = new TopRowsByEstimatedScore(Math.max(FIRST_PASS_ROWS, query.search().limit()));
    int first = from - from % BinaryQuantizedBlockEncoder.BLOCK;
    // The rows of each block that have been neither scored nor found unwanted.
    var open = matching.candidateMasks(from, to);
    var highest = new float[open.length];
    var bounds = bounds(open.length * BinaryQuantizedBlockEncoder.BLOCK);
    estimate(first, open, matching, signs, bounds, highest, promising);
    // Score the best estimates first, so that the threshold prunes most other rows.
    for (int row : promising.rows()) {
      if (bounds[row - first] > hits.floor()) {
        compare(row, hits, tally);
      }
      open[(row - first) / BinaryQuantizedBlockEncoder.BLOCK] &= ~(1 << row);
    }
    var pending = new Pending(hits, tally);
    for (int block = 0; block < open.length; block++) {
      for (int left = open[block]; left != 0 && highest[block] > hits.floor(); left &= left - 1) {
        int i = block * BinaryQuantizedBlockEncoder.BLOCK + Integer.numberOfTrailingZeros(left);
        if (bounds[i] > hits.floor() && isWanted(matching, first + i)) {
          pending.add(first + i);
        }
      }
    }
    pending.flush();
  }

  /** Rows that their 1-bit codes could not rule out. The 4-bit codes rule out most of them. */
  private final class Pending {
    private final int[] rows = new int[PENDING_ROWS];
    private final QuantizedScanPrefilter.@Nullable Pruner pruner;
    private final TopHits hits;
    private final UsageCounter tally;
    private int count;

    Pending(TopHits hits, UsageCounter tally) {
      this.hits = hits;
      this.tally = tally;
      var graph = view.segment().vectors(slot).graph();
      var prefilter = graph == null ? null : graph.scanPrefilter();
      pruner = prefilter == null ? null : prefilter.test(query.dense());
    }

    void add(int row) {
      rows[count++] = row;
      if (count == rows.length || pruner == null) {
        flush();
      }
    }

    void flush() {
      int kept = pruner == null || count == 0 ? count : pruner.keep(rows, count, hits.floor());
      for (int i = 0; i < kept; i++) {
        compare(rows[i], hits, tally);
      }
      count = 0;
    }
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
      FilterMatchingRows matching,
      BinaryQuantizedQuery signs,
      float[] bounds,
      float[] highest,
      TopRowsByEstimatedScore promising) {
    var middle = signs.centroidSimilarity();
    var slack = errors * signs.centroidDistance();
    long errorsAt = BinaryQuantizedBlockEncoder.bytes(table.space().size());
    for (int block = 0; block < open.length; block++) {
      if (block % BLOCKS_PER_CHECK == 0) {
        query.deadline().check();
      }
      if (open[block] == 0) {
        continue;
      }
      int start = first + block * BinaryQuantizedBlockEncoder.BLOCK;
      long at = table.offset(start);
      int above = codes.estimate(signs, table.memory(), at, middle, promising.floor());
      highest[block] =
          codes.bound(signs, table.memory(), at + errorsAt, slack, bounds, start - first);
      for (above &= open[block]; above != 0; above &= above - 1) {
        int place = Integer.numberOfTrailingZeros(above);
        if (signs.estimates()[place] > promising.floor()) {
          if (isWanted(matching, start + place)) {
            promising.offer(signs.estimates()[place], start + place);
          } else {
            open[block] &= ~(1 << place);
          }
        }
      }
    }
  }

  private boolean isWanted(FilterMatchingRows matching, int row) {
    return matching.candidateMatches(row)
        && (isComplete || view.segment().rows().hasVector(row, slot));
  }

  private void compare(int row, TopHits hits, UsageCounter tally) {
    float score =
        kernels.score(
            query.distance(), query.dense(), store.chunkOf(row), store.offsetInChunk(row));
    tally.vectorsCompared(store.strideBytes());
    if (!(score < hits.floor())) {
      hits.offer(score, segment, row);
    }
  }

  @Override
  public void describe(SegmentReport report) {
    report.add("binary_scan", segment, plan);
  }
}
