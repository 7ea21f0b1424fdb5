package io.sampo.storage.qdrant;

import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.model.PointId;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Path;

/**
 * A table of every occurrence of a point id in a shard's segments and WAL, stored in a temporary
 * file. A stable sort groups the occurrences by id. Thread-safe once sorted.
 */
final class PointIdLocationTable {
  /**
   * One occurrence of a point id in a segment or a WAL operation.
   *
   * @param source the index of the segment or operation; operations are indexed after all segments
   * @param position the row in the segment, or the index in the operation's id list
   */
  record Mention(PointId id, int source, int position, long version) {}

  // Indexes of the 64-bit words in a record. The sign bit of the ORIGIN word is set for a UUID.
  private static final int ORIGIN = 0;
  private static final int HIGH = 1;
  private static final int LOW = 2;
  private static final int VERSION = 3;
  private static final int WORDS = 4;
  private static final int RECORD_BYTES = WORDS * Long.BYTES;

  private MemorySegment records;
  private MemorySegment spare;
  private long size;

  PointIdLocationTable(long capacity, Path file, Arena arena) {
    long bytes = Math.max(1, capacity) * RECORD_BYTES;
    var both = LocalDisk.INSTANCE.scratch(file, 2 * bytes, arena);
    records = both.asSlice(0, bytes);
    spare = both.asSlice(bytes);
  }

  long size() {
    return size;
  }

  void add(Mention mention) {
    long origin =
        ((long) mention.source() << Integer.SIZE) | Integer.toUnsignedLong(mention.position());
    var words =
        switch (mention.id()) {
          case PointId.Num(var value) -> new long[] {origin, 0, value, mention.version()};
          case PointId.Uuid(var high, var low) ->
              new long[] {origin | Long.MIN_VALUE, high, low, mention.version()};
        };
    MemorySegment.copy(words, 0, records, ValueLayout.JAVA_LONG, size++ * RECORD_BYTES, WORDS);
  }

  Mention get(long index) {
    long origin = word(index, ORIGIN) & Long.MAX_VALUE;
    return new Mention(
        id(index), (int) (origin >>> Integer.SIZE), (int) origin, word(index, VERSION));
  }

  PointId id(long index) {
    return word(index, ORIGIN) < 0
        ? new PointId.Uuid(word(index, HIGH), word(index, LOW))
        : PointId.num(word(index, LOW));
  }

  /** Returns the index of the first table entry whose point id is at least {@code id}. */
  long lowerBound(PointId id) {
    long low = 0;
    long high = size;
    while (low < high) {
      long middle = (low + high) >>> 1;
      if (id(middle).compareTo(id) < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /**
   * Sorts the table by point id. Uses a natural merge sort, because its I/O is sequential and the
   * ids of sealed segments are already sorted.
   */
  void sort() {
    while (runEnd(0) < size) {
      for (long start = 0; start < size; ) {
        long middle = runEnd(start);
        long end = runEnd(middle);
        merge(start, middle, end);
        start = end;
      }
      var merged = spare;
      spare = records;
      records = merged;
    }
  }

  private long runEnd(long start) {
    long end = Math.min(start + 1, size);
    while (end < size && inOrder(end - 1, end)) {
      end++;
    }
    return end;
  }

  private void merge(long start, long middle, long end) {
    long left = start;
    long right = middle;
    for (long to = start; to < end; to++) {
      long from = right == end || (left < middle && inOrder(left, right)) ? left++ : right++;
      MemorySegment.copy(records, from * RECORD_BYTES, spare, to * RECORD_BYTES, RECORD_BYTES);
    }
  }

  private boolean inOrder(long first, long second) {
    return id(first).compareTo(id(second)) <= 0;
  }

  private long word(long index, int word) {
    return records.getAtIndex(ValueLayout.JAVA_LONG, index * WORDS + word);
  }
}
