package io.sampo.storage.segment;

import io.sampo.storage.index.sparse.Postings;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.vector.SparseVectorRows;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Counts the postings of deleted rows in a sparse index. Such postings stay in the index, and must
 * be subtracted from document frequencies. Only a query's dimensions are counted, so the heap does
 * not grow with the deletions or the vocabulary. Thread-safe.
 *
 * <p>A count reads the dimension's postings, as the search does anyway. Those of long lists are
 * cached, and then follow the segment's log of deletions.
 */
public final class DeletedRowPostingCounter {
  /** The cache is direct-mapped, and takes at most 14 KiB. */
  private static final int CACHE_BITS = 9;

  private static final int MIN_CACHED_POSTINGS = 256;

  /** Searching the vector of a deleted row costs about as much as testing this many postings. */
  private static final int POSTINGS_PER_ROW = 32;

  /** How many of the first {@code deletions} rows in the log have a dimension. */
  private record Count(int dimension, int deletions, int rows) {}

  private final SparseFieldStorage rows;

  /** Threads race on both fields, because a lost count is only computed again. */
  private volatile @Nullable Count @Nullable [] cache;

  private volatile Count nonEmpty = new Count(0, 0, 0);

  DeletedRowPostingCounter(SparseFieldStorage rows) {
    this.rows = rows;
  }

  /** Returns the number of rows with a non-empty vector that were deleted before the view. */
  public int countRows(SegmentView view, Deadline deadline) {
    var known = nonEmpty;
    var count = follow(known, view, row -> rows.memory(row).byteSize() > 0, deadline);
    if (count.deletions > known.deletions) {
      nonEmpty = count;
    }
    return count.rows;
  }

  /** Returns how many of a dimension's postings belong to rows deleted before the view. */
  public int countPostings(SegmentView view, int dimension, Postings postings, Deadline deadline) {
    var log = view.segment().deleted();
    if (log.written() == 0) {
      return 0;
    }
    if (postings.count() < MIN_CACHED_POSTINGS) {
      return scan(view, postings);
    }
    var counts = cache;
    if (counts == null) {
      counts = new Count[1 << CACHE_BITS];
      cache = counts;
    }
    int slot = (dimension * 0x9E3779B9) >>> (Integer.SIZE - CACHE_BITS);
    var cached = counts[slot];
    var known =
        cached != null && cached.dimension == dimension ? cached : new Count(dimension, 0, 0);
    int deletions = log.countUpTo(view.operation());
    var count =
        Math.abs(deletions - known.deletions) < postings.count() / POSTINGS_PER_ROW
            ? follow(known, view, row -> has(row, dimension), deadline)
            : new Count(dimension, deletions, scan(view, postings));
    counts[slot] = count;
    return count.rows;
  }

  private boolean has(int row, int dimension) {
    var vector = rows.memory(row);
    int at = SparseVectorRows.seek(vector, dimension);
    return at < SparseVectorRows.size(vector) && SparseVectorRows.index(vector, at) == dimension;
  }

  private static int scan(SegmentView view, Postings postings) {
    var log = view.segment().deleted();
    int count = 0;
    for (int at = postings.seek(view.bound()); at > 0; at--) {
      count += log.isAlive(postings.row(at - 1), view.operation()) ? 0 : 1;
    }
    return count;
  }

  /** Moves a count along the log to the view's place, which may be before its own. */
  private Count follow(Count known, SegmentView view, IntPredicate isCounted, Deadline deadline) {
    var log = view.segment().deleted();
    int deletions = log.countUpTo(view.operation());
    int step = Integer.signum(deletions - known.deletions);
    int count = known.rows;
    int end = Math.max(deletions, known.deletions);
    for (int at = Math.min(deletions, known.deletions); at < end; at++) {
      deadline.check();
      rows.verifier().verify(log.deletedRow(at));
      count += isCounted.test(log.deletedRow(at)) ? step : 0;
    }
    return new Count(known.dimension, deletions, count);
  }
}
