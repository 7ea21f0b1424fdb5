package io.sampo.storage.qdrant.source;

import io.sampo.storage.io.BulkInputStream;
import io.sampo.storage.io.ImmutableFileOperations;
import java.io.InputStream;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.zip.Checksum;

/**
 * Random access to the bytes of a file, or of a part of one. Numbers are little-endian, and a read
 * beyond the end reports the file as damaged. Thread-safe.
 */
public final class SourceFile {
  /** Copies a range that is known to be within the file. */
  @FunctionalInterface
  interface Content {
    void copy(long from, byte[] into, int at, int length);
  }

  private final String path;
  private final Content content;
  private final long start;
  private final long size;

  /** An upper bound on the file's size excluding sparse-file holes. */
  private final long storedBytes;

  private SourceFile(String path, Content content, long start, long size, long storedBytes) {
    this.path = path;
    this.content = content;
    this.start = start;
    this.size = size;
    this.storedBytes = Math.min(size, storedBytes);
  }

  /** Maps a file until the arena closes; {@code path} is its name in error messages. */
  public static SourceFile map(String path, Path file, Arena arena) {
    long size = ImmutableFileOperations.size(file);
    var mapped = ImmutableFileOperations.map(file, size, arena);
    Content content =
        (from, into, at, length) ->
            MemorySegment.copy(mapped, ValueLayout.JAVA_BYTE, from, into, at, length);
    return new SourceFile(path, content, 0, size, size);
  }

  public static SourceFile of(String path, byte[] bytes) {
    Content content =
        (from, into, at, length) -> System.arraycopy(bytes, (int) from, into, at, length);
    return new SourceFile(path, content, 0, bytes.length, bytes.length);
  }

  /**
   * Returns a view of this file's data as a sparse file, in which the holes read as zeros.
   *
   * @param extents the slices of this file, keyed by their offsets in the sparse file
   */
  SourceFile withHoles(NavigableMap<Long, SourceFile> extents, long fullSize) {
    Content sparse =
        (from, into, at, length) -> {
          Arrays.fill(into, at, at + length, (byte) 0);
          long first = Objects.requireNonNullElse(extents.floorKey(from), from);
          for (var extent : extents.subMap(first, from + length).entrySet()) {
            long offset = extent.getKey();
            long begin = Math.max(from, offset);
            long end = Math.min(from + length, offset + extent.getValue().size);
            if (begin < end) {
              extent
                  .getValue()
                  .read(begin - offset, into, at + (int) (begin - from), (int) (end - begin));
            }
          }
        };
    return new SourceFile(path, sparse, 0, fullSize, storedBytes);
  }

  SourceFile named(String name) {
    return new SourceFile(name, content, start, size, storedBytes);
  }

  public String path() {
    return path;
  }

  public long size() {
    return size;
  }

  /**
   * Returns the size excluding sparse-file holes. An archive can declare holes of any length, so
   * the full size can be far larger.
   */
  public long storedBytes() {
    return storedBytes;
  }

  /** Returns true if the range is within the file. */
  public boolean has(long offset, long length) {
    return offset >= 0 && length >= 0 && offset <= size && length <= size - offset;
  }

  public SourceFile slice(long offset, long length) {
    require(has(offset, length), "it is cut short");
    return new SourceFile(path, content, start + offset, length, storedBytes);
  }

  /** Returns the rest of the file from an offset on. */
  public SourceFile from(long offset) {
    return slice(offset, size - offset);
  }

  public void read(long offset, byte[] into, int at, int length) {
    require(has(offset, length), "it is cut short");
    content.copy(start + offset, into, at, length);
  }

  /**
   * Copies a byte range to the heap. The caller must have checked that the length is safe to
   * allocate.
   */
  public ByteBuffer read(long offset, int length) {
    require(has(offset, length), "it is cut short");
    var bytes = new byte[length];
    read(offset, bytes, 0, length);
    return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  public int u8(long offset) {
    return Byte.toUnsignedInt(read(offset, 1).get());
  }

  public long u32(long offset) {
    return Integer.toUnsignedLong(read(offset, Integer.BYTES).getInt());
  }

  public long i64(long offset) {
    return read(offset, Long.BYTES).getLong();
  }

  /**
   * Reads a 64-bit count of rows or values. Reports the file as damaged if the count does not fit
   * in 32 bits, because no segment is that large.
   */
  public long count(long offset) {
    long count = i64(offset);
    require(count >>> Integer.SIZE == 0, "a count is out of range");
    return count;
  }

  /** Reads a bit field of at most 64 bits; the lowest bit of each byte comes first. */
  public long bits(long offsetBits, int count) {
    long value = 0;
    for (int done = 0; done < count; ) {
      int skipped = (int) ((offsetBits + done) % Byte.SIZE);
      int taken = Math.min(Byte.SIZE - skipped, count - done);
      long part = (u8((offsetBits + done) / Byte.SIZE) >> skipped) & ((1 << taken) - 1);
      value |= part << done;
      done += taken;
    }
    return value;
  }

  /** Requires the file to start with these ASCII characters. */
  public void requireMagic(String magic) {
    var expected = ByteBuffer.wrap(magic.getBytes(StandardCharsets.US_ASCII));
    require(read(0, magic.length()).equals(expected), "its header is invalid");
  }

  public void require(boolean valid, String otherwise) {
    if (!valid) {
      throw damaged(otherwise);
    }
  }

  public UnreadableQdrantDataException damaged(String detail) {
    return UnreadableQdrantDataException.damaged(path, detail);
  }

  /** Adds the whole content to a checksum. */
  public void addTo(Checksum checksum) {
    int chunkBytes = 1 << 16;
    for (long at = 0; at < size; at += chunkBytes) {
      checksum.update(read(at, (int) Math.min(chunkBytes, size - at)));
    }
  }

  public InputStream stream() {
    return new BulkInputStream() {
      private long position;

      @Override
      public int read(byte[] into, int at, int length) {
        int count = (int) Math.min(length, size - position);
        SourceFile.this.read(position, into, at, count);
        position += count;
        return count == 0 && length > 0 ? -1 : count;
      }
    };
  }
}
