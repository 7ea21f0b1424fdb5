package io.sampo.storage.index.field;

import io.sampo.storage.model.Condition;
import io.sampo.storage.payload.GeoPredicates;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/** The geo index: columns of rows and coordinates, scanned in full without reading payloads. */
final class GeoIndex implements ValueIndex {
  private final IndexHeapAccounting memory;
  private int[] rows = new int[16];
  private double[] lons = new double[16];
  private double[] lats = new double[16];
  private int size;
  private final RoaringBitmap indexed = new RoaringBitmap();

  GeoIndex(IndexHeapAccounting memory) {
    this.memory = memory;
  }

  @Override
  public boolean add(int row, byte[] bytes, int at) {
    return GeoPredicates.test(
        bytes,
        at,
        (lon, lat) -> {
          append(row, lon, lat);
          return true;
        });
  }

  private void append(int row, double lon, double lat) {
    if (size == rows.length) {
      rows = memory.resize(rows, size * 2);
      lons = memory.resize(lons, size * 2);
      lats = memory.resize(lats, size * 2);
    }
    indexed.add(row);
    rows[size] = row;
    lons[size] = lon;
    lats[size++] = lat;
  }

  @Override
  public void endRow(int row) {}

  @Override
  public @Nullable RoaringBitmap rows(Condition.Field condition, int bound) {
    if (condition.match() != null
        || condition.range() != null
        || condition.datetimeRange() != null) {
      return null;
    }
    GeoPredicates.GeoPredicate test;
    if (condition.geoRadius() != null) {
      test = GeoPredicates.radius(condition.geoRadius());
    } else if (condition.geoBoundingBox() != null) {
      test = GeoPredicates.box(condition.geoBoundingBox());
    } else if (condition.geoPolygon() != null && !GeoPredicates.isLarge(condition.geoPolygon())) {
      // This loop holds the index lock and cannot time out, so large polygons are tested per row.
      test = GeoPredicates.polygon(condition.geoPolygon());
    } else {
      return null;
    }
    var set = new RowSet(bound);
    for (int i = 0; i < size; i++) {
      if (test.test(lons[i], lats[i])) {
        set.add(rows[i]);
      }
    }
    return set.toBitmap();
  }

  @Override
  public RoaringBitmap indexed() {
    return indexed;
  }

  @Override
  public void write(DataOutput out) throws IOException {
    out.writeInt(size);
    for (int i = 0; i < size; i++) {
      out.writeInt(rows[i]);
      out.writeDouble(lons[i]);
      out.writeDouble(lats[i]);
    }
  }

  static GeoIndex read(DataInput in, IndexHeapAccounting memory) throws IOException {
    var index = new GeoIndex(memory);
    for (int i = in.readInt(); i > 0; i--) {
      index.append(in.readInt(), in.readDouble(), in.readDouble());
    }
    return index;
  }
}
