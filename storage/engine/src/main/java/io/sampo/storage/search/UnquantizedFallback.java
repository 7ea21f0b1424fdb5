package io.sampo.storage.search;

import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import java.util.concurrent.atomic.DoubleAccumulator;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Searches a segment again without its quantized vectors if they are too coarse for the data, so
 * that rows which were not rescored may well be hits. Thread-safe.
 */
final class UnquantizedFallback {
  /** The typical errors of an estimate by which the last candidate must miss the hits. */
  private static final double ERROR_MARGIN = 1.25;

  private final Supplier<SegmentSearchStrategy> unquantized;
  private final DoubleAccumulator leftOutScore =
      new DoubleAccumulator(Math::max, Double.NEGATIVE_INFINITY);
  private volatile @Nullable SegmentSearchStrategy repeated;

  UnquantizedFallback(Supplier<SegmentSearchStrategy> unquantized) {
    this.unquantized = unquantized;
  }

  void onRescored(float lowestEstimate, double typicalError) {
    leftOutScore.accumulate(lowestEstimate + ERROR_MARGIN * typicalError);
  }

  /** Searches the segment again if that is needed, and returns true if it did. */
  boolean repeat(int segment, TopHits best, UsageCounter tally) {
    if (!(leftOutScore.get() > best.floor())) {
      return false;
    }
    var search = unquantized.get();
    repeated = search;
    best.drop(segment);
    search.search(0, search.size(), best, tally);
    search.finish(best, tally);
    return true;
  }

  @Nullable SegmentSearchStrategy repeated() {
    return repeated;
  }
}
