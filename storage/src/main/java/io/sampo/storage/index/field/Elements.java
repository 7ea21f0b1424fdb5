package io.sampo.storage.index.field;

import io.sampo.storage.model.JsonPath;
import io.sampo.storage.payload.Cbor;
import io.sampo.storage.payload.PathReader;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * The elements of an array that are objects, numbered through all rows, and the row of each. All
 * indexes within one array number them alike. Rows come ascending.
 */
final class Elements {
  private final PathReader array;
  private final IndexMemory memory;

  /** By element; replaced when it grows, so that who has it keeps what was in it. */
  private int[] rows = new int[64];

  private int count;

  /**
   * None yet.
   *
   * @param array its path, with {@code []} at the end
   */
  Elements(JsonPath array, IndexMemory memory) {
    this.memory = memory;
    this.array = new PathReader(array);
  }

  /** Is given an element and where it starts. */
  interface Visitor {
    void visit(int element, int at);
  }

  /** Numbers the elements of a row. */
  void add(int row, byte[] payload, Visitor visitor) {
    array.visit(
        payload,
        0,
        (bytes, at) -> {
          if (Cbor.isMap(bytes, at)) {
            append(row);
            visitor.visit(count - 1, at);
          }
          return false;
        });
  }

  private void append(int row) {
    if (count == rows.length) {
      rows = memory.resize(rows, 2 * count);
    }
    rows[count++] = row;
  }

  /** How many elements the rows below this one have. */
  int below(int row) {
    return below(row, rows, count);
  }

  /** The same in what {@link #rows} gave when there were {@code count}. */
  static int below(int row, int[] rows, int count) {
    int low = 0;
    int high = count;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (rows[middle] < row) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  int count() {
    return count;
  }

  /** The row of each element, right for those that are there now; not to be changed. */
  int[] rows() {
    return rows;
  }

  /** The rows that have one of these elements. */
  RoaringBitmap rowsOf(RoaringBitmap elements) {
    var found = new RoaringBitmap();
    elements.forEach((int element) -> found.add(rows[element]));
    return found;
  }

  /** How many rows have one of these elements. */
  int countRows(RoaringBitmap elements, @Nullable RoaringBitmap among) {
    var found = rowsOf(elements);
    return among == null ? found.getCardinality() : RoaringBitmap.andCardinality(found, among);
  }

  void write(DataOutput out) throws IOException {
    out.writeInt(count);
    for (int element = 0; element < count; element++) {
      out.writeInt(rows[element]);
    }
  }

  /** Reads what {@link #write} wrote. */
  void read(DataInput in) throws IOException {
    for (int left = in.readInt(); left > 0; left--) {
      append(in.readInt());
    }
  }
}
