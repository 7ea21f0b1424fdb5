package io.sampo.storage.index.sparse;

import io.sampo.storage.model.Reservation;
import java.util.Arrays;
import java.util.stream.IntStream;

/** How many weights there are at each index: a hash table with open addressing. One thread. */
final class IndexCounts {
  private static final int INITIAL = 1 << 10;

  /** Enough for the usual vocabularies, whose merges must succeed also when the budget is full. */
  private static final int MAX_UNRESERVED_PLACES = 1 << 18;

  /** The table, the sorted indices, and the writer's position in each list. */
  private static final int BYTES_PER_PLACE = 20;

  private int[] indices = new int[INITIAL];

  /** Where it is 0 the place is free. */
  private int[] counts = new int[INITIAL];

  private final Reservation memory;
  private long reservedBytes;
  private int size;

  IndexCounts(Reservation memory) {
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
    if (counts.length >= MAX_UNRESERVED_PLACES) {
      long bytes = 2L * counts.length * BYTES_PER_PLACE;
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

  /** Where an index that was added is, or where it would be. */
  int place(int index) {
    int place = Hashes.spread(index) & (counts.length - 1);
    while (counts[place] != 0 && indices[place] != index) {
      place = (place + 1) & (counts.length - 1);
    }
    return place;
  }

  /** Places of a table of this size are below it. */
  int capacity() {
    return counts.length;
  }

  int index(int place) {
    return indices[place];
  }

  int count(int place) {
    return counts[place];
  }

  /** The places of all indices, which ascend without a sign. */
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
