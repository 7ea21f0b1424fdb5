package io.sampo.storage.segment;

import io.sampo.storage.io.WriteBuffer;
import io.sampo.storage.model.VectorValue;

/** The vectors of one name in a batch of rows, of which some may lack it. One thread. */
abstract class VectorBatch {
  private final VectorSlot slot;
  private final WriteBuffer content;
  private int rows;
  private int vectors;
  private int firstMissing = Integer.MAX_VALUE;
  private boolean hasVector;

  VectorBatch(VectorSlot slot, long initialBytes) {
    this.slot = slot;
    content = new WriteBuffer(initialBytes);
  }

  /** What is written so far. */
  final WriteBuffer content() {
    return content;
  }

  /** What the batch takes once the next row has a vector. */
  long bytes() {
    return content.position();
  }

  /** Rows that have ended. */
  final int rows() {
    return rows;
  }

  /** The row's vector, as it is kept. */
  final void put(VectorValue kept) {
    begin();
    slot.encode(kept, content);
  }

  /**
   * The row's vector is the one of another row.
   *
   * @return its bytes
   */
  final long copy(VectorSlot from, int row) {
    begin();
    var memory = from.memory(row);
    content.putBytes(memory, 0, memory.byteSize());
    return memory.byteSize();
  }

  private void begin() {
    beforeVector();
    hasVector = true;
    vectors++;
  }

  /** Ends a row, which lacks the vector if none was put. */
  final void endRow() {
    if (!hasVector) {
      firstMissing = Math.min(firstMissing, rows);
    }
    hasVector = false;
    rows++;
    afterRow();
  }

  /**
   * Appends the rows to those of the segment.
   *
   * @param first number of the first one
   * @return the bytes of their vectors
   */
  final long write(int first) {
    var bytes = content.position();
    append();
    slot.added(vectors, firstMissing == Integer.MAX_VALUE ? firstMissing : first + firstMissing);
    return bytes;
  }

  final void clear() {
    content.clear();
    rows = 0;
    vectors = 0;
    firstMissing = Integer.MAX_VALUE;
    afterClear();
  }

  /** The next byte is the first one of the vector of row {@link #rows}. */
  abstract void beforeVector();

  /** A row has ended, with or without a vector. */
  abstract void afterRow();

  /** Takes all rows to their files. */
  abstract void append();

  /** Nothing is left of the rows. */
  abstract void afterClear();
}
