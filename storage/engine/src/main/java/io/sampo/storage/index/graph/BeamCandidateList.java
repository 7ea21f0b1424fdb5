package io.sampo.storage.index.graph;

import java.util.Arrays;

/**
 * The candidate list of a beam search: the best rows so far, best first, each with an expanded
 * flag. A sorted array, which beats a heap at a few hundred entries. Not thread-safe.
 *
 * <p>An entry is a {@code long} that sorts by score: the score is in the high half, the row and
 * flag in the low half.
 */
final class BeamCandidateList {
  private static final long EXPANDED = 1;

  /** One insertion costs about as much as moving this many entries in a merge. */
  private static final int MERGE_STEPS_PER_INSERTION = 32;

  private long[] entries = new long[0];
  private int capacity;
  private int size;

  /** Index of the first candidate whose neighbors may not have been visited yet. */
  private int next;

  /** Clears the candidate list and sets its capacity. */
  void reset(int most) {
    capacity = most;
    size = 0;
    next = 0;
    if (entries.length < most) {
      entries = new long[most];
    }
  }

  /** Changes the capacity and retains the best entries. Memory is allocated as the list fills. */
  void resize(int most) {
    capacity = most;
    size = Math.min(size, most);
  }

  static long entry(float score, int row) {
    int bits = Float.floatToRawIntBits(score);
    bits ^= (bits >> 31) & Integer.MAX_VALUE;
    return ((long) bits << 32) | ((long) row << 1);
  }

  static int row(long entry) {
    return (int) entry >>> 1;
  }

  static float score(long entry) {
    int bits = (int) (entry >> 32);
    return Float.intBitsToFloat(bits ^ ((bits >> 31) & Integer.MAX_VALUE));
  }

  int size() {
    return size;
  }

  int capacity() {
    return capacity;
  }

  /** Replaces the entries by the best ones of another list. */
  void copyBest(BeamCandidateList other) {
    size = Math.min(capacity, other.size);
    System.arraycopy(other.entries, 0, entries, 0, size);
  }

  long get(int index) {
    return entries[index];
  }

  /**
   * Returns the score needed to enter the list: its worst if it is full, else negative infinity.
   */
  float floor() {
    return size < capacity ? Float.NEGATIVE_INFINITY : score(entries[size - 1]);
  }

  /**
   * Returns the score at a rank, counted from 1, or negative infinity if there are fewer entries.
   */
  float scoreAt(int rank) {
    return size < rank ? Float.NEGATIVE_INFINITY : score(entries[rank - 1]);
  }

  int countAbove(float score) {
    int count = 0;
    while (count < size && score(entries[count]) > score) {
      count++;
    }
    return count;
  }

  /** Inserts an entry if it is among the best so far. */
  void offer(long entry) {
    var all = entries;
    if (size == capacity && entry <= all[size - 1]) {
      return;
    }
    int low = 0;
    int length = size;
    while (length > 1) {
      int half = length >>> 1;
      low += half & isAbove(all[low + half - 1], entry);
      length -= half;
    }
    if (length == 1) {
      low += 1 & isAbove(all[low], entry);
    }
    if (size == all.length && size < capacity) {
      all = Arrays.copyOf(all, Math.min(capacity, 2 * size + 1));
      entries = all;
    }
    int end = size < capacity ? size++ : size - 1;
    System.arraycopy(all, low, all, low + 1, end - low);
    all[low] = entry;
    next = Math.min(next, low);
  }

  /** Inserts those of {@code fresh[0..count)} that are among the best so far. Reorders them. */
  void offerAll(long[] fresh, int count) {
    if (count * MERGE_STEPS_PER_INSERTION <= size) {
      for (int i = 0; i < count; i++) {
        offer(fresh[i]);
      }
      return;
    }
    if (entries.length < size + count) {
      entries = Arrays.copyOf(entries, 2 * (size + count));
    }
    Arrays.sort(fresh, 0, count);
    // Merge from the worst to the best, without branches.
    var all = entries;
    int old = size - 1;
    int taken = 0;
    int to = size + count;
    while (taken < count && old >= 0) {
      int keepsOld = isAbove(fresh[taken], all[old]);
      all[--to] = fresh[taken] ^ ((fresh[taken] ^ all[old]) & keepsOld);
      old += keepsOld;
      taken += 1 + keepsOld;
    }
    while (taken < count) {
      all[--to] = fresh[taken++];
    }
    size = Math.min(capacity, size + count);
    next = Math.min(next, to);
  }

  /**
   * Returns all ones if {@code entry > other}, and otherwise 0. The JIT would compile a comparison
   * to a branch, which a binary search mispredicts every other time.
   */
  private static int isAbove(long entry, long other) {
    return (int) (((other >> 1) - (entry >> 1)) >> (Long.SIZE - 1));
  }

  /** Returns the score of the most recently expanded candidate. Valid until the next insertion. */
  float lastScore() {
    return score(entries[next]);
  }

  /** Marks the best unexpanded row as expanded and returns it, or -1 if there is none. */
  int expand() {
    var all = entries;
    int at = next;
    while (at < size && (all[at] & EXPANDED) != 0) {
      at++;
    }
    next = at;
    if (at == size) {
      return -1;
    }
    all[at] |= EXPANDED;
    return row(all[at]);
  }
}
