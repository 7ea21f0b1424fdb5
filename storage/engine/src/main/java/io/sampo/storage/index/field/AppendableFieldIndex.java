package io.sampo.storage.index.field;

import io.sampo.storage.model.JsonPath;
import io.sampo.storage.payload.Cbor;
import io.sampo.storage.payload.PayloadPathEvaluator;
import io.sampo.storage.schema.FieldSchema;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/** A payload index on the heap to which rows are added in ascending order. Not thread-safe. */
final class AppendableFieldIndex {
  /** Heap size of an empty index. */
  static final int EMPTY_BYTES = 3 << 10;

  /** Heap per row for the presence, null and value-count bitmaps. */
  private static final int BITMAP_BYTES_PER_ROW = 1;

  private final IndexHeapAccounting memory;
  private final PayloadPathEvaluator path;
  private final NestedElementRowMap.@Nullable Builder elements;
  private final ValueToRowsIndex.Builder values;
  private final RoaringBitmap present = new RoaringBitmap();
  private final RoaringBitmap nulls = new RoaringBitmap();
  private final ValuesCountIndex.Builder counts;

  AppendableFieldIndex(JsonPath field, FieldSchema schema, IndexHeapAccounting memory) {
    memory.grow(EMPTY_BYTES);
    this.memory = memory;
    path = new PayloadPathEvaluator(NestedFieldPathResolver.inner(field, schema));
    var array = NestedFieldPathResolver.array(schema);
    elements = array == null ? null : new NestedElementRowMap.Builder(array, memory);
    counts = new ValuesCountIndex.Builder(memory);
    values =
        switch (schema.type()) {
          case KEYWORD, UUID, BOOL -> new TermIndexBuilder(TermIndex.Kind.of(schema), memory);
          case INTEGER, FLOAT, DATETIME -> new NumberIndexBuilder(schema, memory);
          case GEO -> new GeoIndex.Builder(memory);
          case TEXT -> new TextIndexBuilder(schema.text(), memory);
        };
  }

  IndexHeapAccounting memory() {
    return memory;
  }

  /**
   * Returns a queryable view of the rows indexed so far. It is valid until the next row is added.
   */
  FieldIndex view() {
    return new FieldIndex(
        elements == null ? null : elements.view(),
        values.view(),
        RowBitmap.of(present),
        RowBitmap.of(nulls),
        counts.view());
  }

  /** Indexes a row. After an exception the index must be discarded. */
  void add(int row, byte[] payload) {
    try {
      if (elements == null) {
        add(row, payload, 0);
      } else {
        elements.add(row, payload, (element, at) -> add(element, payload, at));
      }
    } catch (StackOverflowError e) {
      throw new IllegalStateException(e);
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
      counts.add(row, Cbor.isNull(bytes, at) ? 0 : 1);
      addElement(row, bytes, at);
      return;
    }
    int count = Cbor.count(bytes, at);
    counts.add(row, count);
    if (count > 0) {
      present.add(row);
    }
    int element = Cbor.content(bytes, at);
    for (int i = 0; i < count; i++) {
      addElement(row, bytes, element);
      element = Cbor.skip(bytes, element);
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
}
