package io.sampo.storage.vector;

import io.sampo.storage.io.AppendFile;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.Extent;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.nio.file.Path;

/**
 * Rows of any length in one segment: their bytes in one file without gaps, and where each of them
 * ends, as 8 bytes, in another. A row that lacks its vector has no bytes. Appended to by one
 * thread, read by any.
 */
public record VariableRows(AppendFile content, AppendFile ends) {
  private static final long ENDS_CHUNK = 1L << 17;
  private static final ValueLayout.OfLong LONG =
      ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);

  public static VariableRows create(Disk disk, Path content, Path ends, long chunkBytes) {
    return new VariableRows(
        AppendFile.create(disk, content, chunkBytes), AppendFile.create(disk, ends, ENDS_CHUNK));
  }

  /** Opens what {@link #create} has made, for more rows. */
  public static VariableRows open(
      Disk disk, Path content, Extent bytes, Path ends, Extent rows, long chunkBytes) {
    return new VariableRows(
        AppendFile.open(disk, content, chunkBytes, bytes),
        AppendFile.open(disk, ends, ENDS_CHUNK, rows));
  }

  /** Opens what will not grow any more. */
  public static VariableRows openSealed(
      Disk disk, Path content, Extent bytes, Path ends, Extent rows, long chunkBytes) {
    return new VariableRows(
        AppendFile.openSealed(disk, content, chunkBytes, bytes),
        AppendFile.openSealed(disk, ends, ENDS_CHUNK, rows));
  }

  /** How many rows there are; for the appending thread, or once no more come. */
  public int count() {
    return (int) (ends.lengthBytes() / Long.BYTES);
  }

  /** Where in the content a row ends. */
  public long end(int row) {
    var at = (long) row * Long.BYTES;
    return ends.chunk((int) (at / ENDS_CHUNK)).get(LONG, at % ENDS_CHUNK);
  }

  /** Where in the content a row begins. */
  public long begin(int row) {
    return row == 0 ? 0 : end(row - 1);
  }

  /** How long a row is. */
  public long lengthBytes(int row) {
    return end(row) - begin(row);
  }

  /** The bytes of a row, never on the heap: in their place, or copied where two mappings meet. */
  public MemorySegment get(int row) {
    return get(begin(row), lengthBytes(row));
  }

  /** The same of any part of the content. */
  public MemorySegment get(long begin, long length) {
    if (length == 0) {
      return MemorySegment.NULL;
    }
    var all = content.whole();
    if (all.byteSize() > 0) {
      return all.asSlice(begin, length);
    }
    var chunk = content.chunkBytes();
    int first = (int) (begin / chunk);
    if (begin % chunk + length <= chunk) {
      return content.chunk(first).asSlice(begin % chunk, length);
    }
    var copy = Arena.ofAuto().allocate(length, Long.BYTES);
    for (long done = 0; done < length; ) {
      var at = begin + done;
      var part = Math.min(length - done, chunk - at % chunk);
      MemorySegment.copy(content.chunk((int) (at / chunk)), at % chunk, copy, done, part);
      done += part;
    }
    return copy;
  }
}
