package io.sampo.storage.search;

import io.sampo.storage.quantization.QuantizedQuery;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import org.jspecify.annotations.Nullable;

/**
 * Scans quantized vectors, and falls back to the original vectors if the quantization is too coarse
 * to rank the hits (see {@link QuantizedQuery#canRank}).
 */
final class QuantizedScanWithFallback implements SegmentSearchStrategy {
  private final SegmentSearchStrategy estimating;
  private final SegmentSearchStrategy exact;
  private final LazyQuantizedQuery codes;
  private final int count;
  private final int segment;
  private final boolean isRescored;

  /** The best estimates of several tasks, which are judged together. Guarded by {@code this}. */
  private @Nullable TopHits pooled;

  /**
   * Creates the scan of a segment.
   *
   * @param exact the fallback; must partition its work like {@code estimating}
   * @param wanted the result limit
   * @param segment index of the segment in the searched list, recorded in hits
   * @param isRescored false if the client gets these scores, so that all pages must agree on them
   */
  QuantizedScanWithFallback(
      SegmentSearchStrategy estimating,
      SegmentSearchStrategy exact,
      LazyQuantizedQuery codes,
      int wanted,
      int segment,
      boolean isRescored) {
    this.estimating = estimating;
    this.exact = exact;
    this.codes = codes;
    this.segment = segment;
    this.isRescored = isRescored;
    count = Math.max(wanted, QuantizedQuery.MIN_RANKED);
  }

  SegmentSearchStrategy estimating() {
    return estimating;
  }

  @Override
  public int size() {
    return estimating.size();
  }

  @Override
  public int unitsPerTask() {
    return estimating.unitsPerTask();
  }

  @Override
  public long costNanos() {
    return estimating.costNanos();
  }

  @Override
  public void search(int from, int to, TopHits hits, UsageCounter tally) {
    var found = hits.another(count);
    estimating.search(from, to, found, tally);
    if (isRescored || to - from == size()) {
      offerOrFallBack(found, from, to, hits, tally);
    } else {
      pool(found);
    }
  }

  private synchronized void pool(TopHits found) {
    if (pooled == null) {
      pooled = found;
    } else {
      pooled.addAll(found);
    }
  }

  @Override
  public synchronized void finish(TopHits best, UsageCounter tally) {
    if (pooled != null) {
      offerOrFallBack(pooled, 0, size(), best, tally);
    }
  }

  private void offerOrFallBack(TopHits found, int from, int to, TopHits hits, UsageCounter tally) {
    found.sort();
    int judged = isRescored ? count : QuantizedQuery.FIRST_PAGE;
    if (found.size() >= judged && !canRank(found, judged)) {
      exact.search(from, to, hits, tally);
      return;
    }
    for (int i = 0; i < found.size() && !(found.score(i) < hits.floor()); i++) {
      hits.offer(found.score(i), segment, found.row(i));
    }
  }

  private boolean canRank(TopHits sorted, int judged) {
    int last = judged - 1;
    float high = sorted.score(judged / 4 - 1);
    return codes.get().canRank(sorted.score(0), high, sorted.score(last), sorted.row(last));
  }

  @Override
  public void describe(SegmentReport report) {
    estimating.describe(report);
  }
}
