package io.sampo.storage.index.field;

import io.sampo.storage.schema.FieldSchema;
import org.roaringbitmap.RoaringBitmap;

/** A growing {@link NumberIndex} on the heap. */
final class NumberIndexBuilder implements ValueToRowsIndex.Builder {
  private final FieldSchema schema;
  private final NumberIndex.Kind kind;
  private final IndexHeapAccounting memory;
  private final AppendableKeyToRowIndex pairs;
  private final RoaringBitmap indexed = new RoaringBitmap();

  /** Keys of the row that is being added. */
  private long[] keysOfRow = new long[4];

  private int keyCount;

  NumberIndexBuilder(FieldSchema schema, IndexHeapAccounting memory) {
    this.schema = schema;
    this.memory = memory;
    kind = NumberIndex.Kind.of(schema);
    pairs = new AppendableKeyToRowIndex(memory);
  }

  @Override
  public void add(int row, byte[] bytes, int at) {
    kind.keyOf(bytes, at).ifPresent(this::addKey);
  }

  private void addKey(long key) {
    if (keyCount == keysOfRow.length) {
      keysOfRow = memory.resize(keysOfRow, keyCount * 2);
    }
    keysOfRow[keyCount++] = key;
  }

  @Override
  public void endRow(int row) {
    if (keyCount > 0) {
      pairs.add(keysOfRow, keyCount, row);
      indexed.add(row);
      keyCount = 0;
    }
  }

  @Override
  public NumberIndex view() {
    return NumberIndex.of(schema, pairs.snapshot(), RowBitmap.of(indexed));
  }
}
