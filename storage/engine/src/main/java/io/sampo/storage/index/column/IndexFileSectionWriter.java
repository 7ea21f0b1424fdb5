package io.sampo.storage.index.column;

import io.sampo.storage.hash.Crc32c;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/// Writes a file as a sequence of sections, front to back. Not thread-safe.
///
/// | part | content, little-endian |
/// |---|---|
/// | sections | any bytes; each section starts at a multiple of 8 |
/// | directory | the end offset of each section, 8 bytes each |
/// | footer | the number of sections, the directory's CRC32C and the format, 4 bytes each |
public final class IndexFileSectionWriter {
  static final int FOOTER_BYTES = 3 * Integer.BYTES;

  private static final int BUFFER_BYTES = 64 << 10;

  private final Consumer<ByteBuffer> sink;
  private final LongFunction<MemorySegment> scratch;
  private final ByteBuffer buffer =
      ByteBuffer.allocate(BUFFER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
  private final List<Long> ends = new ArrayList<>();
  private long flushedBytes;
  private long sectionStart;

  /**
   * Creates a writer.
   *
   * @param sink appends a buffer's remaining bytes to the file
   * @param scratch allocates zeroed, 8-byte aligned memory that is valid until the file is finished
   */
  public IndexFileSectionWriter(Consumer<ByteBuffer> sink, LongFunction<MemorySegment> scratch) {
    this.sink = sink;
    this.scratch = scratch;
  }

  /**
   * Allocates zeroed off-heap memory for building a section that cannot be written sequentially.
   */
  public MemorySegment scratch(long bytes) {
    return scratch.apply(bytes);
  }

  /** Returns the number of bytes in the current section. */
  public long position() {
    return flushedBytes + buffer.position() - sectionStart;
  }

  public void putInt(int value) {
    ensureRoom(Integer.BYTES);
    buffer.putInt(value);
  }

  /** Writes each of the values plus {@code offset}. */
  public void putInts(Ints values, int offset) {
    for (int at = 0; at < values.size(); at++) {
      putInt(offset + values.get(at));
    }
  }

  public void putLong(long value) {
    ensureRoom(Long.BYTES);
    buffer.putLong(value);
  }

  public void putBytes(byte[] bytes) {
    int done = 0;
    while (done < bytes.length) {
      ensureRoom(1);
      int length = Math.min(buffer.remaining(), bytes.length - done);
      buffer.put(bytes, done, length);
      done += length;
    }
  }

  public void putBytes(MemorySegment content) {
    for (long at = 0; at < content.byteSize(); at += BUFFER_BYTES) {
      long length = Math.min(BUFFER_BYTES, content.byteSize() - at);
      putBytes(content.asSlice(at, length).toArray(ValueLayout.JAVA_BYTE));
    }
  }

  /** Writes a whole section. */
  public void putSection(MemorySegment content) {
    putBytes(content);
    endSection();
  }

  /** Ends the current section, which may be empty, and starts the next. */
  public void endSection() {
    long end = sectionStart + position();
    ends.add(end);
    sectionStart = align(end);
    putBytes(new byte[(int) (sectionStart - end)]);
  }

  static long align(long offset) {
    return (offset + Long.BYTES - 1) & -Long.BYTES;
  }

  /**
   * Writes the table of section offsets and the footer. {@code format} is the file's magic number.
   */
  public void finish(int format) {
    var directory = ByteBuffer.allocate(ends.size() * Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    ends.forEach(directory::putLong);
    putBytes(directory.array());
    putInt(ends.size());
    putInt(Crc32c.of(directory.array()));
    putInt(format);
    flush();
  }

  private void ensureRoom(int bytes) {
    if (buffer.remaining() < bytes) {
      flush();
    }
  }

  private void flush() {
    flushedBytes += buffer.position();
    sink.accept(buffer.flip());
    buffer.clear();
  }
}
