package io.sampo.storage.index.field;

import static io.sampo.storage.index.column.IndexFileSectionReader.require;
import static io.sampo.storage.io.LittleEndian.LONG;

import io.sampo.storage.index.column.IndexFileSectionWriter;
import io.sampo.storage.index.column.Longs;
import io.sampo.storage.payload.GeoPredicates.Area;
import io.sampo.storage.payload.GeoPredicates.GeoShape;
import io.sampo.storage.payload.GeoPredicates.Side;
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

  /** Splitting a square costs as much as testing half of this many locations. */
  private static final int MAX_UNSPLIT_LOCATIONS = 96;

  /** Degrees that cover the rounding of a location to its cell, and that of a shape's edge. */
  private static final double MARGIN = 1e-9;

  /** A square with a side of {@code 1 << shift} cells, and its entries {@code [from, to)}. */
  record Square(int x, int y, int shift, int from, int to) {
    int size() {
      return to - from;
    }
  }

  /** The squares whose locations are all in a shape, and those whose locations need a test. */
  record Cover(List<Square> inside, List<Square> boundary) {
    long size() {
      return count(inside) + count(boundary);
    }

    static long count(List<Square> squares) {
      return squares.stream().mapToLong(Square::size).sum();
    }
  }

  /** Writes one section for the locations of all parts, which are numbered in this order. */
  static void write(List<Longs> coordinates, IndexFileSectionWriter out) {
    long count = coordinates.stream().mapToLong(part -> part.size() / 2).sum();
    var entries = out.scratch(count * Long.BYTES);
    long location = 0;
    for (var part : coordinates) {
      for (int at = 0; at < part.size(); at += 2, location++) {
        int x = column(Double.longBitsToDouble(part.get(at)));
        int y = line(Double.longBitsToDouble(part.get(at + 1)));
        entries.setAtIndex(LONG, location, firstEntry(x, y) | location);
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
      starts[Byte.toUnsignedInt((byte) (from.getAtIndex(LONG, i) >>> shift)) + 1]++;
    }
    for (int digit = 1; digit < starts.length; digit++) {
      starts[digit] += starts[digit - 1];
    }
    for (long i = 0; i < count; i++) {
      long entry = from.getAtIndex(LONG, i);
      to.setAtIndex(LONG, starts[Byte.toUnsignedInt((byte) (entry >>> shift))]++, entry);
    }
  }

  /**
   * Returns squares that hold all locations in the shape. It splits those on the boundary until
   * they hold few locations, or there are more than {@code maxSquares} of one size.
   */
  Cover cover(GeoShape shape, int maxSquares) {
    var cover = new Cover(new ArrayList<>(), new ArrayList<>());
    var level = List.of(new Square(0, 0, AXIS_BITS, 0, entries.size()));
    while (!level.isEmpty()) {
      var next = new ArrayList<Square>();
      for (var square : level) {
        switch (side(shape, square)) {
          case INSIDE -> cover.inside.add(square);
          case BOUNDARY -> {
            if (square.size() <= MAX_UNSPLIT_LOCATIONS
                || square.shift == 0
                || level.size() > maxSquares) {
              cover.boundary.add(square);
            } else {
              split(square, next);
            }
          }
          case OUTSIDE -> {}
        }
      }
      level = next;
    }
    return cover;
  }

  private static Side side(GeoShape shape, Square square) {
    double height = 180.0 / AXIS_CELLS;
    double south = square.y * height - 90 - MARGIN;
    double north = (square.y + (1 << square.shift)) * height - 90 + MARGIN;
    double west = square.x * 2 * height - 180 - MARGIN;
    double east = (square.x + (1 << square.shift)) * 2 * height - 180 + MARGIN;
    var side = shape.side(new Area(south, north, west, east));
    // The first column also holds the longitude 180.
    return square.x > 0 || side == shape.side(new Area(south, north, 180 - MARGIN, 180 + MARGIN))
        ? side
        : Side.BOUNDARY;
  }

  /** Adds the quarters of a square that hold locations. */
  private void split(Square square, List<Square> quarters) {
    int shift = square.shift - 1;
    int to = square.to;
    for (int quarter = 3; quarter >= 0; quarter--) {
      int x = square.x + ((quarter & 1) << shift);
      int y = square.y + ((quarter >> 1) << shift);
      int from = quarter == 0 ? square.from : entries.lowerBound(firstEntry(x, y), square.from, to);
      if (from < to) {
        quarters.add(new Square(x, y, shift, from, to));
      }
      to = from;
    }
  }

  /** Adds the numbers of the squares' locations to a set. */
  void addTo(RowSet set, List<Square> squares) {
    var block = new long[RowSet.BLOCK];
    var locations = new int[RowSet.BLOCK];
    for (var square : squares) {
      for (int at = square.from; at < square.to; at += block.length) {
        int count = Math.min(block.length, square.to - at);
        entries.copy(at, block, count);
        for (int i = 0; i < count; i++) {
          locations[i] = location(block[i]);
        }
        set.add(locations, 0, count);
      }
    }
  }

  private static int location(long entry) {
    return (int) entry & Integer.MAX_VALUE;
  }

  void validate(int locations) {
    require(
        entries.size() == locations
            && entries.isSorted()
            && IntStream.range(0, locations)
                .allMatch(index -> location(entries.get(index)) < locations),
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
