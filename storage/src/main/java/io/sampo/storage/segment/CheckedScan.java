package io.sampo.storage.segment;

import io.sampo.storage.quantization.CompactQuery;
import io.sampo.storage.segment.UsageMeter.Tally;

/**
 * Scans compact codes, and scans the vectors instead where the codes turn out to be too coarse: see
 * {@link CompactQuery#canRank}.
 *
 * @param exact divides its work as {@code estimating} does
 * @param wanted most rows to be found
 * @param segment number of the view, for the hits
 */
record CheckedScan(Searcher estimating, Searcher exact, QueryCodes codes, int wanted, int segment)
    implements Searcher {

  @Override
  public int size() {
    return estimating.size();
  }

  @Override
  public int part() {
    return estimating.part();
  }

  @Override
  public long costNanos() {
    return estimating.costNanos();
  }

  @Override
  public void search(int from, int to, TopHits hits, Tally tally) {
    int count = Math.max(wanted, CompactQuery.MIN_RANKED);
    var found = hits.another(count);
    estimating.search(from, to, found, tally);
    found.sort();
    if (found.size() == count
        && !codes
            .get()
            .canRank(found.score(count / 4 - 1), found.score(count - 1), found.row(count - 1))) {
      exact.search(from, to, hits, tally);
      return;
    }
    for (int i = 0; i < found.size() && !(found.score(i) < hits.floor()); i++) {
      hits.offer(found.score(i), segment, found.row(i));
    }
  }
}
