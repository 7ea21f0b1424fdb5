package io.sampo.storage.index.field;

import static io.sampo.storage.index.column.IndexFileSectionReader.require;

import io.sampo.storage.index.column.IndexFileSectionWriter;
import io.sampo.storage.index.column.Ints;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.payload.Cbor;
import io.sampo.storage.payload.PayloadPathEvaluator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * Numbers the object elements of an array consecutively across rows and maps each to its row. All
 * indexes within one array use the same numbering.
 *
 * @param rows the row of each element
 */
public record NestedElementRowMap(Ints rows) {
  /** Returns the number of nested array elements in the rows before {@code row}. */
  public int below(int row) {
    return rows.lowerBound(row);
  }

  /** Returns the rows that contain any of these elements. */
  public RoaringBitmap rowsOf(RoaringBitmap elements) {
    var found = new RoaringBitmap();
    elements.forEach((int element) -> found.add(rows.get(element)));
    return found;
  }

  /** Counts the rows that contain any of these elements, within {@code among} if given. */
  int countRows(RoaringBitmap elements, @Nullable RoaringBitmap among) {
    elements.remove(rows.size(), 1L << 32); // added to a growing index after this snapshot
    var found = rowsOf(elements);
    return among == null ? found.getCardinality() : RoaringBitmap.andCardinality(found, among);
  }

  /** Concatenates the element-to-row maps of partial indexes into one file section. */
  static void write(List<Part<NestedElementRowMap>> parts, IndexFileSectionWriter out) {
    parts.forEach(part -> out.putInts(part.data().rows, part.base()));
    out.endSection();
  }

  void validate(int bound) {
    require(rows.isSorted() && rows.isWithin(0, bound), "the rows of array elements are invalid");
  }

  /** Builds the element-to-row map on the heap. Rows must be added in ascending order. */
  static final class Builder {
    private final PayloadPathEvaluator array;
    private final IndexHeapAccounting memory;

    /** The row of each element. Copied on growth, so a reader's reference stays valid. */
    private int[] rows = new int[64];

    private int count;

    /** Creates an empty element-to-row map for the array at a path that ends in {@code []}. */
    Builder(JsonPath array, IndexHeapAccounting memory) {
      this.memory = memory;
      this.array = new PayloadPathEvaluator(array);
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

    /** Returns a snapshot, unaffected by later additions. */
    NestedElementRowMap view() {
      return new NestedElementRowMap(Ints.of(rows, count));
    }
  }
}
