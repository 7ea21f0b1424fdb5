package io.sampo.storage.index.field;

import static io.sampo.storage.index.column.IndexFileSectionReader.require;

import io.sampo.storage.index.column.IndexFileSectionWriter;
import io.sampo.storage.index.column.Longs;
import io.sampo.storage.payload.GeoBounds;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The locations of a geo index, sorted along a Z-order curve through a grid of 65,536 × 65,536
 * cells, each at most 611 m wide. Every aligned square of cells is one range of entries.
 *
 * @param entries for each location, its cell's place on the curve above its 31-bit number
 */
record GeoCells(Longs entries) {
  private static final int AXIS_BITS = 16;
  private static final int AXIS_CELLS = 1 << AXIS_BITS;
  private static final int LOCATION_BITS = 31;
  private static final int EVEN_BITS = 0x5555_5555;

  /** More squares follow a shape more closely, but each takes two binary searches. */
  private static final int MAX_SQUARES_PER_AXIS = 12;

  /** The entries {@code [from, to)}. */
  record Range(int from, int to) {}

  /** Writes one section for the locations of all parts, which are numbered in this order. */
  static void write(List<Longs> coordinates, IndexFileSectionWriter out) {
    long count = coordinates.stream().mapToLong(part -> part.size() / 2).sum();
    var entries = out.scratch(count * Long.BYTES);
    long location = 0;
    for (var part : coordinates) {
      for (int at = 0; at < part.size(); at += 2, location++) {
        int x = column(Double.longBitsToDouble(part.get(at)));
        int y = line(Double.longBitsToDouble(part.get(at + 1)));
        entries.setAtIndex(Longs.LAYOUT, location, firstEntry(x, y) | location);
      }
    }
    // A radix sort needs no heap. An even number of passes ends in the first buffer.
    var spare = out.scratch(entries.byteSize());
    for (int shift = LOCATION_BITS; shift < LOCATION_BITS + 2 * AXIS_BITS; shift += 2 * Byte.SIZE) {
      sortByByte(entries, spare, shift);
      sortByByte(spare, entries, shift + Byte.SIZE);
    }
    out.putSection(entries);
  }

  private static void sortByByte(MemorySegment from, MemorySegment to, int shift) {
    long count = from.byteSize() / Long.BYTES;
    var starts = new long[(1 << Byte.SIZE) + 1];
    for (long i = 0; i < count; i++) {
      starts[Byte.toUnsignedInt((byte) (from.getAtIndex(Longs.LAYOUT, i) >>> shift)) + 1]++;
    }
    for (int digit = 1; digit < starts.length; digit++) {
      starts[digit] += starts[digit - 1];
    }
    for (long i = 0; i < count; i++) {
      long entry = from.getAtIndex(Longs.LAYOUT, i);
      to.setAtIndex(Longs.LAYOUT, starts[Byte.toUnsignedInt((byte) (entry >>> shift))]++, entry);
    }
  }

  /** Returns ranges that hold all locations within the bounds, and some others. */
  List<Range> cover(GeoBounds bounds) {
    // A margin of one cell covers the rounding of longitudes that have wrapped around.
    int west = column(bounds.west()) - 1;
    int east = column(bounds.east()) + 1;
    int south = line(bounds.south());
    int north = line(bounds.north());
    int shift = 0;
    while (Math.max(east - west, north - south) >> shift >= MAX_SQUARES_PER_AXIS) {
      shift++;
    }
    int columns = Math.min((east >> shift) - (west >> shift) + 1, AXIS_CELLS >> shift);
    long lastOffset = (1L << (LOCATION_BITS + 2 * shift)) - 1;
    var ranges = new ArrayList<Range>();
    for (int y = south >> shift; y <= north >> shift; y++) {
      for (int x = 0; x < columns; x++) {
        long first = firstEntry(((west >> shift) + x) << shift, y << shift);
        // No location has the largest number, so no entry equals the last one of a square.
        int from = entries.lowerBound(first);
        ranges.add(new Range(from, entries.lowerBound(first + lastOffset, from, entries.size())));
      }
    }
    return ranges;
  }

  /** Returns the number of the location at an index of the entries. */
  int location(int index) {
    return (int) entries.get(index) & Integer.MAX_VALUE;
  }

  void validate(int locations) {
    require(
        entries.size() == locations
            && entries.isSorted()
            && IntStream.range(0, locations).allMatch(index -> location(index) < locations),
        "the cells of a geo index are invalid");
  }

  /** The result is outside the grid for a longitude outside {@code [-180, 180)}. */
  private static int column(double lon) {
    return (int) Math.floor((Math.clamp(lon, -720, 720) + 180) / 360 * AXIS_CELLS);
  }

  private static int line(double lat) {
    return Math.clamp((long) ((lat + 90) / 180 * AXIS_CELLS), 0, AXIS_CELLS - 1);
  }

  /** Columns wrap around the Earth, because only their low 16 bits are used. */
  private static long firstEntry(int x, int y) {
    int place = Integer.expand(x, EVEN_BITS) | Integer.expand(y, ~EVEN_BITS);
    return Integer.toUnsignedLong(place) << LOCATION_BITS;
  }
}
