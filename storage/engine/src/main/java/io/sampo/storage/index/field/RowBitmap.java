package io.sampo.storage.index.field;

import static io.sampo.storage.index.column.IndexFileSectionReader.require;

import io.sampo.storage.index.column.IndexFileSectionReader;
import io.sampo.storage.index.column.IndexFileSectionWriter;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.commons.io.function.Uncheck;
import org.roaringbitmap.RoaringBitmap;

/** A set of rows in an index. Files hold it in the portable Roaring format. */
@FunctionalInterface
interface RowBitmap {
  /** Returns the rows in a new bitmap, which the caller owns. */
  RoaringBitmap copy();

  /** Counts the rows below the bound. */
  default long count(int bound) {
    return copy().rangeCardinality(0, bound);
  }

  static RowBitmap of(RoaringBitmap rows) {
    return rows::clone;
  }

  static RowBitmap open(IndexFileSectionReader in) {
    return new Mapped(in.next());
  }

  /** A bitmap in a file. It remembers its last count, since clients poll collection info. */
  final class Mapped implements RowBitmap {
    private record Count(int bound, long rows) {}

    private final MemorySegment section;
    private volatile Count last = new Count(0, 0);

    private Mapped(MemorySegment section) {
      this.section = section;
    }

    @Override
    public RoaringBitmap copy() {
      return decode(section);
    }

    @Override
    public long count(int bound) {
      var count = last;
      if (count.bound() != bound) {
        count = new Count(bound, RowBitmap.super.count(bound));
        last = count;
      }
      return count.rows();
    }
  }

  /** Writes the union of the partial indexes' bitmaps as one file section. */
  static void write(List<Part<RowBitmap>> parts, IndexFileSectionWriter out) {
    var all = new RoaringBitmap();
    parts.forEach(part -> addShifted(all, part.data().copy(), part.base()));
    out.putBytes(encode(all));
    out.endSection();
  }

  static void addShifted(RoaringBitmap target, RoaringBitmap rows, int base) {
    if (base == 0) {
      target.or(rows);
    } else {
      rows.forEach((int row) -> target.add(base + row));
    }
  }

  static byte[] encode(RoaringBitmap rows) {
    rows.runOptimize();
    var bytes = new byte[rows.serializedSizeInBytes()];
    rows.serialize(ByteBuffer.wrap(bytes));
    return bytes;
  }

  static RoaringBitmap decode(MemorySegment encoded) {
    var rows = new RoaringBitmap();
    Uncheck.run(() -> rows.deserialize(encoded.asByteBuffer()));
    return rows;
  }

  /** Checks that the bitmap is well-formed and all its rows are below {@code bound}. */
  default void validate(int bound) {
    var rows = copy();
    int previous = -1;
    long count = 0;
    int containers = 0;
    for (var iterator = rows.getIntIterator(); iterator.hasNext(); count++) {
      int row = iterator.next();
      require(row > previous && row < bound, "a bitmap has rows out of order or out of range");
      containers += row >> Character.SIZE == previous >> Character.SIZE ? 0 : 1;
      previous = row;
    }
    require(
        count == rows.getLongCardinality() && containers == rows.getContainerCount(),
        "a bitmap has the wrong size");
  }
}
