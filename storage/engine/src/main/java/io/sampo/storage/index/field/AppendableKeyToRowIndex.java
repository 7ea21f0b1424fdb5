package io.sampo.storage.index.field;

import io.sampo.storage.index.column.Ints;
import io.sampo.storage.index.column.Longs;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Stores (key, row) pairs in sorted runs of doubling size, like an LSM tree. New pairs enter a
 * short sorted tail. Full runs are immutable, so {@link #snapshot} is cheap.
 */
final class AppendableKeyToRowIndex {
  /** Capacity of the insertion-sorted tail, which becomes a run when full. */
  private static final int TAIL = 64;

  /** A run of {@code size} pairs, sorted by key and then by row. */
  private record Run(long[] keys, int[] rows, int size) {
    SortedKeyToRowIndex.Run view() {
      return new SortedKeyToRowIndex.Run(Longs.of(keys, size), Ints.of(rows, size));
    }

    Run merge(Run other, IndexHeapAccounting memory) {
      int sum = Math.addExact(size, other.size);
      long[] mergedKeys = memory.longs(sum);
      int[] mergedRows = memory.ints(sum);
      int left = 0;
      int right = 0;
      for (int i = 0; i < sum; i++) {
        boolean takeLeft =
            right == other.size
                || (left < size
                    && (keys[left] < other.keys[right]
                        || (keys[left] == other.keys[right] && rows[left] < other.rows[right])));
        if (takeLeft) {
          mergedKeys[i] = keys[left];
          mergedRows[i] = rows[left++];
        } else {
          mergedKeys[i] = other.keys[right];
          mergedRows[i] = other.rows[right++];
        }
      }
      free(memory);
      other.free(memory);
      return new Run(mergedKeys, mergedRows, sum);
    }

    private void free(IndexHeapAccounting memory) {
      memory.free(keys);
      memory.free(rows);
    }
  }

  private final IndexHeapAccounting memory;
  private final List<Run> runs = new ArrayList<>();
  private final long[] tailKeys = new long[TAIL];
  private final int[] tailRows = new int[TAIL];
  private int tailSize;

  AppendableKeyToRowIndex(IndexHeapAccounting memory) {
    this.memory = memory;
  }

  /** Adds a row's keys without duplicates. May sort {@code keys} in place. */
  void add(long[] keys, int count, int row) {
    if (TAIL - tailSize < count) {
      flushTail();
    }
    if (count <= TAIL) {
      for (int i = 0; i < count; i++) {
        insert(keys[i], row);
      }
      return;
    }
    Arrays.sort(keys, 0, count);
    int distinct = 1;
    for (int i = 1; i < count; i++) {
      if (keys[i] != keys[i - 1]) {
        keys[distinct++] = keys[i];
      }
    }
    var run = newRun(distinct);
    System.arraycopy(keys, 0, run.keys, 0, distinct);
    Arrays.fill(run.rows, row);
    push(run);
  }

  private Run newRun(int size) {
    return new Run(memory.longs(size), memory.ints(size), size);
  }

  private void insert(long key, int row) {
    int at = tailSize;
    while (at > 0
        && (tailKeys[at - 1] > key || (tailKeys[at - 1] == key && tailRows[at - 1] > row))) {
      at--;
    }
    if (at > 0 && tailKeys[at - 1] == key && tailRows[at - 1] == row) {
      return;
    }
    System.arraycopy(tailKeys, at, tailKeys, at + 1, tailSize - at);
    System.arraycopy(tailRows, at, tailRows, at + 1, tailSize - at);
    tailKeys[at] = key;
    tailRows[at] = row;
    tailSize++;
  }

  private void flushTail() {
    if (tailSize > 0) {
      var run = newRun(tailSize);
      System.arraycopy(tailKeys, 0, run.keys, 0, tailSize);
      System.arraycopy(tailRows, 0, run.rows, 0, tailSize);
      push(run);
      tailSize = 0;
    }
  }

  private void push(Run run) {
    while (!runs.isEmpty() && runs.getLast().size <= 2 * run.size) {
      run = runs.removeLast().merge(run, memory);
    }
    runs.add(run);
  }

  /** Returns a snapshot of all runs, unaffected by later additions. */
  SortedKeyToRowIndex snapshot() {
    var all = new ArrayList<SortedKeyToRowIndex.Run>(runs.size() + 1);
    runs.forEach(run -> all.add(run.view()));
    all.add(
        new Run(Arrays.copyOf(tailKeys, tailSize), Arrays.copyOf(tailRows, tailSize), tailSize)
            .view());
    return new SortedKeyToRowIndex(all);
  }
}
