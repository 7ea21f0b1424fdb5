package io.sampo.storage.segment;

import io.sampo.storage.io.WriteBuffer;
import io.sampo.storage.model.VectorValue;

/** A write buffer for one named vector in a batch. Rows may lack the vector. Not thread-safe. */
abstract class VectorWriteBuffer {
  private final VectorFieldStorage slot;
  private final WriteBuffer content;
  private int rows;
  private int vectors;
  private int firstMissing = Integer.MAX_VALUE;
  private boolean hasVector;

  VectorWriteBuffer(VectorFieldStorage slot, long initialBytes) {
    this.slot = slot;
    content = new WriteBuffer(initialBytes);
  }

  /** Returns the buffered vector bytes. */
  final WriteBuffer content() {
    return content;
  }

  /** Returns the size of the batch, including padding that the next vector would add. */
  long bytes() {
    return content.position();
  }

  /** Returns the number of completed rows. */
  final int rows() {
    return rows;
  }

  /** Sets the current row's vector, already normalized and rounded for storage. */
  final void put(VectorValue kept) {
    begin();
    slot.encode(kept, content);
  }

  /** Copies the current row's vector from another row, and returns its size in bytes. */
  final long copy(VectorFieldStorage from, int row) {
    begin();
    from.verify(row); // the copy gets new checksums
    var memory = from.memory(row);
    content.putBytes(memory, 0, memory.byteSize());
    return memory.byteSize();
  }

  private void begin() {
    if (hasVector) {
      throw new IllegalStateException("a row cannot have two values of one vector");
    }
    beforeVector();
    hasVector = true;
    vectors++;
  }

  /** Completes the current row, with or without a vector. */
  final void endRow() {
    if (!hasVector) {
      firstMissing = Math.min(firstMissing, rows);
    }
    hasVector = false;
    rows++;
    afterRow();
  }

  /** Writes and empties the batch, which starts at row {@code first}. Returns the vector bytes. */
  final long write(int first) {
    var bytes = content.position();
    append();
    slot.added(vectors, firstMissing == Integer.MAX_VALUE ? firstMissing : first + firstMissing);

    content.clear();
    rows = 0;
    vectors = 0;
    firstMissing = Integer.MAX_VALUE;
    return bytes;
  }

  /** Called before a vector is buffered. Fixed-size formats zero-fill earlier rows without one. */
  void beforeVector() {}

  /** Records the end of a row, whether or not it has a vector. */
  void afterRow() {}

  /** Appends the buffered bytes to the files, and forgets what this format has added to them. */
  abstract void append();
}
