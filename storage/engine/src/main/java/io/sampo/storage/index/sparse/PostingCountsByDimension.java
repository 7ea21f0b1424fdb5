package io.sampo.storage.index.sparse;

import io.sampo.storage.model.Reservation;
import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * Counts the postings of a range of sparse dimensions in an open-addressing hash table. When the
 * table cannot grow, the range gives up its upper half, so any vocabulary fits. Not thread-safe.
 */
final class PostingCountsByDimension {
  /** The end of all dimensions, which are unsigned. */
  static final long END = 1L << Integer.SIZE;

  /**
   * Largest hash table, in slots, that is not charged to the memory budget. The exemption ensures
   * that merges are never denied memory.
   */
  static final int MAX_UNRESERVED_SLOTS = 1 << 18;

  /** Leaves the budget to others. A further pass over the rows costs less than this many slots. */
  private static final int MAX_SLOTS = 1 << 22;

  private static final int INITIAL_SLOTS = 1 << 6;

  /** Heap bytes per hash table entry, including the postings writer's arrays. */
  private static final int BYTES_PER_SLOT = 20;

  private final Reservation memory;
  private final int unreservedSlots;
  private int[] indices = new int[INITIAL_SLOTS];

  /** The posting count per hash table position; 0 marks a free one. */
  private int[] counts = new int[INITIAL_SLOTS];

  private long reservedBytes;
  private int size;
  private long end = END;

  PostingCountsByDimension(Reservation memory, int unreservedSlots) {
    this.memory = memory;
    this.unreservedSlots = unreservedSlots;
  }

  /** Returns the memory to the budget. */
  void release() {
    memory.shrink(reservedBytes);
    reservedBytes = 0;
  }

  /** Forgets all counts, and accepts all dimensions again. */
  void clear() {
    Arrays.fill(counts, 0);
    size = 0;
    end = END;
  }

  /** Returns the first dimension that is beyond the range. It only falls until {@link #clear}. */
  long end() {
    return end;
  }

  /** Counts a posting, and returns false if its dimension is beyond the range. */
  boolean add(int index) {
    if (Integer.toUnsignedLong(index) >= end) {
      return false;
    }
    int place = place(index);
    if (counts[place]++ == 0) {
      indices[place] = index;
      if (2 * ++size > counts.length) {
        makeRoom();
      }
    }
    return true;
  }

  private void makeRoom() {
    int slots = 2 * counts.length;
    if (slots <= unreservedSlots || (slots <= MAX_SLOTS && tryReserve(slots))) {
      rehash(slots);
    } else {
      end = Integer.toUnsignedLong(indices[places()[size / 2]]);
      rehash(counts.length);
    }
  }

  private boolean tryReserve(int slots) {
    long bytes = (long) slots * BYTES_PER_SLOT;
    boolean isGranted = memory.tryGrow(bytes - reservedBytes);
    reservedBytes = isGranted ? bytes : reservedBytes;
    return isGranted;
  }

  private void rehash(int slots) {
    var oldIndices = indices;
    var oldCounts = counts;
    indices = new int[slots];
    counts = new int[slots];
    size = 0;
    for (int i = 0; i < oldCounts.length; i++) {
      if (oldCounts[i] > 0 && Integer.toUnsignedLong(oldIndices[i]) < end) {
        int place = place(oldIndices[i]);
        indices[place] = oldIndices[i];
        counts[place] = oldCounts[i];
        size++;
      }
    }
  }

  /** Returns the hash table position that holds, or would hold, dimension {@code index}. */
  int place(int index) {
    int place = SparseDimensionHash.spread(index) & (counts.length - 1);
    while (counts[place] != 0 && indices[place] != index) {
      place = (place + 1) & (counts.length - 1);
    }
    return place;
  }

  int capacity() {
    return counts.length;
  }

  int index(int place) {
    return indices[place];
  }

  int count(int place) {
    return counts[place];
  }

  /** Returns the occupied hash table positions, sorted by their unsigned sparse dimension. */
  int[] places() {
    var sorted = new int[size];
    int found = 0;
    for (int place = 0; place < counts.length; place++) {
      if (counts[place] > 0) {
        sorted[found++] = indices[place] ^ Integer.MIN_VALUE;
      }
    }
    Arrays.sort(sorted);
    return IntStream.of(sorted).map(index -> place(index ^ Integer.MIN_VALUE)).toArray();
  }
}
