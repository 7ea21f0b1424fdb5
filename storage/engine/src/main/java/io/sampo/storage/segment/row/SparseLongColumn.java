package io.sampo.storage.segment.row;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;

/**
 * A sparse off-heap array with one long per row, initially zero. Memory is allocated only for pages
 * of rows in which a value was set. One thread writes. A reader sees at least the values that were
 * set before its point-in-time view of the segment was published.
 */
final class SparseLongColumn {
  /** Log2 of the rows per page: 8 values, which fill one cache line. */
  private static final int PAGE_SHIFT = 3;

  private static final int PAGE_MASK = (1 << PAGE_SHIFT) - 1;

  /** Log2 of the number of values per allocated chunk. One chunk takes 32 KiB. */
  private static final int CHUNK_SHIFT = 12;

  private static final int CHUNK_MASK = (1 << CHUNK_SHIFT) - 1;

  /**
   * The page table. Each entry is 1 plus the position of the page's first value, or 0 if the page
   * is not allocated.
   */
  private final IntColumn pages = new IntColumn();

  private volatile MemorySegment[] chunks = {};

  /** The number of entries in the page table. */
  private volatile int pageCount;

  private int usedValues;

  long get(int row) {
    int page = row >>> PAGE_SHIFT;
    int first = page < pageCount ? pages.get(page) - 1 : -1;
    if (first < 0) {
      return 0;
    }
    var all = chunks;
    int chunk = first >>> CHUNK_SHIFT;
    // During a concurrent write, the page table may refer to a chunk that is not visible yet.
    return chunk < all.length
        ? all[chunk].getAtIndex(ValueLayout.JAVA_LONG, indexInChunk(first, row))
        : 0;
  }

  void set(int row, long value) {
    int page = row >>> PAGE_SHIFT;
    if (page >= pageCount) {
      pages.grow(page + 1);
      pageCount = page + 1;
    }
    int first = pages.get(page) - 1;
    if (first < 0) {
      first = allocatePage();
      pages.set(page, first + 1);
    }
    chunks[first >>> CHUNK_SHIFT].setAtIndex(
        ValueLayout.JAVA_LONG, indexInChunk(first, row), value);
  }

  private static int indexInChunk(int first, int row) {
    return (first & CHUNK_MASK) + (row & PAGE_MASK);
  }

  private int allocatePage() {
    int first = usedValues;
    if ((first & CHUNK_MASK) == 0) {
      var more = Arrays.copyOf(chunks, chunks.length + 1);
      more[more.length - 1] = Arena.ofAuto().allocate(ValueLayout.JAVA_LONG, 1L << CHUNK_SHIFT);
      chunks = more;
    }
    usedValues += 1 << PAGE_SHIFT;
    return first;
  }
}
