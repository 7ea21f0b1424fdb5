package io.sampo.storage.search;

import io.sampo.storage.quantization.BinaryQuantizedBlockEncoder;
import io.sampo.storage.quantization.BinaryQuantizedKernels;
import io.sampo.storage.quantization.BinaryQuantizedQuery;
import io.sampo.storage.quantization.BinaryQuantizedVectorTable;
import io.sampo.storage.shard.Deadline;

/** Estimates a query's similarity to the rows of a block of 1-bit codes. Not thread-safe. */
final class BlockEstimator {
  private static final int BLOCKS_PER_CHECK = 1024;

  private final BinaryQuantizedKernels codes = BinaryQuantizedKernels.forEstimates();
  private final BinaryQuantizedVectorTable table;
  private final BinaryQuantizedQuery signs;
  private final Deadline deadline;
  private final float middle;
  private final float slack;
  private final long errorsAt;
  private final float minScore;

  /** The strict error margin, as a multiple of the target's. */
  private final float strictness;

  private long at;
  private int blocks;

  BlockEstimator(CodedSegment target) {
    table = target.table();
    deadline = target.query().deadline();
    signs = new BinaryQuantizedQuery(table.space());
    signs.set(target.query().dense());
    middle = signs.centroidSimilarity();
    slack = target.errors() * signs.centroidDistance();
    minScore = target.query().minScore();
    strictness = SearchPlan.STRICT_ERROR_MARGIN / target.errors();
    errorsAt = BinaryQuantizedBlockEncoder.bytes(table.space().size());
  }

  /**
   * Moves to the block that begins at this row, and returns a mask of its estimates above floor.
   */
  int estimate(int firstRow, float floor) {
    if (blocks++ % BLOCKS_PER_CHECK == 0) {
      deadline.check();
    }
    at = table.offset(firstRow);
    return codes.estimate(signs, table.memory(), at, middle, floor);
  }

  /** Returns the estimate of a row of the current block. */
  float estimateAt(int place) {
    return signs.estimates()[place];
  }

  /** Writes the current block's upper bounds from index {@code to}, and returns the highest. */
  float plainBound(float[] bounds, int to) {
    return codes.bound(signs, table.memory(), at + errorsAt, slack, bounds, to);
  }

  /**
   * Like {@link #plainBound}, but keeps a bound just above the score threshold unless the row
   * misses that by the strict margin. The usual margin would lose even a best hit that barely
   * passes.
   */
  float bound(float[] bounds, int to) {
    float highest = plainBound(bounds, to);
    if (minScore == Float.NEGATIVE_INFINITY) {
      return highest;
    }
    var estimates = signs.estimates();
    for (int place = 0; place < BinaryQuantizedBlockEncoder.BLOCK; place++) {
      float bound = bounds[to + place];
      if (estimates[place] + strictness * (bound - estimates[place]) > minScore
          && bound <= minScore) {
        bounds[to + place] = Math.nextUp(minScore);
        highest = Math.max(highest, bounds[to + place]);
      }
    }
    return highest;
  }
}
