package io.sampo.storage.index.field;

import static io.sampo.storage.index.column.IndexFileSectionReader.require;

import io.sampo.storage.index.column.IndexFileSectionReader;
import io.sampo.storage.index.column.IndexFileSectionWriter;
import io.sampo.storage.index.column.Ints;
import io.sampo.storage.index.column.Longs;
import io.sampo.storage.model.Condition;
import io.sampo.storage.payload.GeoPredicates;
import io.sampo.storage.payload.GeoPredicates.GeoShape;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * The geo index: columns of rows and coordinates. A shape is looked up in the cells, where only the
 * locations near its boundary are tested. Without cells, all locations are scanned.
 *
 * @param rows the row of each location, ascending
 * @param coordinates the longitude and latitude of each location, as the bits of doubles
 * @param cells {@code null} in a growing index, and in a file of 0.2.0
 */
record GeoIndex(Ints rows, Longs coordinates, RowBitmap indexed, @Nullable GeoCells cells)
    implements ValueToRowsIndex {
  /** Looking up one row costs as much as scanning this many locations. */
  private static final int MIN_LOCATIONS_PER_PROBE = 4;

  /** Testing one location of a cell costs as much as scanning this many. */
  private static final int LOCATIONS_PER_CELL_ENTRY = 3;

  /** Squares of one size that follow a shape closely enough to estimate its locations. */
  private static final int ESTIMATE_SQUARES = 16;

  /** Time for the boundary of a shape, which grows with the square root of its locations. */
  private static final long BOUNDARY_NANOS = 1_000;

  static GeoIndex open(IndexFileSectionReader in) {
    return new GeoIndex(in.nextInts(), in.nextLongs(), RowBitmap.open(in), null);
  }

  GeoIndex withCells(Longs entries) {
    return new GeoIndex(rows, coordinates, indexed, new GeoCells(entries));
  }

  static void writeCells(List<Part<GeoIndex>> parts, IndexFileSectionWriter out) {
    GeoCells.write(parts.stream().map(part -> part.data().coordinates).toList(), out);
  }

  static void write(List<Part<GeoIndex>> parts, IndexFileSectionWriter out) {
    parts.forEach(part -> out.putInts(part.data().rows, part.base()));
    out.endSection();
    for (var part : parts) {
      var coordinates = part.data().coordinates;
      for (int at = 0; at < coordinates.size(); at++) {
        out.putLong(coordinates.get(at));
      }
    }
    out.endSection();
    RowBitmap.write(Part.map(parts, GeoIndex::indexed), out);
  }

  @Override
  public @Nullable RoaringBitmap rows(
      Condition.Field condition, int bound, @Nullable RoaringBitmap scope) {
    var shape = shape(condition);
    if (shape == null) {
      return null;
    }
    if (scope != null
        && scope.getLongCardinality() * MIN_LOCATIONS_PER_PROBE * ENTRY_NANOS
            <= lookupNanos(shape)) {
      return probe(shape, scope);
    }
    if (cells != null) {
      var cover = cells.cover(shape, Integer.MAX_VALUE);
      if (LOCATIONS_PER_CELL_ENTRY * GeoCells.Cover.count(cover.boundary()) < rows.size()) {
        return rowsOf(lookUp(shape, cells, cover), bound);
      }
    }
    return scan(shape, bound);
  }

  @Override
  public long lookupNanos(Condition.Field condition, int bound) {
    return lookupNanos(shape(condition));
  }

  private long lookupNanos(@Nullable GeoShape shape) {
    long scanNanos = rows.size() * ENTRY_NANOS;
    if (shape == null || cells == null) {
      return scanNanos;
    }
    var cover = cells.cover(shape, ESTIMATE_SQUARES);
    // A single cell cannot be split, however many locations it holds.
    var whole = cover.boundary().stream().filter(square -> square.shift() == 0).toList();
    return Math.min(
        scanNanos,
        cover.size() * ROW_NANOS
            + (long) (Math.sqrt((double) cover.size()) * BOUNDARY_NANOS)
            + GeoCells.Cover.count(whole) * LOCATIONS_PER_CELL_ENTRY * ENTRY_NANOS);
  }

  /** Returns the condition's shape, or {@code null} if this index cannot evaluate it. */
  private static @Nullable GeoShape shape(Condition.Field condition) {
    if (condition.match() != null
        || condition.range() != null
        || condition.datetimeRange() != null) {
      return null;
    }
    var circle = condition.geoRadius();
    if (circle != null) {
      return GeoPredicates.radius(circle);
    }
    var box = condition.geoBoundingBox();
    if (box != null) {
      return GeoPredicates.box(box);
    }
    // Only small polygons are tested here, because a lookup holds the index lock and cannot time
    // out. The caller tests large polygons row by row.
    var polygon = condition.geoPolygon();
    return polygon == null || GeoPredicates.isLarge(polygon)
        ? null
        : GeoPredicates.polygon(polygon);
  }

  /** Returns the numbers of the locations in a shape. */
  private RoaringBitmap lookUp(GeoShape shape, GeoCells sorted, GeoCells.Cover cover) {
    var found = new RowSet(rows.size());
    sorted.addTo(found, cover.inside());
    // In the order of the cells, the coordinates would be read at random.
    var near = new RowSet(rows.size());
    sorted.addTo(near, cover.boundary());
    var locations = new int[RowSet.BLOCK];
    var lons = new double[RowSet.BLOCK];
    var lats = new double[RowSet.BLOCK];
    for (var batches = near.toBitmap().getBatchIterator(); batches.hasNext(); ) {
      int count = batches.nextBatch(locations);
      for (int i = 0; i < count; i++) {
        lons[i] = Double.longBitsToDouble(coordinates.get(2 * locations[i]));
        lats[i] = Double.longBitsToDouble(coordinates.get(2 * locations[i] + 1));
      }
      for (int i = 0; i < count; i++) {
        if (shape.test(lons[i], lats[i])) {
          found.add(locations[i]);
        }
      }
    }
    return found.toBitmap();
  }

  private RoaringBitmap rowsOf(RoaringBitmap locations, int bound) {
    int last = rows.size() - 1;
    if (rows.get(last) == last && indexed.copy().getCardinality() == rows.size()) {
      return locations; // every row has one location
    }
    var set = new RowSet(bound);
    locations.forEach((int location) -> set.add(rows.get(location)));
    return set.toBitmap();
  }

  private boolean isInside(GeoShape shape, int location) {
    return shape.test(
        Double.longBitsToDouble(coordinates.get(2 * location)),
        Double.longBitsToDouble(coordinates.get(2 * location + 1)));
  }

  private RoaringBitmap probe(GeoShape shape, RoaringBitmap scope) {
    var found = new RoaringBitmap();
    scope.forEach((int row) -> {
      for (int at = firstLocation(row); at < rows.size() && rows.get(at) == row; at++) {
        if (isInside(shape, at)) {
          found.add(row);
        }
      }
    });
    return found;
  }

  private int firstLocation(int row) {
    // If every row has one location, no search is needed.
    boolean isInPlace =
        row > 0 && row < rows.size() && rows.get(row) == row && rows.get(row - 1) < row;
    return isInPlace ? row : rows.lowerBound(row);
  }

  private RoaringBitmap scan(GeoShape shape, int bound) {
    double top = shape.top();
    double bottom = shape.bottom();
    var set = new RowSet(bound);
    var block = new long[2 * Math.min(RowSet.BLOCK, rows.size())];
    var near = new int[block.length / 2];
    for (int from = 0; from < rows.size(); from += RowSet.BLOCK) {
      int count = Math.min(RowSet.BLOCK, rows.size() - from);
      coordinates.copy(2 * from, block, 2 * count);
      int kept = 0;
      for (int i = 0; i < count; i++) {
        // Has no branch. Adding zero turns a negative zero into a positive one.
        double lat = Double.longBitsToDouble(block[2 * i + 1]);
        long signs =
            Double.doubleToRawLongBits(lat - bottom + 0.0)
                | Double.doubleToRawLongBits(top - lat + 0.0);
        near[kept] = i;
        kept += (int) (~signs >>> (Long.SIZE - 1));
      }
      for (int k = 0; k < kept; k++) {
        int i = near[k];
        if (shape.test(
            Double.longBitsToDouble(block[2 * i]), Double.longBitsToDouble(block[2 * i + 1]))) {
          set.add(rows.get(from + i));
        }
      }
    }
    return set.toBitmap();
  }

  @Override
  public void validate(int bound) {
    require(
        coordinates.size() == 2L * rows.size() && rows.isWithin(0, bound),
        "the rows of a geo index are invalid");
    indexed.validate(bound);
    if (cells != null) {
      cells.validate(rows.size());
    }
  }

  /** A growing geo index on the heap. */
  static final class Builder implements ValueToRowsIndex.Builder {
    private final IndexHeapAccounting memory;
    private final RoaringBitmap indexed = new RoaringBitmap();
    private int[] rows = new int[16];
    private long[] coordinates = new long[32];
    private int size;

    Builder(IndexHeapAccounting memory) {
      this.memory = memory;
    }

    @Override
    public void add(int row, byte[] bytes, int at) {
      GeoPredicates.test(
          bytes,
          at,
          (lon, lat) -> {
            append(row, lon, lat);
            return true;
          });
    }

    void append(int row, double lon, double lat) {
      if (size == rows.length) {
        rows = memory.resize(rows, size * 2);
        coordinates = memory.resize(coordinates, size * 4);
      }
      indexed.add(row);
      coordinates[2 * size] = Double.doubleToRawLongBits(lon);
      coordinates[2 * size + 1] = Double.doubleToRawLongBits(lat);
      rows[size++] = row;
    }

    @Override
    public GeoIndex view() {
      return new GeoIndex(
          Ints.of(rows, size), Longs.of(coordinates, 2 * size), RowBitmap.of(indexed), null);
    }
  }
}
