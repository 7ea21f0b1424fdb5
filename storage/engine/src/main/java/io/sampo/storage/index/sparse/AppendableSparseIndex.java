package io.sampo.storage.index.sparse;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** An in-memory inverted index for sparse vectors. One writer thread, any number of readers. */
public final class AppendableSparseIndex implements InvertedIndex {
  private static final int INITIAL = 1 << 10;

  /** Heap per dimension: an empty posting list and its hash table slots. */
  private static final int BYTES_PER_INDEX = 136;

  /** Heap per posting: a row and a weight, in arrays that grow by half. */
  private static final int BYTES_PER_WEIGHT = 11;

  /**
   * Open-addressing hash table. Each posting list holds its key in a final field, which makes its
   * publication to readers safe.
   */
  private volatile @Nullable AppendablePostingList[] table = new AppendablePostingList[INITIAL];

  private int count;
  private long weights;
  private volatile int rows;

  /** Adds the weights of the next row, given in any order. */
  public void add(int row, int[] indices, float[] values) {
    for (int i = 0; i < indices.length; i++) {
      postings(indices[i]).add(row, values[i]);
    }
    weights += indices.length;
    countRow(indices);
  }

  /** Indexes a row's sparse vector, but only the dimensions in the sorted array {@code wanted}. */
  public void addOnly(int[] wanted, int row, int[] indices, float[] values) {
    for (int i = 0; i < indices.length; i++) {
      if (Arrays.binarySearch(wanted, indices[i]) >= 0) {
        postings(indices[i]).add(row, values[i]);
        weights++;
      }
    }
    countRow(indices);
  }

  private void countRow(int[] indices) {
    int before = rows;
    rows = indices.length > 0 ? before + 1 : before;
  }

  /** Returns an upper bound on the heap size after adding this many weights. Writer thread only. */
  public long heapBytes(int moreWeights) {
    return ((long) count + moreWeights) * BYTES_PER_INDEX
        + (weights + moreWeights) * BYTES_PER_WEIGHT;
  }

  @Override
  public int rows() {
    return rows;
  }

  @Override
  public Postings find(int index) {
    var current = table;
    var found = current[place(current, index)];
    return found == null ? AppendablePostingList.EMPTY : found;
  }

  private AppendablePostingList postings(int index) {
    int place = place(table, index);
    var found = table[place];
    if (found == null) {
      if (2 * ++count > table.length) {
        grow();
        place = place(table, index);
      }
      found = new AppendablePostingList(index);
      table[place] = found;
    }
    return found;
  }

  private void grow() {
    var larger = new AppendablePostingList[2 * table.length];
    for (var postings : table) {
      if (postings != null) {
        larger[place(larger, postings.index())] = postings;
      }
    }
    table = larger;
  }

  /** Returns the hash table position that holds, or would hold, a dimension's postings. */
  private static int place(@Nullable AppendablePostingList[] table, int index) {
    int place = SparseDimensionHash.spread(index) & (table.length - 1);
    for (var there = table[place]; there != null && there.index() != index; there = table[place]) {
      place = (place + 1) & (table.length - 1);
    }
    return place;
  }
}
