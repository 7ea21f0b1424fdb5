package io.sampo.storage.index.field;

import io.sampo.storage.index.column.Ints;
import io.sampo.storage.index.field.SortedKeyToRowIndex.Run;
import io.sampo.storage.model.OrderValue;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over a snapshot of a range index in value order. A row appears once per value; ties are
 * ordered by row, in the same direction. Positioned before the first row until {@link #next} is
 * called. Not thread-safe.
 */
public final class RangeIndexCursor {
  private final List<Run> runs;

  /** Maps element numbers to rows for a nested index; otherwise {@code null}. */
  private final @Nullable Ints rowsOfElements;

  /** The next position in each run. */
  private final int[] positions;

  private final boolean ascending;
  private final int bound;
  private final boolean floats;
  private long key;
  private int number = -1;
  private int row = -1;

  RangeIndexCursor(
      List<Run> runs,
      @Nullable NestedElementRowMap elements,
      boolean ascending,
      long start,
      int bound,
      boolean floats) {
    this.runs = runs;
    rowsOfElements = elements == null ? null : elements.rows();
    this.ascending = ascending;
    this.bound = bound;
    this.floats = floats;
    positions = new int[runs.size()];
    for (int i = 0; i < positions.length; i++) {
      positions[i] = ascending ? runs.get(i).lower(start) : runs.get(i).upper(start) - 1;
    }
  }

  /** Advances to the next row that is visible to this read. Returns false at the end. */
  public boolean next() {
    while (true) {
      long lastKey = key;
      int lastRow = row;
      if (!nextNumber()) {
        return false;
      }
      row = rowOf(number);
      // A row is indexed once per array element, so skip repeats of the same row and value.
      boolean isAgain = rowsOfElements != null && row == lastRow && key == lastKey;
      if (row < bound && !isAgain) {
        return true;
      }
    }
  }

  /**
   * Moves past upcoming entries whose rows are not wanted, many times faster than {@link #next}.
   *
   * @return the number of entries skipped, at most {@code limit}
   */
  public long skip(BitSet wanted, long limit) {
    long skipped = 0;
    int step = ascending ? 1 : -1;
    for (int i = 0; i < positions.length; i++) {
      var numbers = runs.get(i).rows();
      int start = positions[i];
      int most = (int) Math.min(limit - skipped, ascending ? numbers.size() - start : start + 1);
      int count = 0;
      while (count < most && !wanted.get(rowOf(numbers.get(start + count * step)))) {
        count++;
      }
      positions[i] += count * step;
      skipped += count;
    }
    return skipped;
  }

  private int rowOf(int entry) {
    return rowsOfElements == null ? entry : rowsOfElements.get(entry);
  }

  private boolean nextNumber() {
    int best = -1;
    for (int i = 0; i < positions.length; i++) {
      var run = runs.get(i);
      int at = positions[i];
      if (at >= 0
          && at < run.size()
          && (best < 0 || isBefore(run.keys().get(at), run.rows().get(at)))) {
        best = i;
        key = run.keys().get(at);
        number = run.rows().get(at);
      }
    }
    if (best < 0) {
      return false;
    }
    positions[best] += ascending ? 1 : -1;
    return true;
  }

  private boolean isBefore(long otherKey, int otherNumber) {
    int order = otherKey == key ? otherNumber - number : Long.compare(otherKey, key);
    return ascending ? order < 0 : order > 0;
  }

  public int row() {
    return row;
  }

  /** Returns the sortable key of the current value. */
  long key() {
    return key;
  }

  /** Returns the current value, which is comparable across segments for the same field. */
  public OrderValue value() {
    return floats ? new OrderValue.Real(NumberIndex.real(key)) : new OrderValue.Int(key);
  }
}
