package io.sampo.storage.segment;

import io.sampo.storage.filter.RingHash;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.PointId;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * Remembers which rows of a segment lie in ranges of the hash ring. During a resharding every read
 * asks for the same ranges, and the id of a row never changes. Any thread.
 */
final class RangeRows {
  /** A read hashes no more rows than these, about a millisecond; the next one goes on. */
  static final int ROWS_PER_CALL = 1 << 14;

  /** A shard's ranges before and after, and those of the shard that it gives to. */
  private static final int REMEMBERED = 3;

  private final IntFunction<PointId> ids;

  /** Newest first. Of two threads that extend it at once, one works in vain. */
  private volatile List<Known> known = List.of();

  /** Of the first {@code count} rows, those inside the ranges. */
  private record Known(Condition.HashIn ranges, int count, RoaringBitmap inside) {
    boolean isOf(Condition.HashIn other) {
      return ranges.fromLowest() == other.fromLowest()
          && Arrays.equals(ranges.bounds(), other.bounds());
    }
  }

  RangeRows(IntFunction<PointId> ids) {
    this.ids = ids;
  }

  /**
   * The rows below {@code bound} in the ranges, not to be changed; {@code null} until all are
   * hashed.
   */
  @Nullable RoaringBitmap in(Condition.HashIn ranges, int bound) {
    var rows = find(ranges);
    if (rows.count() < bound) {
      rows = extended(rows, rows.count() + Math.min(bound - rows.count(), ROWS_PER_CALL));
      remember(rows);
    }
    if (rows.count() < bound) {
      return null;
    }
    return rows.count() == bound
        ? rows.inside()
        : RoaringBitmap.remove(rows.inside(), (long) bound, rows.count());
  }

  private Known find(Condition.HashIn ranges) {
    for (var rows : known) {
      if (rows.isOf(ranges)) {
        return rows;
      }
    }
    return new Known(ranges, 0, new RoaringBitmap());
  }

  private Known extended(Known before, int count) {
    var inside = before.inside().clone();
    for (int row = before.count(); row < count; row++) {
      if (RingHash.isIn(RingHash.of(ids.apply(row)), before.ranges())) {
        inside.add(row);
      }
    }
    return new Known(before.ranges(), count, inside);
  }

  private void remember(Known rows) {
    var others = known.stream().filter(other -> !other.isOf(rows.ranges()));
    known = Stream.concat(Stream.of(rows), others).limit(REMEMBERED).toList();
  }
}
