package io.sampo.storage.vector;

import static io.sampo.storage.io.LittleEndian.LONG;

import io.sampo.storage.io.AppendFile;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Objects;

/**
 * Variable-length rows of one segment: their concatenated bytes in one file, and each row's 8-byte
 * end offset in another. A row without a vector is empty. One writer thread, any number of readers.
 */
public record VariableLengthRows(AppendFile content, AppendFile ends) {
  public static final long ENDS_CHUNK = 1L << 17;

  /** Returns the number of rows. Writer thread only, unless the files are sealed. */
  public int count() {
    return (int) (ends.lengthBytes() / Long.BYTES);
  }

  /** Returns the end offset of a row in the content file. */
  public long end(int row) {
    var at = (long) row * Long.BYTES;
    return ends.chunk((int) (at / ENDS_CHUNK)).get(LONG, at % ENDS_CHUNK);
  }

  /** Returns the start offset of a row in the content file. */
  public long begin(int row) {
    return row == 0 ? 0 : end(row - 1);
  }

  /** Verifies the checksums of a row's offsets and bytes. */
  public void verify(int row) {
    long first = Math.max(0, row - 1);
    ends.verify(first * Long.BYTES, (row + 1 - first) * Long.BYTES);
    content.verify(begin(row), lengthBytes(row));
  }

  public long lengthBytes(int row) {
    return end(row) - begin(row);
  }

  /** Returns a row's bytes off heap: in place, or copied if the row spans two mappings. */
  public MemorySegment get(int row) {
    return get(begin(row), lengthBytes(row));
  }

  /** Returns a range of the content off heap: in place, or copied if it spans two mappings. */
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
    Objects.checkFromIndexSize(begin, length, content.lengthBytes()); // offsets may be damaged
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
