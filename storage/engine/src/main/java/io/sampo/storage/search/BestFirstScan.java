package io.sampo.storage.search;

import static io.sampo.storage.quantization.BinaryQuantizedBlockEncoder.BLOCK;

import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import java.util.Arrays;
import java.util.function.IntUnaryOperator;

/**
 * A scan of 1-bit codes for a filter that reads payloads. It tests the best row of the best blocks
 * first, and the scores of their matches rule out most other rows without a test. A {@link
 * BinaryQuantizedScan} tests rows in their order, and so every row before the first matches. It is
 * one task, because a part without matches would have all of its rows tested.
 */
final class BestFirstScan implements SegmentSearchStrategy {
  /** Matches per wanted hit after which the lowest hit is close to its final score. */
  private static final int SEEDS_PER_HIT = 2;

  private static final int MIN_SEEDS = 20;

  /** Blocks whose bounds give the thresholds of the rounds of seeding. */
  private static final int SAMPLED_BLOCKS = 128;

  /** The tests of a whole scan, over those of its seeding. */
  private static final int TESTS_PER_SEED_TEST = 4;

  private final CodedSegment target;

  BestFirstScan(CodedSegment target) {
    this.target = target;
  }

  /** Returns true if one test per block is expected to find enough matches. */
  boolean isApplicable() {
    return !target.segment().plan().exact() && seedTests() <= target.blocks();
  }

  private long seeds() {
    return Math.max(MIN_SEEDS, (long) SEEDS_PER_HIT * target.query().search().limit());
  }

  private double seedTests() {
    var plan = target.segment().plan();
    return (double) seeds()
        * plan.estimate().max()
        / FilterMatchingRows.estimate(target.segment().view(), plan);
  }

  @Override
  public long costNanos() {
    // Up to half of the blocks are estimated twice.
    return target.scanNanos() * 3 / 2
        + (long) (TESTS_PER_SEED_TEST * seedTests() * target.segment().plan().testNanos());
  }

  @Override
  public void search(int from, int to, TopHits hits, UsageCounter tally) {
    var search = new Search(hits, tally);
    search.boundBlocks();
    search.seed();
    search.finish();
  }

  private final class Search {
    private final BlockEstimator estimator = new BlockEstimator(target);
    private final float[] bounds = new float[BLOCK];
    private final TopHits hits;
    private final CandidateScorer scorer;

    /** The rows of each block that have been neither scored nor found unwanted. */
    private final int[] open;

    /** The highest bound among each block's candidates. */
    private final float[] highest;

    Search(TopHits hits, UsageCounter tally) {
      this.hits = hits;
      var matching = target.segment().matching(tally);
      scorer = new CandidateScorer(target, matching, hits, tally);
      open = FilterMatchingRows.masks(matching.candidates(), 0, target.segment().bound());
      highest = new float[open.length];
    }

    void boundBlocks() {
      for (int block = 0; block < open.length; block++) {
        if (open[block] == 0) {
          highest[block] = Float.NEGATIVE_INFINITY;
        } else {
          float all = bound(block);
          highest[block] = open[block] == -1 ? all : bounds[bestPlace(block)];
        }
      }
    }

    /** Tests the best rows of the blocks in rounds, each of about as many as all before it. */
    void seed() {
      var sample = new float[SAMPLED_BLOCKS];
      for (int i = 0; i < sample.length; i++) {
        sample[i] = highest[(int) ((long) i * highest.length / sample.length)];
      }
      Arrays.sort(sample);
      long missing = seeds();
      float ceiling = Float.POSITIVE_INFINITY;
      for (int rank = 1; missing > 0 && ceiling > hits.boundFloor(); rank *= 2) {
        float threshold =
            rank < sample.length ? sample[sample.length - rank] : Float.NEGATIVE_INFINITY;
        missing -= testBestRows(threshold, ceiling);
        ceiling = threshold;
      }
    }

    /** Tests one row of each block whose bound is in this range, and returns how many matched. */
    private int testBestRows(float above, float atMost) {
      int matches = 0;
      for (int block = 0; block < open.length; block++) {
        if (highest[block] > above
            && highest[block] <= atMost
            && highest[block] > hits.boundFloor()) {
          var _ = bound(block);
          int place = bestPlace(block);
          open[block] &= ~(1 << place);
          if (scorer.isWanted(block * BLOCK + place)) {
            scorer.offer(block * BLOCK + place, bounds[place]);
            matches++;
          }
        }
      }
      return matches;
    }

    void finish() {
      for (int block = 0; block < open.length; block++) {
        if (highest[block] > hits.boundFloor()) {
          var _ = bound(block);
          for (int left = open[block]; left != 0; left &= left - 1) {
            int place = Integer.numberOfTrailingZeros(left);
            if (bounds[place] > hits.boundFloor()) {
              scorer.add(block * BLOCK + place, bounds[place]);
              open[block] &= ~(1 << place);
            }
          }
        }
      }
      scorer.finish(0, open, IntUnaryOperator.identity());
    }

    /** Fills {@link #bounds}, and returns the highest. */
    private float bound(int block) {
      var _ = estimator.estimate(block * BLOCK, Float.POSITIVE_INFINITY);
      return estimator.bound(bounds, 0);
    }

    private int bestPlace(int block) {
      int best = Integer.numberOfTrailingZeros(open[block]);
      for (int left = open[block]; left != 0; left &= left - 1) {
        int place = Integer.numberOfTrailingZeros(left);
        best = bounds[place] > bounds[best] ? place : best;
      }
      return best;
    }
  }

  @Override
  public void describe(SegmentReport report) {
    report.add("binary_scan", target.segment());
  }
}
