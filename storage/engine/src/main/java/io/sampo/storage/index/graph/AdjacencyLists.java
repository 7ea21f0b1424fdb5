package io.sampo.storage.index.graph;

import static io.sampo.storage.io.LittleEndian.INT;

import io.sampo.storage.quantization.BinaryQuantizedBlockEncoder;
import java.lang.foreign.MemorySegment;

/// The adjacency lists of a graph, one fixed-size record per row. A record consists of blocks of 32
/// slots, each holding a row number or -1, and optionally the neighbors' {@link
/// BinaryQuantizedBlockEncoder} relative to the owning row. Slots are unordered. Readable by any
/// thread.
///
/// @param places maximum links per row
/// @param size dimension of rotated vectors, or 0 without inline codes
/// @param ownBytes space after a row's blocks for the row's own code
record AdjacencyLists(MemorySegment memory, int places, int size, long ownBytes) {
  static final int FREE = -1;
  private static final long ROWS = (long) BinaryQuantizedBlockEncoder.BLOCK * Integer.BYTES;

  private static int blocks(int places) {
    return (places + BinaryQuantizedBlockEncoder.BLOCK - 1) / BinaryQuantizedBlockEncoder.BLOCK;
  }

  /**
   * Returns the size in bytes of one neighbor list.
   *
   * @param places the maximum number of neighbors
   * @param size bits of the quantized vector that is stored with each neighbor, or 0 for none
   */
  static long linkBytes(int places, int size) {
    return blocks(places) * blockBytes(size);
  }

  private static long blockBytes(int size) {
    return size == 0 ? ROWS : ROWS + BinaryQuantizedBlockEncoder.bytes(size);
  }

  long blockBytes() {
    return blockBytes(size);
  }

  /**
   * Returns the size in bytes of a row's neighbor list, excluding the row's own quantized vector,
   * which is stored after the list.
   */
  long linkBytes() {
    return linkBytes(places, size);
  }

  /** Returns the bytes per row: its neighbor list and its own quantized vector. */
  long strideBytes() {
    return linkBytes() + ownBytes;
  }

  /** Returns the maximum number of neighbors per row, rounded up to a multiple of 32. */
  int capacity() {
    return blocks(places) * BinaryQuantizedBlockEncoder.BLOCK;
  }

  boolean areCoded() {
    return size > 0;
  }

  /** Returns the byte offset of a row's neighbor list. */
  long offset(int row) {
    return row * strideBytes();
  }

  /** Returns the byte offset of the binary-quantized vectors in a block of 32 neighbors. */
  static long codes(long block) {
    return block + ROWS;
  }

  /**
   * Returns the neighbor at index {@code place} of the block at byte offset {@code block}, or -1 if
   * that slot is unused.
   */
  int at(long block, int place) {
    return memory.get(INT, block + 4L * place);
  }

  /**
   * Returns the byte offset of the 32-link block that holds position {@code place} of a row's
   * neighbor list.
   */
  long block(int row, int place) {
    return offset(row) + place / BinaryQuantizedBlockEncoder.BLOCK * blockBytes();
  }

  /** Returns the row's neighbor at list position {@code place}, or -1 if that is unused. */
  int get(int row, int place) {
    return at(block(row, place), place % BinaryQuantizedBlockEncoder.BLOCK);
  }

  /** Copies a row's whole neighbor list into {@code slots}, with -1 for unused positions. */
  void read(int row, int[] slots) {
    long block = offset(row);
    for (int place = 0;
        place < places;
        place += BinaryQuantizedBlockEncoder.BLOCK, block += blockBytes()) {
      MemorySegment.copy(memory, INT, block, slots, place, BinaryQuantizedBlockEncoder.BLOCK);
    }
  }

  boolean hasLink(int from, int to) {
    long end = offset(from) + linkBytes();
    for (long block = offset(from); block != end; block += blockBytes()) {
      for (int place = 0; place < BinaryQuantizedBlockEncoder.BLOCK; place++) {
        if (at(block, place) == to) {
          return true;
        }
      }
    }
    return false;
  }

  boolean hasAny(int row) {
    for (int place = 0; place < capacity(); place++) {
      if (get(row, place) != FREE) {
        return true;
      }
    }
    return false;
  }

  /** Replaces a row's whole neighbor list. Only for graphs without inline quantized vectors. */
  void write(int row, int[] slots) {
    MemorySegment.copy(slots, 0, memory, INT, offset(row), slots.length);
  }

  void set(int row, int place, int linked) {
    memory.set(INT, block(row, place) + 4L * (place % BinaryQuantizedBlockEncoder.BLOCK), linked);
  }

  void free(int row, int place) {
    set(row, place, FREE);
    if (areCoded()) {
      BinaryQuantizedBlockEncoder.clear(
          memory, codes(block(row, place)), place % BinaryQuantizedBlockEncoder.BLOCK);
    }
  }

  void clear(int row) {
    for (int place = 0; place < capacity(); place++) {
      free(row, place);
    }
  }

  /** Counts the links that lead from {@code sources} to each of the first {@code rows} rows. */
  int[] inDegrees(int[] sources, int rows) {
    var degrees = new int[rows];
    for (int source : sources) {
      for (int place = 0; place < capacity(); place++) {
        int linked = get(source, place);
        if (linked != FREE) {
          degrees[linked]++;
        }
      }
    }
    return degrees;
  }

  /** Returns the number of lists: one per row, or one per block of entry points. */
  int count() {
    return (int) (memory.byteSize() / strideBytes());
  }

  /** Returns true if every link leads to one of the first {@code rows} rows. */
  boolean leadBelow(int rows) {
    int lists = count();
    for (int list = 0; list < lists; list++) {
      for (int place = 0; place < capacity(); place++) {
        int target = get(list, place);
        if (target < FREE || target >= rows) {
          return false;
        }
      }
    }
    return true;
  }
}
