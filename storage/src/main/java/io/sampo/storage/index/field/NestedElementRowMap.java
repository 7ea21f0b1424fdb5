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
 * Numbers the object elements of an array consecutively across rows and maps each to its row. All
 * indexes within one array use the same numbering. Rows must be added in ascending order.
 */
final class NestedElementRowMap {
  private final PathReader array;
  private final IndexHeapAccounting memory;

  /** The row of each element. Copied on growth, so a reader's reference stays valid. */
  private int[] rows = new int[64];

  private int count;

  /** Creates an empty element-to-row map for the array at a path that ends in {@code []}. */
  NestedElementRowMap(JsonPath array, IndexHeapAccounting memory) {
    this.memory = memory;
    this.array = new PathReader(array);
  }

  /** Receives an element's number and its offset in the payload. */
  interface Visitor {
    void visit(int element, int at);
  }

  /** Gives each object in the row's array the next element number, and visits it. */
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

  /** Returns the number of nested array elements in the rows before {@code row}. */
  int below(int row) {
    return below(row, rows, count);
  }

  /** Counts the elements before {@code row} in an element-to-row array of {@code count} entries. */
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

  /** Returns the element-to-row array, valid for the current elements. Do not modify it. */
  int[] rows() {
    return rows;
  }

  /** Returns the rows that contain any of these elements. */
  RoaringBitmap rowsOf(RoaringBitmap elements) {
    var found = new RoaringBitmap();
    elements.forEach((int element) -> found.add(rows[element]));
    return found;
  }

  /** Counts the rows that contain any of these elements, within {@code among} if given. */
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

  /** Reads the output of {@link #write}. */
  void read(DataInput in) throws IOException {
    for (int left = in.readInt(); left > 0; left--) {
      append(in.readInt());
    }
  }
}
