package io.sampo.storage.index.graph;

import io.sampo.storage.quantization.SignCodes;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;

/// The links of rows, in one record of fixed size each: blocks of 32 places with a row number or -1
/// and, if the graph has codes, {@link SignCodes} of these rows relative to the one that links to
/// them. Places are filled in no order. Read by any thread.
///
/// @param places links that a row may have
/// @param size of rotated vectors; 0 = no codes
/// @param ownBytes room behind the blocks of a row, for a code of its own
record Links(MemorySegment memory, int places, int size, long ownBytes) {
  static final int FREE = -1;
  private static final long ROWS = (long) SignCodes.BLOCK * Integer.BYTES;
  private static final ValueLayout.OfInt INT =
      ValueLayout.JAVA_INT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);

  private static int blocks(int places) {
    return (places + SignCodes.BLOCK - 1) / SignCodes.BLOCK;
  }

  /** Bytes of the blocks of one row. */
  static long linkBytes(int places, int size) {
    return blocks(places) * blockBytes(size);
  }

  private static long blockBytes(int size) {
    return size == 0 ? ROWS : ROWS + SignCodes.bytes(size);
  }

  long blockBytes() {
    return blockBytes(size);
  }

  /** Where the code of a row's own begins in its record. */
  long linkBytes() {
    return linkBytes(places, size);
  }

  /** Bytes of the record of one row. */
  long strideBytes() {
    return linkBytes() + ownBytes;
  }

  /** Places that a record has, those that stay free included. */
  int capacity() {
    return blocks(places) * SignCodes.BLOCK;
  }

  boolean areCoded() {
    return size > 0;
  }

  /** Where the record of a row begins. */
  long offset(int row) {
    return row * strideBytes();
  }

  /** Where the codes of a block are. */
  static long codes(long block) {
    return block + ROWS;
  }

  /** The row at a place of a block, or {@link #FREE}. */
  int at(long block, int place) {
    return memory.get(INT, block + 4L * place);
  }

  /** Where the block of a place of a row begins. */
  long block(int row, int place) {
    return offset(row) + place / SignCodes.BLOCK * blockBytes();
  }

  /** The row at a place of a record, or {@link #FREE}. */
  int get(int row, int place) {
    return at(block(row, place), place % SignCodes.BLOCK);
  }

  /** Whether one row is linked to another. */
  boolean lead(int from, int to) {
    for (int place = 0; place < capacity(); place++) {
      if (get(from, place) == to) {
        return true;
      }
    }
    return false;
  }

  /** Whether a row is linked to any other. */
  boolean hasAny(int row) {
    for (int place = 0; place < capacity(); place++) {
      if (get(row, place) != FREE) {
        return true;
      }
    }
    return false;
  }

  void set(int row, int place, int linked) {
    memory.set(INT, block(row, place) + 4L * (place % SignCodes.BLOCK), linked);
  }

  void free(int row, int place) {
    set(row, place, FREE);
    if (areCoded()) {
      SignCodes.clear(memory, codes(block(row, place)), place % SignCodes.BLOCK);
    }
  }

  /** Makes all places of a record free. */
  void clear(int row) {
    for (int place = 0; place < capacity(); place++) {
      free(row, place);
    }
  }
}
