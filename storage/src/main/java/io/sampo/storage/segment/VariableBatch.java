package io.sampo.storage.segment;

import io.sampo.storage.io.WriteBuffer;
import io.sampo.storage.vector.VariableRows;

/** Write buffer for variable-length vectors: sparse vectors and multivectors. */
final class VariableBatch extends VectorBatch {
  private static final int INITIAL = 1 << 10;

  private final VariableRows store;
  private final WriteBuffer ends = new WriteBuffer(INITIAL);

  VariableBatch(VectorSlot slot, VariableRows store) {
    super(slot, INITIAL);
    this.store = store;
  }

  @Override
  void beforeVector() {}

  @Override
  void afterRow() {
    ends.putLong(store.content().lengthBytes() + content().position());
  }

  @Override
  void append() {
    store.content().append(content().content());
    store.ends().append(ends.content());
  }

  @Override
  void afterClear() {
    ends.clear();
  }
}
