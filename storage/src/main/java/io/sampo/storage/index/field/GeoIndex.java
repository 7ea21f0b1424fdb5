package io.sampo.storage.index.field;

import static io.sampo.storage.index.column.IndexFileSectionReader.require;

import io.sampo.storage.index.column.IndexFileSectionReader;
import io.sampo.storage.index.column.IndexFileSectionWriter;
import io.sampo.storage.index.column.Ints;
import io.sampo.storage.index.column.Longs;
import io.sampo.storage.model.Condition;
import io.sampo.storage.payload.GeoPredicates;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * The geo index: columns of rows and coordinates, scanned without reading payloads.
 *
 * @param rows the row of each location, ascending
 * @param coordinates the longitude and latitude of each location, as the bits of doubles
 */
record GeoIndex(Ints rows, Longs coordinates, RowBitmap indexed) implements ValueToRowsIndex {
  /** Looking up one row costs as much as scanning this many locations. */
  private static final int MIN_LOCATIONS_PER_PROBE = 4;

  static GeoIndex open(IndexFileSectionReader in) {
    return new GeoIndex(in.nextInts(), in.nextLongs(), RowBitmap.open(in));
  }

  static void write(List<Part<GeoIndex>> parts, IndexFileSectionWriter out) {
    for (var part : parts) {
      var rows = part.data().rows;
      for (int at = 0; at < rows.size(); at++) {
        out.putInt(part.base() + rows.get(at));
      }
    }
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
    if (condition.match() != null
        || condition.range() != null
        || condition.datetimeRange() != null) {
      return null;
    }
    GeoPredicates.GeoPredicate test;
    GeoPredicates.Latitudes band;
    if (condition.geoRadius() != null) {
      test = GeoPredicates.radius(condition.geoRadius());
      band = GeoPredicates.Latitudes.of(condition.geoRadius());
    } else if (condition.geoBoundingBox() != null) {
      test = GeoPredicates.box(condition.geoBoundingBox());
      band = GeoPredicates.Latitudes.of(condition.geoBoundingBox());
    } else if (condition.geoPolygon() != null && !GeoPredicates.isLarge(condition.geoPolygon())) {
      // Only small polygons are tested here, because this scan holds the index lock and cannot time
      // out. The caller tests large polygons row by row.
      test = GeoPredicates.polygon(condition.geoPolygon());
      band = GeoPredicates.Latitudes.of(GeoPredicates.bounds(condition.geoPolygon()));
    } else {
      return null;
    }
    return scope == null || scope.getLongCardinality() > rows.size() / MIN_LOCATIONS_PER_PROBE
        ? scan(test, band, bound)
        : probe(test, scope);
  }

  @Override
  public long lookupNanos(Condition.Field condition, int bound) {
    return rows.size() * ENTRY_NANOS;
  }

  private RoaringBitmap probe(GeoPredicates.GeoPredicate test, RoaringBitmap scope) {
    var found = new RoaringBitmap();
    scope.forEach(
        (int row) -> {
          for (int at = firstLocation(row); at < rows.size() && rows.get(at) == row; at++) {
            if (test.test(
                Double.longBitsToDouble(coordinates.get(2 * at)),
                Double.longBitsToDouble(coordinates.get(2 * at + 1)))) {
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

  private RoaringBitmap scan(
      GeoPredicates.GeoPredicate test, GeoPredicates.Latitudes band, int bound) {
    var set = new RowSet(bound);
    var block = new long[2 * Math.min(RowSet.BLOCK, rows.size())];
    var near = new int[block.length / 2];
    for (int from = 0; from < rows.size(); from += RowSet.BLOCK) {
      int count = Math.min(RowSet.BLOCK, rows.size() - from);
      coordinates.copy(2 * from, block, 2 * count);
      int kept = 0;
      for (int i = 0; i < count; i++) {
        near[kept] = i;
        kept += 1 - band.excludes(Double.longBitsToDouble(block[2 * i + 1]));
      }
      for (int k = 0; k < kept; k++) {
        int i = near[k];
        if (test.test(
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
          Ints.of(rows, size), Longs.of(coordinates, 2 * size), RowBitmap.of(indexed));
    }
  }
}
