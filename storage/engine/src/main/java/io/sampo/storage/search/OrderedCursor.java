package io.sampo.storage.search;

import io.sampo.storage.index.field.RangeIndexCursor;
import io.sampo.storage.index.field.SegmentPayloadIndexes;
import io.sampo.storage.model.OrderBy;
import io.sampo.storage.model.OrderValue;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.segment.BaseOrDeltaPayloadIndex;
import io.sampo.storage.segment.SegmentView;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import io.sampo.storage.shard.Deadline;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * Iterates over the matching rows of one payload index in value order. Not thread-safe.
 *
 * <p>It first tests entries one by one, then skips them with a bit set of the filter's candidates,
 * and finally indexes only the matching rows. Each step is taken once the time lost without it
 * equals its cost, so a narrow filter is cheap wherever its rows are in the order.
 */
final class OrderedCursor {
  private static final int CHECK_EVERY = 1 << 12;

  /**
   * Skipping an entry with the bit set, or adding a row to it, is this much cheaper than a test.
   */
  private static final long SKIPS_PER_TEST = 16;

  private final BaseOrDeltaPayloadIndex part;
  private final OrderBy order;
  private final FilterMatchingRows matching;
  private final Deadline deadline;
  private final UsageCounter tally;
  private RangeIndexCursor entries;
  private @Nullable BitSet candidates;
  private @Nullable SubsetIndex subset;
  private long testsBeforeSkipping;
  private long skipsBeforeSubset;
  private int steps;

  /** Opens a cursor that is expected to pass this share of the index. */
  OrderedCursor(
      BaseOrDeltaPayloadIndex part,
      OrderBy order,
      FilterMatchingRows matching,
      double share,
      Deadline deadline,
      UsageCounter tally) {
    this.part = part;
    this.order = order;
    this.matching = matching;
    this.deadline = deadline;
    this.tally = tally;
    entries = open(part.indexes(), order.startFrom(), part.bound());
    long count = matching.candidateCount();
    testsBeforeSkipping = count / SKIPS_PER_TEST;
    long subsetCost = count * SubsetIndex.VISITS_PER_ROW * SKIPS_PER_TEST;
    skipsBeforeSubset = share * part.bound() > subsetCost ? 0 : subsetCost;
  }

  private RangeIndexCursor open(
      SegmentPayloadIndexes indexes, @Nullable OrderValue from, int bound) {
    var cursor = indexes.ordered(order.key(), order.direction(), from, bound);
    if (cursor == null) {
      throw noIndex(order);
    }
    return cursor;
  }

  SegmentView view() {
    return part.view();
  }

  int row() {
    return part.row(entry());
  }

  OrderValue value() {
    return entries.value();
  }

  private int entry() {
    return subset == null ? entries.row() : subset.entries()[entries.row()];
  }

  /** Advances to the next matching row. Returns false at the end. */
  boolean advance() {
    while (entries.next()) {
      if ((steps++ & (CHECK_EVERY - 1)) == 0) {
        deadline.check();
      }
      if (subset != null || part.matches(entries.row(), matching::matches)) {
        return true;
      }
      var rows = matching.candidates();
      if (rows != null) {
        if (skipsBeforeSubset == 0) {
          return advanceInSubset(value(), entry());
        }
        if (testsBeforeSkipping-- <= 0) {
          skip(rows);
        }
      }
    }
    return false;
  }

  private void skip(RoaringBitmap rows) {
    if (candidates == null) {
      deadline.memory().grow(part.bound() / Byte.SIZE);
      var bits = new BitSet(part.bound());
      part.entriesOf(rows).forEach((int entry) -> bits.set(entry));
      candidates = bits;
    }
    skipsBeforeSubset -= entries.skip(candidates, skipsBeforeSubset);
  }

  /** Switches to the subset, and advances past the position reached in the full index. */
  private boolean advanceInSubset(OrderValue value, int entry) {
    subset = SubsetIndex.of(part, order.key(), matching.toBitmap(deadline), deadline, tally);
    entries = open(subset.indexes(), value, subset.entries().length);
    boolean ascending = order.direction() == OrderBy.Direction.ASC;
    while (entries.next()) {
      if (!value().equals(value) || (ascending ? entry() > entry : entry() < entry)) {
        return true;
      }
    }
    return false;
  }

  private static RejectedException noIndex(OrderBy order) {
    return RejectedException.badInput(
        "No range index for `order_by` key: `"
            + order.key().text()
            + "`. Please create one to use `order_by`. Check"
            + " https://qdrant.tech/documentation/concepts/indexing/#payload-index to see which"
            + " payload schemas support Range conditions");
  }
}
