package io.sampo.storage.segment.row;

import static io.sampo.storage.io.LittleEndian.INT;
import static io.sampo.storage.io.LittleEndian.LONG;

import io.sampo.storage.io.AppendFile;
import io.sampo.storage.io.WriteBuffer;
import io.sampo.storage.memory.MappedFilePrefetcher;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.Stamp;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;

/// A segment's row metadata: one fixed-size, little-endian record per row. One writer thread, any
/// number of readers. Every accessor verifies the row at its first use.
///
/// | offset | content |
/// |---|---|
/// | 0, 8 | high and low half of the id (the high half of a numeric id is 0) |
/// | 16 | number of the operation that wrote the row |
/// | 24, 32, 40 | the point's existence stamp: hybrid logical time, tick, peer |
/// | 48, 56 | payload offset and length (0 if empty); top bit = {@link io.sampo.storage.segment.field.FieldWriteTimestamps} |
/// | 60 | the stamp's clock |
/// | 64.. | 64-bit flag words: bit 0 = the id is a UUID, bit 1 + s = the row has vector slot s |
public final class RowMetadataFile {
  private static final int SHIFT = 14;
  private static final int ROWS_PER_CHUNK = 1 << SHIFT;
  private static final int MASK = ROWS_PER_CHUNK - 1;
  private static final int FLAGS = 64;
  private static final int HAS_FIELD_STAMPS = Integer.MIN_VALUE;

  private static final long[] NO_ROWS = {};

  /** One bit per verified row. Threads race on it, because a lost bit only repeats the work. */
  private volatile long[] returned = NO_ROWS;

  private final AppendFile file;
  private final int flagWords;
  private final int strideBytes;

  /** Creates or opens the file of a segment with {@code slots} vector fields. */
  public RowMetadataFile(AppendFile.Opener files, String name, int slots) {
    flagWords = flagWords(slots);
    strideBytes = strideBytes(slots);
    file = files.open(name, (long) ROWS_PER_CHUNK * strideBytes);
  }

  private static int flagWords(int slots) {
    return (1 + slots + 63) / 64;
  }

  /** Returns the bytes per row record in a segment with {@code slots} vector fields. */
  public static int strideBytes(int slots) {
    return FLAGS + flagWords(slots) * Long.BYTES;
  }

  public AppendFile file() {
    return file;
  }

  /** Verifies a row for a response, unless that was done since {@link #forgetReturned}. */
  public void verifyReturned(int row) {
    var known = returned;
    if (row >>> 6 >= known.length) {
      known = Arrays.copyOf(known, (rows() >>> 6) + 1);
      returned = known;
    }
    if ((known[row >>> 6] & (1L << row)) == 0) {
      verify(row);
      known[row >>> 6] |= 1L << row;
    }
  }

  public void forgetReturned() {
    returned = NO_ROWS;
  }

  /** Verifies a row even if it was used before, because it is copied or decides a write. */
  public void verify(int row) {
    file.verify((long) row * strideBytes, strideBytes);
  }

  /** Starts reading a row's record from a sealed file, without waiting for it. */
  public void prefetch(int row) {
    MappedFilePrefetcher.prefetch(file.whole(), (long) row * strideBytes, strideBytes);
  }

  public void readAhead(int row) {
    MappedFilePrefetcher.readAhead(file.whole(), (long) row * strideBytes, strideBytes);
  }

  /** Returns the number of rows. Writer thread only. */
  public int rows() {
    return Math.toIntExact(file.lengthBytes() / strideBytes);
  }

  /**
   * Appends one row record to a write batch.
   *
   * @param payloadLength includes the per-field write timestamps, present if {@code
   *     hasFieldTimestamps}
   * @param flags bit set that marks a UUID id and the vectors that the row has
   */
  public void put(
      WriteBuffer batch,
      PointId id,
      long operation,
      Stamp stamp,
      long payloadOffset,
      int payloadLength,
      boolean hasFieldTimestamps,
      long[] flags) {
    switch (id) {
      case PointId.Num(var value) -> {
        batch.putLong(0);
        batch.putLong(value);
        flags[0] &= ~1L;
      }
      case PointId.Uuid(var high, var low) -> {
        batch.putLong(high);
        batch.putLong(low);
        flags[0] |= 1L;
      }
    }
    batch.putLong(operation);
    batch.putLong(stamp.hlt());
    batch.putLong(stamp.tick());
    batch.putLong(stamp.peer().value());
    batch.putLong(payloadOffset);
    batch.putInt(hasFieldTimestamps ? payloadLength | HAS_FIELD_STAMPS : payloadLength);
    batch.putInt(stamp.clock());
    for (int word = 0; word < flagWords; word++) {
      batch.putLong(flags[word]);
    }
  }

  public long[] newFlags() {
    return new long[flagWords];
  }

  /** Returns a copy of a row's flag words. */
  public long[] flags(int row) {
    var flags = newFlags();
    MemorySegment.copy(chunk(row), LONG, at(row) + FLAGS, flags, 0, flagWords);
    return flags;
  }

  public static void setVector(long[] flags, int slot) {
    flags[(slot + 1) >>> 6] |= 1L << (slot + 1);
  }

  public static void clearVector(long[] flags, int slot) {
    flags[(slot + 1) >>> 6] &= ~(1L << (slot + 1));
  }

  private MemorySegment chunk(int row) {
    file.verifyOnce((long) row * strideBytes, strideBytes);
    return file.chunk(row >>> SHIFT);
  }

  private long at(int row) {
    return (long) (row & MASK) * strideBytes;
  }

  public long high(int row) {
    return chunk(row).get(LONG, at(row));
  }

  public long low(int row) {
    return chunk(row).get(LONG, at(row) + 8);
  }

  public boolean isUuid(int row) {
    return (chunk(row).get(LONG, at(row) + FLAGS) & 1) != 0;
  }

  public PointId id(int row) {
    var chunk = chunk(row);
    long at = at(row);
    long low = chunk.get(LONG, at + 8);
    return (chunk.get(LONG, at + FLAGS) & 1) != 0
        ? new PointId.Uuid(chunk.get(LONG, at), low)
        : new PointId.Num(low);
  }

  public long operation(int row) {
    return chunk(row).get(LONG, at(row) + 16);
  }

  public Stamp stamp(int row) {
    var chunk = chunk(row);
    var at = at(row);
    return new Stamp(
        new PeerId(chunk.get(LONG, at + 40)),
        chunk.get(INT, at + 60),
        chunk.get(LONG, at + 32),
        chunk.get(LONG, at + 24));
  }

  public long payloadOffset(int row) {
    return chunk(row).get(LONG, at(row) + 48);
  }

  public int payloadLength(int row) {
    return chunk(row).get(INT, at(row) + 56) & ~HAS_FIELD_STAMPS;
  }

  /**
   * Returns true if {@link io.sampo.storage.segment.field.FieldWriteTimestamps} follow the row's
   * payload.
   */
  public boolean hasFieldTimestamps(int row) {
    return chunk(row).get(INT, at(row) + 56) < 0;
  }

  /** Returns the hybrid logical clock time of the row's last upsert or delete. */
  public long hlt(int row) {
    return chunk(row).get(LONG, at(row) + 24);
  }

  public boolean hasVector(int row, int slot) {
    var word = chunk(row).get(LONG, at(row) + FLAGS + (long) ((slot + 1) >>> 6) * Long.BYTES);
    return (word >>> (slot + 1) & 1) != 0;
  }

  /** Confirms a match of an id's hash. Collisions are rare, so a row that differs is verified. */
  public boolean hasId(int row, long high, long low, boolean uuid) {
    if (compareId(row, uuid, high, low) == 0) {
      return true;
    }
    verify(row);
    return false;
  }

  /** Compares the ids of two rows, consistently with {@link PointId#compareTo}. */
  public int compareIds(int row, RowMetadataFile other, int otherRow) {
    return compareId(row, other.isUuid(otherRow), other.high(otherRow), other.low(otherRow));
  }

  /** Compares a row's id with {@code id}. */
  public int compareId(int row, PointId id) {
    return switch (id) {
      case PointId.Num(var value) -> compareId(row, false, 0, value);
      case PointId.Uuid(var high, var low) -> compareId(row, true, high, low);
    };
  }

  private int compareId(int row, boolean otherUuid, long otherHigh, long otherLow) {
    var chunk = chunk(row);
    long at = at(row);
    boolean uuid = (chunk.get(LONG, at + FLAGS) & 1) != 0;
    if (uuid != otherUuid) {
      return uuid ? 1 : -1;
    }
    int order = Long.compareUnsigned(chunk.get(LONG, at), otherHigh);
    return order != 0 ? order : Long.compareUnsigned(chunk.get(LONG, at + 8), otherLow);
  }
}
