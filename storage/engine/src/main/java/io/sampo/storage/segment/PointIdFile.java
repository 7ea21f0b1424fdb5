package io.sampo.storage.segment;

import static io.sampo.storage.index.column.IndexFileSectionReader.require;
import static io.sampo.storage.io.LittleEndian.INT;
import static io.sampo.storage.io.LittleEndian.LONG;

import io.sampo.storage.index.column.IndexFileSectionReader;
import io.sampo.storage.index.column.IndexFileSectionWriter;
import io.sampo.storage.index.column.Longs;
import io.sampo.storage.io.AppendFile;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.segment.row.RowMetadataFile;
import io.sampo.storage.segment.row.RowsSortedByPointId;
import java.lang.foreign.MemorySegment;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The id index of a sealed segment, in a mapped file. The ids themselves are in the {@link
 * RowMetadataFile}. Thread-safe.
 *
 * @param slots a hash table at the start of the file, two thirds full; a slot holds an id's hash
 *     and its newest row plus one
 * @param olderRows per row, the previous row of its id plus one; empty if all ids are distinct
 * @param byId the rows in id order; empty if that is the row order
 * @param repair called when a lookup finds damage; returns the index that has replaced this one, if
 *     any
 */
record PointIdFile(
    AppendFile file,
    RowMetadataFile rows,
    Longs slots,
    MemorySegment olderRows,
    MemorySegment byId,
    Supplier<Optional<PointIdIndex>> repair)
    implements PointIdIndex {
  /** The magic number of an id index file: "SID1" in little-endian order. */
  private static final int FORMAT = 0x31444953;

  /** The slots in a cache line, which are rarely all free. */
  private static final int SLOTS_PER_LINE = 8;

  /** Opens an id index file, reading only the section directory at its end. */
  static PointIdFile open(
      AppendFile file, RowMetadataFile rows, Supplier<Optional<PointIdIndex>> repair) {
    var in = new IndexFileSectionReader(file.whole(), FORMAT);
    var ids = new PointIdFile(file, rows, in.nextLongs(), in.next(), in.next(), repair);
    int count = rows.rows();
    require(
        ids.slots.size() == capacity(count)
            && (ids.olderRows.byteSize() == 0
                || ids.olderRows.byteSize() == (long) count * Integer.BYTES)
            && (ids.byId.byteSize() == 0 || ids.byId.byteSize() == (long) count * Integer.BYTES),
        "the id index does not match the row count");
    return ids;
  }

  static void write(
      RowMetadataFile rows, RowsSortedByPointId.Sorted order, IndexFileSectionWriter out) {
    int count = rows.rows();
    var table = out.scratch((long) capacity(count) * Long.BYTES);
    var slots = Longs.of(table);
    var older = MemorySegment.NULL;
    for (int row = 0; row < count; row++) {
      long high = rows.high(row);
      long low = rows.low(row);
      boolean uuid = rows.isUuid(row);
      int slot = findSlot(null, slots, rows, high, low, uuid);
      if (slots.get(slot) != 0) {
        if (older.byteSize() == 0) {
          older = out.scratch((long) count * Integer.BYTES);
        }
        older.setAtIndex(INT, row, row(slots.get(slot)) + 1);
      }
      long hash = PointIdToRowTable.hash(high, low, uuid);
      table.setAtIndex(LONG, slot, (hash << Integer.SIZE) | (row + 1));
    }
    out.putSection(table);
    out.putSection(older);
    out.putSection(Objects.requireNonNullElse(order.byId(), MemorySegment.NULL));
    out.finish(FORMAT);
  }

  private static int capacity(int rows) {
    return Math.addExact(rows, rows / 2 + 1);
  }

  private static int row(long entry) {
    return (int) entry - 1;
  }

  /**
   * Returns the slot of an id, or the free slot where it belongs. Verifies the slots on the way if
   * they are in a {@code file}.
   */
  private static int findSlot(
      @Nullable AppendFile file,
      Longs slots,
      RowMetadataFile rows,
      long high,
      long low,
      boolean uuid) {
    int hash = PointIdToRowTable.hash(high, low, uuid);
    int slot = (int) ((Integer.toUnsignedLong(hash) * slots.size()) >>> Integer.SIZE);
    for (int probes = 0; probes < slots.size(); probes++) {
      if (file != null) {
        verify(file, slots, slot);
      }
      long entry = slots.get(slot);
      if (entry == 0
          || ((int) (entry >>> Integer.SIZE) == hash && rows.hasId(row(entry), high, low, uuid))) {
        return slot;
      }
      if (file != null && Integer.bitCount((int) (entry >>> Integer.SIZE) ^ hash) <= 1) {
        file.verify((long) slot * Long.BYTES, Long.BYTES); // a near miss suggests a flipped bit
      }
      slot = slot + 1 == slots.size() ? 0 : slot + 1;
    }
    throw new IllegalArgumentException("the id index has no free slot");
  }

  /**
   * Verifies a slot at its first use, and again if it looks like part of a zeroed sector. Verifying
   * it every time would double the cost of a lookup.
   */
  private static void verify(AppendFile file, Longs slots, int slot) {
    file.verifyOnce((long) slot * Long.BYTES, Long.BYTES);
    int first = slot - slot % SLOTS_PER_LINE;
    for (int other = first; other < Math.min(first + SLOTS_PER_LINE, slots.size()); other++) {
      if (slots.get(other) != 0) {
        return;
      }
    }
    file.verify((long) slot * Long.BYTES, Long.BYTES);
  }

  @Override
  public int newest(long high, long low, boolean uuid) {
    try {
      return row(slots.get(findSlot(file, slots, rows, high, low, uuid)));
    } catch (StorageException | IndexOutOfBoundsException | IllegalArgumentException e) {
      return replacement(e).newest(high, low, uuid);
    }
  }

  @Override
  public int older(int row) {
    if (olderRows.byteSize() == 0) {
      return -1;
    }
    try {
      file.verify(file.offsetOf(olderRows) + (long) row * Integer.BYTES, Integer.BYTES);
      int older = olderRows.getAtIndex(INT, row) - 1;
      require(older >= -1 && older < row, "the rows of an id are out of order");
      return older;
    } catch (StorageException | IllegalArgumentException e) {
      return replacement(e).older(row);
    }
  }

  private PointIdIndex replacement(RuntimeException cause) {
    return repair.get().orElseThrow(() -> SegmentIndexFiles.corrupt(file.path(), cause));
  }

  RowsSortedByPointId.Sorted order() {
    return new RowsSortedByPointId.Sorted(rows.rows(), byId.byteSize() == 0 ? null : byId, file);
  }

  /** Reads the whole file and checks that each id maps to exactly the rows that have that id. */
  void validate() {
    var order = order();
    long distinct = 0;
    int later = -1;
    for (int place = order.count() - 1; place >= 0; place--) {
      int row = order.row(place);
      int comparison = later < 0 ? -1 : rows.compareIds(row, rows, later);
      require(comparison <= 0, "the id index has rows out of order");
      require(
          later < 0 || older(later) == (comparison == 0 ? row : -1),
          "the id index links the wrong rows");
      if (comparison < 0) {
        require(newest(rows.id(row)) == row, "the id index misses a row");
        distinct++;
      }
      later = row;
    }
    require(later < 0 || older(later) == -1, "the id index links the wrong rows");
    require(
        IntStream.range(0, slots.size()).filter(slot -> slots.get(slot) != 0).count() == distinct,
        "the id index has rows that do not exist");
  }
}
