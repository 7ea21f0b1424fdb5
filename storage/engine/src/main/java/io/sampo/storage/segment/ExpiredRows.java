package io.sampo.storage.segment;

import io.sampo.storage.model.ExpiryCutoff;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.payload.LatestDatetimeReader;
import io.sampo.storage.shard.Deadline;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * Finds the expired rows of a segment without a payload index. For each block of rows it remembers
 * the range of cutoffs for which its last result holds. It reads a block's payloads again only when
 * a cutoff leaves that range or a payload changes, so the work follows the rate of writes and not
 * that of reads. Views and cutoffs may come in any order. Thread-safe.
 */
public final class ExpiredRows {
  /** Reading this many payloads takes about 10 microseconds. */
  private static final int BLOCK_ROWS = 32;

  /** The range of a block, and its share of the three bitmaps. */
  private static final int BLOCK_HEAP_BYTES = 2 * Long.BYTES + 3 * BLOCK_ROWS / Byte.SIZE;

  private static final long LOCK_POLL_MILLIS = 10;

  /** Who asks. Each has its own instance, because their cutoffs are far apart. */
  public enum Use {
    READS,
    DELETION
  }

  /** The result for one view, which holds for cutoffs in {@code [fromMicros, untilMicros)}. */
  private record Result(
      JsonPath field,
      int bound,
      int live,
      int updates,
      long fromMicros,
      long untilMicros,
      RoaringBitmap rows) {
    boolean holds(SegmentView view, ExpiryCutoff cutoff) {
      return view.former() == null
          && bound == view.bound()
          && live == view.live()
          && updates == view.payloads().count()
          && fromMicros <= cutoff.epochMicros()
          && cutoff.epochMicros() < untilMicros
          && field.equals(cutoff.field());
    }
  }

  private final Segment segment;
  private final ReentrantLock lock = new ReentrantLock();
  private volatile @Nullable Result last;

  // The lock guards the following fields.
  private final RoaringBitmap expired = new RoaringBitmap();
  private final RoaringBitmap deleted = new RoaringBitmap();

  /** Per block, the latest datetime of its expired rows. */
  private long[] fromMicros = {};

  /** Per block, the earliest datetime of its other rows; the minimum if it must be read again. */
  private long[] untilMicros = {};

  private @Nullable JsonPath field;
  private int rows;
  private int updates;
  private int deletions;

  ExpiredRows(Segment segment) {
    this.segment = segment;
  }

  /** Returns a read-only bitmap of the rows that are visible in the view and have expired. */
  RoaringBitmap in(SegmentView view, ExpiryCutoff cutoff, Deadline deadline) {
    return find(view, cutoff, deadline).rows();
  }

  /** Returns the cutoff if a row has expired, and otherwise the datetime of the next one. */
  long earliest(SegmentView view, ExpiryCutoff cutoff, Deadline deadline) {
    var result = find(view, cutoff, deadline);
    return result.rows().isEmpty() ? result.untilMicros() : cutoff.epochMicros();
  }

  private Result find(SegmentView view, ExpiryCutoff cutoff, Deadline deadline) {
    var known = last;
    if (known != null && known.holds(view, cutoff)) {
      return known;
    }
    acquire(deadline);
    try {
      followField(cutoff.field());
      followRows(view.bound());
      followUpdates(view.payloads());
      followDeletions(view.operation());
      var result = refresh(view, cutoff, deadline);
      if (view.former() == null) {
        last = result;
      }
      return result;
    } finally {
      lock.unlock();
    }
  }

  /** Waits for the lock within the deadline: the first read of a large segment holds it long. */
  private void acquire(Deadline deadline) {
    try {
      while (!lock.tryLock(LOCK_POLL_MILLIS, TimeUnit.MILLISECONDS)) {
        deadline.check();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while waiting for expired rows", e);
    }
  }

  private void followField(JsonPath wanted) {
    if (!wanted.equals(field)) {
      field = wanted;
      Arrays.fill(untilMicros, Long.MIN_VALUE);
    }
  }

  private void followRows(int bound) {
    if (bound <= rows) {
      return;
    }
    int blocks = Math.ceilDiv(bound, BLOCK_ROWS);
    if (blocks > untilMicros.length) {
      int capacity = Math.max(blocks, 2 * untilMicros.length);
      segment.reserve((long) (capacity - untilMicros.length) * BLOCK_HEAP_BYTES);
      fromMicros = Arrays.copyOf(fromMicros, capacity);
      untilMicros = Arrays.copyOf(untilMicros, capacity);
    }
    Arrays.fill(untilMicros, rows / BLOCK_ROWS, blocks, Long.MIN_VALUE);
    rows = bound;
  }

  private void followUpdates(PointInTimePayloadReader payloads) {
    int end = Math.max(updates, payloads.count());
    for (int update = Math.min(updates, payloads.count()); update < end; update++) {
      int row = payloads.targetOf(update);
      if (row < rows) {
        untilMicros[row / BLOCK_ROWS] = Long.MIN_VALUE;
      }
    }
    updates = payloads.count();
  }

  private void followDeletions(long operation) {
    var log = segment.deleted();
    while (deletions > 0 && log.deletingOperation(deletions - 1) > operation) {
      deleted.remove(log.deletedRow(--deletions));
    }
    while (deletions < log.written() && log.deletingOperation(deletions) <= operation) {
      deleted.add(log.deletedRow(deletions++));
    }
  }

  private Result refresh(SegmentView view, ExpiryCutoff cutoff, Deadline deadline) {
    var datetimes = new LatestDatetimeReader(cutoff.field());
    long micros = cutoff.epochMicros();
    long from = Long.MIN_VALUE;
    long until = Long.MAX_VALUE;
    for (int block = 0; block < Math.ceilDiv(rows, BLOCK_ROWS); block++) {
      if (micros < fromMicros[block] || micros >= untilMicros[block]) {
        deadline.check();
        read(block, view, datetimes, micros);
      }
      from = Math.max(from, fromMicros[block]);
      until = Math.min(until, untilMicros[block]);
    }
    var visible = RoaringBitmap.andNot(expired, deleted);
    if (view.former() != null) {
      visible.or(RoaringBitmap.and(expired, view.former()));
    }
    visible.remove((long) view.bound(), rows);
    return new Result(cutoff.field(), view.bound(), view.live(), updates, from, until, visible);
  }

  private void read(int block, SegmentView view, LatestDatetimeReader datetimes, long micros) {
    untilMicros[block] = Long.MIN_VALUE; // stays so if a payload cannot be read
    long from = Long.MIN_VALUE;
    long until = Long.MAX_VALUE;
    try (var tally = segment.place().usage().tally()) {
      int first = block * BLOCK_ROWS;
      for (int row = first; row < first + Math.min(BLOCK_ROWS, rows - first); row++) {
        long datetime = datetimes.read(view.payload(row, tally));
        if (datetime <= micros) {
          expired.add(row);
          from = Math.max(from, datetime);
        } else {
          expired.remove(row);
          until = Math.min(until, datetime);
        }
      }
    }
    fromMicros[block] = from;
    untilMicros[block] = until;
  }
}
