package io.sampo.storage.index.field;

import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * The growing posting lists of a payload index, by term id. A single row takes four bytes, a few
 * rows use a count-prefixed array, and many rows use a bitmap with an array of the latest ones.
 */
final class PostingLists implements PostingListReader {
  /** Heap size of an empty bitmap with its first container. */
  private static final int BITMAP_BYTES = 160;

  /** Heap estimate per bitmap row: two bytes in a sparse container, plus spare capacity. */
  private static final int MAX_BYTES_PER_BITMAP_ROW = 3;

  /** Rows enter a bitmap in batches, because reaching its end takes several cache misses. */
  private static final int MAX_PENDING_ROWS = 31;

  private final IndexHeapAccounting memory;

  /**
   * The total size of the bitmaps when they were last measured. The next field is an upper bound on
   * their growth since then.
   */
  private long measuredBytes;

  private long estimatedBytes;

  /** The last row of each term, so that a repeated word does not have to search its list. */
  private int[] lasts = new int[16];

  private int[] @Nullable [] arrays = new int[16][];
  private @Nullable RoaringBitmap[] bitmaps = new RoaringBitmap[16];
  private int terms;

  // The field is never read. It keeps the JIT from removing the reads of addAll.
  @SuppressWarnings("UnusedVariable")
  private int prefetched;

  PostingLists(IndexHeapAccounting memory) {
    this.memory = memory;
  }

  /** Adds a row to a term, creating the term if its id is the next unused. Rows must ascend. */
  void add(int term, int row) {
    if (term == terms) {
      grow();
      lasts[terms++] = row;
      return;
    }
    int last = lasts[term];
    if (last == row) {
      return;
    }
    lasts[term] = row;
    int[] array = arrays[term];
    if (array == null) {
      array = memory.ints(4);
      array[++array[0]] = last;
      arrays[term] = array;
    } else if (array[0] + 1 == array.length) {
      array = makeRoom(term, array);
      arrays[term] = array;
    }
    array[++array[0]] = row;
  }

  /**
   * Adds a row to the first {@code count} of these terms. It reads their lists first, in a loop
   * whose cache misses overlap, unlike those of {@link #add}.
   */
  void addAll(int[] ids, int count, int row) {
    int sum = 0;
    for (int i = 0; i < count; i++) {
      int term = Math.min(ids[i], lasts.length - 1); // a new term may have no place yet
      int[] array = arrays[term];
      sum += lasts[term] + (array == null ? 0 : array[0]);
    }
    prefetched += sum;
    for (int i = 0; i < count; i++) {
      add(ids[i], row);
    }
  }

  /** Enlarges a term's full array, or moves its rows to the bitmap. Returns the array to use. */
  private int[] makeRoom(int term, int[] array) {
    int count = array[0];
    var bitmap = bitmaps[term];
    if (bitmap != null) {
      bitmap.addN(array, 1, count);
      array[0] = 0;
      growBitmaps((long) MAX_BYTES_PER_BITMAP_ROW * count);
      return array;
    }
    if (count < MAX_ARRAY_ROWS) {
      return memory.resize(array, Math.min(array.length * 2, MAX_ARRAY_ROWS + 1));
    }
    bitmap = new RoaringBitmap();
    bitmap.addN(array, 1, count);
    bitmaps[term] = bitmap;
    memory.free(array);
    growBitmaps(size(bitmap));
    return memory.ints(MAX_PENDING_ROWS + 1);
  }

  /**
   * Reserves memory for the estimated growth of the bitmaps. The actual size is measured only
   * occasionally, because measuring visits every term.
   */
  private void growBitmaps(long bytes) {
    memory.grow(bytes);
    estimatedBytes += bytes;
    if (estimatedBytes < Math.max(measuredBytes / 8, 4L * terms + 4096)) {
      return;
    }
    long actualBytes = 0;
    for (int term = 0; term < terms; term++) {
      var bitmap = bitmaps[term];
      actualBytes += bitmap == null ? 0 : size(bitmap);
    }
    memory.shrink(measuredBytes + estimatedBytes);
    measuredBytes = actualBytes;
    estimatedBytes = 0;
    memory.grow(actualBytes);
  }

  private static long size(RoaringBitmap bitmap) {
    long containerBytes = 48L * bitmap.getContainerCount();
    return BITMAP_BYTES + containerBytes + bitmap.getLongSizeInBytes() * 5 / 4;
  }

  @Override
  public int count(int term) {
    var bitmap = bitmaps[term];
    int[] array = arrays[term];
    return array == null ? 1 : array[0] + (bitmap == null ? 0 : bitmap.getCardinality());
  }

  @Override
  public int count(int term, Subset among) {
    int[] array = arrays[term];
    if (array == null) {
      return among.count(lasts[term]);
    }
    var bitmap = bitmaps[term];
    int count = bitmap == null ? 0 : RoaringBitmap.andCardinality(bitmap, among.bitmap());
    for (int i = 1; i <= array[0]; i++) {
      count += among.count(array[i]);
    }
    return count;
  }

  @Override
  public void addTo(RowSet set, int term) {
    var bitmap = bitmaps[term];
    int[] array = arrays[term];
    if (bitmap != null) {
      set.add(bitmap);
    }
    if (array != null) {
      set.add(array, 1, array[0] + 1);
    } else {
      set.add(lasts[term]);
    }
  }

  @Override
  public RoaringBitmap rows(int term) {
    var bitmap = bitmaps[term];
    var rows = bitmap == null ? new RoaringBitmap() : bitmap.clone();
    int[] array = arrays[term];
    if (array == null) {
      rows.add(lasts[term]);
    } else {
      rows.addN(array, 1, array[0]);
    }
    return rows;
  }

  private void grow() {
    if (terms == lasts.length) {
      int capacity = terms + (terms >> 1);
      lasts = memory.resize(lasts, capacity);
      arrays = memory.resize(arrays, capacity);
      bitmaps = memory.resize(bitmaps, capacity);
    }
  }
}
