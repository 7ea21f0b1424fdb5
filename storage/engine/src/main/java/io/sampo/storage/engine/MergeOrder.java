package io.sampo.storage.engine;

import io.sampo.storage.segment.DenseFieldStorage;
import io.sampo.storage.segment.Segment;
import io.sampo.storage.segment.field.VectorField;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.List;
import java.util.PrimitiveIterator;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;

/**
 * Orders the rows of a merge by which dense vectors they have, and then by id. An absent vector
 * keeps its place in its file, and only whole blocks of such places are holes that take no space.
 *
 * <p>A <em>position</em> is a {@code long} with the index of a source segment and a row in it.
 */
final class MergeOrder {
  private static final ValueLayout.OfLong LONG = ValueLayout.JAVA_LONG;

  /** Gaps below this size, or below an eighth of a file, are not worth giving up the id order. */
  private static final long MIN_GAP_BYTES = 64 << 10;

  private static final int MIN_GAP_DIVISOR = 8;

  private MergeOrder() {}

  static long position(int source, int row) {
    return (long) source << Integer.SIZE | row;
  }

  static int source(long position) {
    return (int) (position >>> Integer.SIZE);
  }

  static int row(long position) {
    return (int) position;
  }

  /**
   * Returns the positions in the order of the output, which stays valid while the arena is open.
   *
   * @param byId the positions of the rows to copy, in id order
   */
  static PrimitiveIterator.OfLong of(
      PrimitiveIterator.OfLong byId, List<Segment> sources, Segment output, Arena arena) {
    long rows = sources.stream().mapToLong(Segment::rowCount).sum();
    var fields =
        output.layout().slots().stream()
            .filter(field -> hasGaps(field, sources, rows, output))
            .toList();
    if (fields.isEmpty()) {
      return byId;
    }
    var order = arena.allocate(LONG, rows);
    long count = 0;
    while (byId.hasNext()) {
      order.setAtIndex(LONG, count++, byId.nextLong());
    }
    // A radix sort: each pass is stable, so the first field decides first, and the id last.
    var spare = arena.allocate(LONG, count);
    for (var field : fields.reversed()) {
      var slots = sources.stream().mapToInt(source -> source.layout().slot(field)).toArray();
      moveToFront(
          order,
          count,
          spare,
          at ->
              slots[source(at)] >= 0
                  && sources.get(source(at)).rows().hasVector(row(at), slots[source(at)]));
    }
    return LongStream.range(0, count).map(i -> order.getAtIndex(LONG, i)).iterator();
  }

  private static boolean hasGaps(
      VectorField field, List<Segment> sources, long rows, Segment output) {
    if (!(output.vectors(output.layout().slot(field)) instanceof DenseFieldStorage dense)) {
      return false;
    }
    long absent = rows;
    for (var source : sources) {
      int slot = source.layout().slot(field);
      absent -= slot < 0 ? 0 : source.vectors(slot).count();
    }
    return absent < rows
        && absent >= rows / MIN_GAP_DIVISOR
        && absent * dense.rows().strideBytes() >= MIN_GAP_BYTES;
  }

  private static void moveToFront(
      MemorySegment order, long count, MemorySegment spare, LongPredicate isFirst) {
    long first = 0;
    long rest = 0;
    for (long i = 0; i < count; i++) {
      long position = order.getAtIndex(LONG, i);
      if (isFirst.test(position)) {
        order.setAtIndex(LONG, first++, position);
      } else {
        spare.setAtIndex(LONG, rest++, position);
      }
    }
    MemorySegment.copy(spare, 0, order, first * Long.BYTES, rest * Long.BYTES);
  }
}
