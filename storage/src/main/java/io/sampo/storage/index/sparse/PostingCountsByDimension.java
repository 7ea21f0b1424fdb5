package io.sampo.storage.index.sparse;

import io.sampo.storage.model.Reservation;
import java.util.Arrays;
import java.util.stream.IntStream;

/** Counts postings per sparse dimension in an open-addressing hash table. Not thread-safe. */
final class PostingCountsByDimension {
  private static final int INITIAL = 1 << 10;

  /**
   * Largest hash table, in slots, that is not charged to the memory budget. The exemption ensures
   * that small merges are never denied memory.
   */
  private static final int MAX_UNRESERVED_SLOTS = 1 << 18;

  /** Heap bytes per hash table entry, including the postings writer's arrays. */
  private static final int BYTES_PER_SLOT = 20;

  private int[] indices = new int[INITIAL];

  /** The posting count per hash table position; 0 marks a free one. */
  private int[] counts = new int[INITIAL];

  private final Reservation memory;
  private long reservedBytes;
  private int size;

  PostingCountsByDimension(Reservation memory) {
    this.memory = memory;
  }

  /** Returns the memory to the budget. */
  void release() {
    memory.shrink(reservedBytes);
    reservedBytes = 0;
  }

  void add(int index) {
    int place = place(index);
    if (counts[place]++ == 0) {
      indices[place] = index;
      if (2 * ++size > counts.length) {
        grow();
      }
    }
  }

  private void grow() {
    if (counts.length >= MAX_UNRESERVED_SLOTS) {
      long bytes = 2L * counts.length * BYTES_PER_SLOT;
      memory.grow(bytes - reservedBytes);
      reservedBytes = bytes;
    }
    var oldIndices = indices;
    var oldCounts = counts;
    indices = new int[2 * oldIndices.length];
    counts = new int[indices.length];
    for (int i = 0; i < oldCounts.length; i++) {
      if (oldCounts[i] > 0) {
        int place = place(oldIndices[i]);
        indices[place] = oldIndices[i];
        counts[place] = oldCounts[i];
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
