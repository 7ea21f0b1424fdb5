package io.sampo.storage.segment;

import io.sampo.storage.filter.PointIdShardingHash;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.PointId;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * Caches which rows of a segment fall in given hash ring ranges. During resharding every read
 * filters by the same ranges, and a row's id never changes. Thread-safe.
 */
final class ReshardingRowFilterCache {
  /** Maximum rows to hash per read, about 1 ms of work. The next read continues. */
  static final int ROWS_PER_CALL = 1 << 14;

  /**
   * Maximum number of cache entries. The three entries hold the shard's hash ranges before
   * resharding, its ranges afterwards, and the ranges of the target shard.
   */
  private static final int MAX_ENTRIES = 3;

  private final IntFunction<PointId> ids;

  /** Cache entries, newest first. A concurrent update may be lost, which only wastes work. */
  private volatile List<Known> known = List.of();

  /** A cache entry: which of the first {@code count} rows are inside the ranges. */
  private record Known(Condition.HashIn ranges, int count, RoaringBitmap inside) {
    boolean isOf(Condition.HashIn other) {
      return ranges.fromLowest() == other.fromLowest()
          && Arrays.equals(ranges.bounds(), other.bounds());
    }
  }

  ReshardingRowFilterCache(IntFunction<PointId> ids) {
    this.ids = ids;
  }

  /**
   * Returns a read-only bitmap of the rows below {@code bound} that are in the ranges, or {@code
   * null} if not all rows have been hashed yet.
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
      if (PointIdShardingHash.isIn(PointIdShardingHash.of(ids.apply(row)), before.ranges())) {
        inside.add(row);
      }
    }
    return new Known(before.ranges(), count, inside);
  }

  private void remember(Known rows) {
    var others = known.stream().filter(other -> !other.isOf(rows.ranges()));
    known = Stream.concat(Stream.of(rows), others).limit(MAX_ENTRIES).toList();
  }
}
