package io.sampo.storage.segment;

import io.sampo.storage.segment.row.IntColumn;
import io.sampo.storage.segment.row.RowMetadataFile;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.VarHandle;

/**
 * Maps point ids to rows in a segment that has no {@link PointIdFile} yet. An off-heap, insert-only
 * hash table, at most two thirds full. Each 8-byte slot holds a 32-bit hash and the id's newest
 * row; the ids themselves are compared in the {@link RowMetadataFile}. Older rows of an id are
 * chained from the newest.
 *
 * <p>One writer thread, any number of readers. A reader finds at least the rows that were added
 * before its view was published.
 */
final class PointIdToRowTable implements PointIdIndex {
  private static final VarHandle PLACE = ValueLayout.JAVA_LONG.arrayElementVarHandle();
  private static final int MIN_CAPACITY = 1 << 8;

  private final RowMetadataFile rows;
  private final IntColumn older = new IntColumn();
  private volatile MemorySegment places;
  private int used;

  PointIdToRowTable(RowMetadataFile rows, int expectedRows) {
    this.rows = rows;
    var size = MIN_CAPACITY;
    while (size / 3 * 2 < expectedRows) {
      size *= 2;
    }
    places = allocate(size);
  }

  private static MemorySegment allocate(int size) {
    return Arena.ofAuto().allocate((long) size * Long.BYTES, Long.BYTES);
  }

  private static int size(MemorySegment places) {
    return (int) (places.byteSize() / Long.BYTES);
  }

  @Override
  public int newest(long high, long low, boolean uuid) {
    var table = places;
    var mask = size(table) - 1;
    var hash = hash(high, low, uuid);
    for (int at = hash & mask; ; at = (at + 1) & mask) {
      var place = (long) PLACE.getAcquire(table, 0L, (long) at);
      if (place == 0) {
        return -1;
      }
      if ((int) (place >>> 32) == hash && rows.hasId(row(place), high, low, uuid)) {
        return row(place);
      }
    }
  }

  @Override
  public int older(int row) {
    return older.get(row) - 1;
  }

  @Override
  public long anonymousBytes() {
    return places.byteSize() + (long) rows.rows() * Integer.BYTES;
  }

  /** Indexes an appended row by its id. Returns the id's previous row, or -1. */
  int put(int row) {
    if (used >= size(places) / 3 * 2) {
      places = twice(places);
    }
    older.grow(row + 1);
    var table = places;
    var mask = size(table) - 1;
    var high = rows.high(row);
    var low = rows.low(row);
    var uuid = rows.isUuid(row);
    var hash = hash(high, low, uuid);
    for (int at = hash & mask; ; at = (at + 1) & mask) {
      var place = (long) PLACE.get(table, 0L, (long) at);
      if (place == 0) {
        PLACE.setRelease(table, 0L, (long) at, place(hash, row));
        used++;
        return -1;
      }
      if ((int) (place >>> 32) == hash && rows.hasId(row(place), high, low, uuid)) {
        var previous = row(place);
        older.set(row, previous + 1);
        PLACE.setRelease(table, 0L, (long) at, place(hash, row));
        return previous;
      }
    }
  }

  private static MemorySegment twice(MemorySegment from) {
    var size = size(from);
    var to = allocate(Math.multiplyExact(size, 2));
    var mask = size * 2 - 1;
    for (int i = 0; i < size; i++) {
      var place = from.getAtIndex(ValueLayout.JAVA_LONG, i);
      if (place != 0) {
        var at = (int) (place >>> 32) & mask;
        while (to.getAtIndex(ValueLayout.JAVA_LONG, at) != 0) {
          at = (at + 1) & mask;
        }
        to.setAtIndex(ValueLayout.JAVA_LONG, at, place);
      }
    }
    return to;
  }

  private static long place(int hash, int row) {
    return (long) hash << 32 | (row + 1);
  }

  private static int row(long place) {
    return (int) place - 1;
  }

  /** Hashes an id. Part of the format of {@link PointIdFile}. */
  static int hash(long high, long low, boolean uuid) {
    // MurmurHash3 finalizer over both halves, so that sequential ids do not cluster.
    var mixed = low ^ Long.rotateLeft(high, 32) * 0x9E3779B97F4A7C15L ^ (uuid ? 1L << 63 : 0);
    mixed = (mixed ^ mixed >>> 33) * 0xFF51AFD7ED558CCDL;
    mixed = (mixed ^ mixed >>> 33) * 0xC4CEB9FE1A85EC53L;
    return (int) (mixed ^ mixed >>> 33);
  }
}
