package io.sampo.storage.segment.row;

import static io.sampo.storage.io.LittleEndian.INT;

import io.sampo.storage.io.AppendFile;
import io.sampo.storage.model.PointId;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.jspecify.annotations.Nullable;

/**
 * A segment's rows sorted by point id. Built lazily and extended as the segment grows; a segment
 * written in id order needs no extra memory, and a sealed one has the order in its {@code
 * PointIdFile}. Thread-safe.
 */
public final class RowsSortedByPointId {
  private final RowMetadataFile rows;
  private final boolean sorted;
  private volatile Sorted known = new Sorted(0, null);

  /** Creates the id ordering of a row file; {@code sorted} means it is already in id order. */
  public RowsSortedByPointId(RowMetadataFile rows, boolean sorted) {
    this.rows = rows;
    this.sorted = sorted;
  }

  /** Returns true if the rows are stored in id order. */
  public boolean isSorted() {
    return sorted;
  }

  /**
   * The first {@code count} rows in id order.
   *
   * @param byId {@code null} if that is the row order
   * @param file the file that contains {@code byId}, if any
   */
  public record Sorted(int count, @Nullable MemorySegment byId, @Nullable AppendFile file) {
    public Sorted(int count, @Nullable MemorySegment byId) {
      this(count, byId, null);
    }

    public int row(int place) {
      if (byId == null) {
        return place;
      }
      if (file != null) {
        file.verifyOnce(file.offsetOf(byId) + (long) place * Integer.BYTES, Integer.BYTES);
      }
      return byId.getAtIndex(INT, place);
    }
  }

  /** Returns at least the first {@code bound} rows, sorted by point id. */
  public Sorted upTo(int bound) {
    if (sorted) {
      return new Sorted(bound, null);
    }
    var order = known;
    return order.count() >= bound ? order : extend(bound);
  }

  /** Switches from the in-memory id order to the one in the sealed segment's id index file. */
  public synchronized void use(Sorted stored) {
    known = stored;
  }

  private synchronized Sorted extend(int bound) {
    var order = known;
    if (order.count() < bound) {
      order = extended(order, bound);
      known = order;
    }
    return order;
  }

  /** Returns the first position in {@code order} whose id is at least {@code id}. */
  public int place(Sorted order, PointId id) {
    int low = 0;
    int high = order.count();
    while (low < high) {
      var middle = (low + high) >>> 1;
      rows.verify(order.row(middle));
      if (rows.compareId(order.row(middle), id) < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  private Sorted extended(Sorted order, int bound) {
    var from = order.count();
    if (order.byId() == null && isAscending(Math.max(1, from), bound)) {
      return new Sorted(bound, null);
    }
    var added = new int[bound - from];
    for (int i = 0; i < added.length; i++) {
      added[i] = from + i;
    }
    sort(added);
    var merged = Arena.ofAuto().allocate((long) bound * Integer.BYTES, Integer.BYTES);
    int old = 0;
    int young = 0;
    for (int i = 0; i < bound; i++) {
      var takeOld =
          young == added.length
              || (old < from && rows.compareIds(order.row(old), rows, added[young]) <= 0);
      merged.setAtIndex(INT, i, takeOld ? order.row(old++) : added[young++]);
    }
    return new Sorted(bound, merged);
  }

  private boolean isAscending(int from, int bound) {
    for (int row = from; row < bound; row++) {
      if (rows.compareIds(row - 1, rows, row) >= 0) {
        return false;
      }
    }
    return true;
  }

  /** Sorts by bottom-up merge sort, which avoids boxing and is cheap for presorted input. */
  private void sort(int[] numbers) {
    var from = numbers;
    var to = new int[from.length];
    var swapped = false;
    for (int width = 1; width < from.length; width *= 2) {
      for (int start = 0; start < from.length; start += 2 * width) {
        var middle = Math.min(start + width, from.length);
        merge(from, to, start, middle, Math.min(middle + width, from.length));
      }
      var swap = from;
      from = to;
      to = swap;
      swapped = !swapped;
    }
    if (swapped) {
      System.arraycopy(from, 0, numbers, 0, numbers.length);
    }
  }

  private void merge(int[] from, int[] to, int start, int middle, int end) {
    if (middle == end || rows.compareIds(from[middle - 1], rows, from[middle]) <= 0) {
      System.arraycopy(from, start, to, start, end - start);
      return;
    }
    int left = start;
    int right = middle;
    for (int i = start; i < end; i++) {
      var takeLeft =
          right == end || (left < middle && rows.compareIds(from[left], rows, from[right]) <= 0);
      to[i] = takeLeft ? from[left++] : from[right++];
    }
  }
}
