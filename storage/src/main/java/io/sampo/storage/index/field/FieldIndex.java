package io.sampo.storage.index.field;

import io.sampo.storage.index.field.NumberIndex.Kind;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Condition.ValuesCount;
import io.sampo.storage.model.FacetValue;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.OrderBy;
import io.sampo.storage.model.OrderValue;
import io.sampo.storage.payload.Cbor;
import io.sampo.storage.payload.PathReader;
import io.sampo.storage.schema.FieldSchema;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Objects;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * The payload index of one field: its values, and which rows have any value or a null. A nested
 * index stores {@link NestedElementRowMap} numbers instead of rows, but still returns rows. Guarded
 * by the lock of {@link FieldIndexes}.
 */
final class FieldIndex {
  /** Heap size of an empty index. */
  private static final int EMPTY_BYTES = 3 << 10;

  /** Heap per row for the presence, null and value-count bitmaps. */
  private static final int BITMAP_BYTES_PER_ROW = 1;

  private final IndexHeapAccounting memory;
  private final FieldSchema schema;
  private final PathReader path;
  private final ValueIndex values;

  /** The elements of the enclosing array; {@code null} unless the index is nested. */
  private final @Nullable NestedElementRowMap elements;

  /** Rows with something other than null and {@code []} at the path. */
  private final RoaringBitmap present;

  /** Rows with a null, or an array that contains a null, at the path. */
  private final RoaringBitmap nulls;

  /** Value counts per row; {@code null} if the index was loaded from an older file format. */
  private final @Nullable ValuesCountIndex counts;

  FieldIndex(JsonPath field, FieldSchema schema, IndexHeapAccounting memory) {
    this(
        field,
        schema,
        memory,
        elements(schema, memory),
        empty(schema, memory),
        new RoaringBitmap(),
        new RoaringBitmap(),
        new ValuesCountIndex(memory));
  }

  private FieldIndex(
      JsonPath field,
      FieldSchema schema,
      IndexHeapAccounting memory,
      @Nullable NestedElementRowMap elements,
      ValueIndex values,
      RoaringBitmap present,
      RoaringBitmap nulls,
      @Nullable ValuesCountIndex counts) {
    memory.grow(EMPTY_BYTES + present.getLongCardinality() * BITMAP_BYTES_PER_ROW);
    this.memory = memory;
    this.schema = schema;
    this.elements = elements;
    this.values = values;
    this.present = present;
    this.nulls = nulls;
    this.counts = counts;
    path = new PathReader(NestedIndexPaths.inner(field, schema));
  }

  private static @Nullable NestedElementRowMap elements(
      FieldSchema schema, IndexHeapAccounting memory) {
    var array = NestedIndexPaths.array(schema);
    return array == null ? null : new NestedElementRowMap(array, memory);
  }

  FieldSchema schema() {
    return schema;
  }

  IndexHeapAccounting memory() {
    return memory;
  }

  void add(int row, byte[] payload) {
    if (elements == null) {
      add(row, payload, 0);
    } else {
      elements.add(row, payload, (element, at) -> add(element, payload, at));
    }
  }

  /** Indexes the CBOR object at offset {@code from} under the given row or element number. */
  private void add(int row, byte[] object, int from) {
    path.visit(
        object,
        from,
        (bytes, at) -> {
          addValue(row, bytes, at);
          return false;
        });
    values.endRow(row);
    memory.grow(BITMAP_BYTES_PER_ROW);
  }

  private void addValue(int row, byte[] bytes, int at) {
    if (!Cbor.isArray(bytes, at)) {
      count(row, Cbor.isNull(bytes, at) ? 0 : 1);
      addElement(row, bytes, at);
      return;
    }
    int count = Cbor.count(bytes, at);
    count(row, count);
    if (count > 0) {
      present.add(row);
    }
    int element = Cbor.content(bytes, at);
    for (int i = 0; i < count; i++) {
      addElement(row, bytes, element);
      element = Cbor.skip(bytes, element);
    }
  }

  private void count(int row, int values) {
    if (counts != null) {
      counts.add(row, values);
    }
  }

  private void addElement(int row, byte[] bytes, int at) {
    if (Cbor.isNull(bytes, at)) {
      nulls.add(row);
    } else {
      present.add(row);
      values.add(row, bytes, at);
    }
  }

  /** Returns the matching rows below {@code bound}, or {@code null} if a scan is needed. */
  @Nullable RoaringBitmap rows(Condition.Field condition, int bound) {
    if (condition.valuesCount() != null) {
      return counted(condition.valuesCount(), bound);
    }
    var found = numbers(condition, numbersBelow(bound));
    return found == null ? null : rowsOf(found);
  }

  private @Nullable RoaringBitmap counted(ValuesCount asked, int bound) {
    if (counts == null) {
      return null;
    }
    int numbers = numbersBelow(bound);
    var rows = rowsOf(counts.rows(asked, numbers));
    if (ValuesCountIndex.isZero(asked)) {
      rows.or(complement(rowsOf(counts.all(numbers)), bound));
    }
    return rows;
  }

  /** Returns the matching array elements of a nested index, or {@code null} if undecidable. */
  @Nullable RoaringBitmap elements(Condition.Field condition, int bound) {
    return elements == null ? null : numbers(condition, elements.below(bound));
  }

  /** Counts the array elements in rows below {@code bound}; -1 if the index is not nested. */
  int elementsBelow(int bound) {
    return elements == null ? -1 : elements.below(bound);
  }

  private int numbersBelow(int bound) {
    return elements == null ? bound : elements.below(bound);
  }

  RoaringBitmap rowsOf(RoaringBitmap numbers) {
    return elements == null ? numbers : elements.rowsOf(numbers);
  }

  private @Nullable RoaringBitmap numbers(Condition.Field condition, int bound) {
    boolean onValues =
        condition.match() != null
            || condition.range() != null
            || condition.datetimeRange() != null
            || condition.geoRadius() != null
            || condition.geoBoundingBox() != null
            || condition.geoPolygon() != null;
    if (onValues) {
      var rows = values.rows(condition, bound);
      return rows == null ? null : cut(rows, bound);
    }
    if (condition.isEmpty() != null) {
      return condition.isEmpty() ? complement(present, bound) : cut(present.clone(), bound);
    }
    if (condition.isNull() != null) {
      return condition.isNull() ? cut(nulls.clone(), bound) : complement(nulls, bound);
    }
    return null;
  }

  RoaringBitmap empties(int bound) {
    return rowsOf(complement(present, numbersBelow(bound)));
  }

  RoaringBitmap nulls(int bound) {
    return rowsOf(cut(nulls.clone(), numbersBelow(bound)));
  }

  /** Returns the rows that have a value of the index's type. */
  RoaringBitmap indexed() {
    return elements == null ? values.indexed().clone() : elements.rowsOf(values.indexed());
  }

  @Nullable TermPostings ranked(String text) {
    return values instanceof TextIndex texts ? texts.ranked(text, elements) : null;
  }

  @Nullable RangeIndexCursor ordered(
      OrderBy.Direction direction, @Nullable OrderValue from, int bound) {
    return values instanceof NumberIndex numbers
        ? numbers.ordered(direction == OrderBy.Direction.ASC, from, bound, elements)
        : null;
  }

  boolean count(@Nullable RoaringBitmap among, ObjLongConsumer<FacetValue> counts) {
    return values.count(elements, among, counts);
  }

  private static RoaringBitmap complement(RoaringBitmap rows, int bound) {
    return RoaringBitmap.flip(cut(rows.clone(), bound), 0L, bound);
  }

  private static RoaringBitmap cut(RoaringBitmap rows, int bound) {
    if (!rows.isEmpty() && rows.last() >= bound) {
      rows.remove(bound, 1L << 32);
    }
    return rows;
  }

  private static ValueIndex empty(FieldSchema schema, IndexHeapAccounting memory) {
    return switch (schema.type()) {
      case KEYWORD -> new TermIndex(TermIndex.Kind.KEYWORD, memory);
      case UUID -> new TermIndex(TermIndex.Kind.UUID, memory);
      case BOOL -> new TermIndex(TermIndex.Kind.BOOL, memory);
      case INTEGER -> new NumberIndex(Kind.INTEGER, lookup(schema), range(schema), memory);
      case FLOAT -> new NumberIndex(Kind.FLOAT, false, true, memory);
      case DATETIME -> new NumberIndex(Kind.DATETIME, false, true, memory);
      case GEO -> new GeoIndex(memory);
      case TEXT -> new TextIndex(schema.text(), memory);
    };
  }

  private static boolean lookup(FieldSchema schema) {
    return !Objects.equals(schema.params().lookup(), false);
  }

  private static boolean range(FieldSchema schema) {
    return !Objects.equals(schema.params().range(), false);
  }

  void write(DataOutput out) throws IOException {
    if (elements != null) {
      elements.write(out);
    }
    values.write(out);
    present.serialize(out);
    nulls.serialize(out);
    out.writeBoolean(counts != null);
    if (counts != null) {
      counts.write(out);
    }
  }

  /** Reads the output of {@link #write}, with value counts if {@code hasCounts} is true. */
  static FieldIndex read(
      JsonPath field,
      FieldSchema schema,
      boolean hasCounts,
      DataInput in,
      IndexHeapAccounting memory)
      throws IOException {
    var elements = elements(schema, memory);
    if (elements != null) {
      elements.read(in);
    }
    var values =
        switch (schema.type()) {
          case KEYWORD -> TermIndex.read(TermIndex.Kind.KEYWORD, in, memory);
          case UUID -> TermIndex.read(TermIndex.Kind.UUID, in, memory);
          case BOOL -> TermIndex.read(TermIndex.Kind.BOOL, in, memory);
          case INTEGER -> NumberIndex.read(Kind.INTEGER, lookup(schema), range(schema), in, memory);
          case FLOAT -> NumberIndex.read(Kind.FLOAT, false, true, in, memory);
          case DATETIME -> NumberIndex.read(Kind.DATETIME, false, true, in, memory);
          case GEO -> GeoIndex.read(in, memory);
          case TEXT -> TextIndex.read(schema.text(), in, memory);
        };
    return new FieldIndex(
        field,
        schema,
        memory,
        elements,
        values,
        RoaringBitmapReader.read(in),
        RoaringBitmapReader.read(in),
        hasCounts && in.readBoolean() ? ValuesCountIndex.read(in, memory) : null);
  }
}
