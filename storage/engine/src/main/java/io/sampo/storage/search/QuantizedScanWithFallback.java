package io.sampo.storage.search;

import io.sampo.storage.quantization.QuantizedQuery;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;

/**
 * Scans quantized vectors, and falls back to the original vectors if the quantization is too coarse
 * to rank the hits (see {@link QuantizedQuery#canRank}).
 *
 * @param exact the fallback; must partition its work like {@code estimating}
 * @param wanted the result limit
 * @param segment index of the segment in the searched list, recorded in hits
 */
record QuantizedScanWithFallback(
    SegmentSearchStrategy estimating,
    SegmentSearchStrategy exact,
    LazyQuantizedQuery codes,
    int wanted,
    int segment)
    implements SegmentSearchStrategy {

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
    int count = Math.max(wanted, QuantizedQuery.MIN_RANKED);
    var found = hits.another(count);
    estimating.search(from, to, found, tally);
    found.sort();
    // If copies leave the first page to the original vectors, later pages need the same scores.
    int first = QuantizedQuery.MIN_RANKED;
    if (found.size() == count
        && (!canRank(found, count)
            || (found.score(first - 2) == found.score(first - 1) && !canRank(found, first)))) {
      exact.search(from, to, hits, tally);
      return;
    }
    for (int i = 0; i < found.size() && !(found.score(i) < hits.floor()); i++) {
      hits.offer(found.score(i), segment, found.row(i));
    }
  }

  private boolean canRank(TopHits sorted, int count) {
    int last = count - 1;
    float high = sorted.score(count / 4 - 1);
    return codes.get().canRank(sorted.score(0), high, sorted.score(last), sorted.row(last));
  }

  @Override
  public void describe(SegmentReport report) {
    estimating.describe(report);
  }
}
