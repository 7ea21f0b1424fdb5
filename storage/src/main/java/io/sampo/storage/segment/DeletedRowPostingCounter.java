package io.sampo.storage.segment;

import io.sampo.storage.vector.SparseVectorRows;
import java.lang.foreign.MemorySegment;
import java.util.HashMap;
import java.util.Map;

/**
 * Counts the postings of deleted rows in each dimension of a sparse index. Such postings stay in
 * the index and must be subtracted from document frequencies. Each deleted row is read once, on
 * demand. Thread-safe.
 */
public final class DeletedRowPostingCounter {
  private final SparseVectorRows rows;
  private final Map<Integer, Integer> byIndex = new HashMap<>();
  private int followed;
  private int weighted;

  DeletedRowPostingCounter(SparseVectorRows rows) {
    this.rows = rows;
  }

  /**
   * Subtracts deleted rows from the document frequencies in {@code counts}.
   *
   * @param counts the number of postings for each of {@code indices}
   * @return the number of deleted rows with a non-empty vector
   */
  public synchronized int subtract(Segment segment, int slot, int[] indices, int[] counts) {
    for (int written = segment.deleted().written(); followed < written; followed++) {
      int row = segment.deleted().deletedRow(followed);
      if (segment.rows().hasVector(row, slot)) {
        count(rows.memory(row));
      }
    }
    if (weighted > 0) {
      for (int i = 0; i < indices.length; i++) {
        counts[i] = Math.max(0, counts[i] - byIndex.getOrDefault(indices[i], 0));
      }
    }
    return weighted;
  }

  private void count(MemorySegment row) {
    int size = SparseVectorRows.size(row);
    weighted += size == 0 ? 0 : 1;
    for (int i = 0; i < size; i++) {
      byIndex.merge(SparseVectorRows.index(row, i), 1, Integer::sum);
    }
  }
}
