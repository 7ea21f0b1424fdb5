package io.sampo.storage.segment;

import io.sampo.storage.io.WriteBuffer;
import io.sampo.storage.vector.VariableLengthRows;

/** Write buffer for variable-length vectors: sparse vectors and multivectors. */
final class VariableSizeVectorBuffer extends VectorWriteBuffer {
  private static final int INITIAL = 1 << 10;

  private final VariableLengthRows store;
  private final WriteBuffer ends = new WriteBuffer(INITIAL);

  VariableSizeVectorBuffer(VectorFieldStorage slot, VariableLengthRows store) {
    super(slot, INITIAL);
    this.store = store;
  }

  @Override
  void afterRow() {
    ends.putLong(store.content().lengthBytes() + content().position());
  }

  @Override
  void append() {
    store.content().append(content().content());
    ends.drainTo(store.ends());
  }
}
