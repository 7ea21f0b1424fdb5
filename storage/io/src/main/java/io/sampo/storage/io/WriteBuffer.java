package io.sampo.storage.io;

import static io.sampo.storage.io.LittleEndian.FLOAT;
import static io.sampo.storage.io.LittleEndian.INT;
import static io.sampo.storage.io.LittleEndian.LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;

/**
 * A growable, reusable off-heap buffer that collects a batch for a single file write.
 * Little-endian; not thread-safe.
 */
public final class WriteBuffer {

  private MemorySegment memory;
  private long position;

  public WriteBuffer(long initialBytes) {
    memory = Arena.ofAuto().allocate(initialBytes, Long.BYTES);
  }

  public long position() {
    return position;
  }

  public boolean isEmpty() {
    return position == 0;
  }

  public void clear() {
    position = 0;
  }

  /** Appends the content to a file, and empties the buffer. */
  public void drainTo(AppendFile file) {
    file.append(content());
    clear();
  }

  private void ensure(long moreBytes) {
    var needed = position + moreBytes;
    if (needed > memory.byteSize()) {
      var larger = Arena.ofAuto().allocate(Math.max(needed, memory.byteSize() * 2), Long.BYTES);
      MemorySegment.copy(memory, 0, larger, 0, position);
      memory = larger;
    }
  }

  public void putLong(long value) {
    ensure(Long.BYTES);
    memory.set(LONG, position, value);
    position += Long.BYTES;
  }

  public void putInt(int value) {
    ensure(Integer.BYTES);
    memory.set(INT, position, value);
    position += Integer.BYTES;
  }

  public void putFloats(float[] values) {
    ensure((long) values.length * Float.BYTES);
    MemorySegment.copy(values, 0, memory, FLOAT, position, values.length);
    position += (long) values.length * Float.BYTES;
  }

  public void putInts(int[] values) {
    ensure((long) values.length * Integer.BYTES);
    MemorySegment.copy(values, 0, memory, INT, position, values.length);
    position += (long) values.length * Integer.BYTES;
  }

  public void putBytes(byte[] values) {
    ensure(values.length);
    MemorySegment.copy(values, 0, memory, ValueLayout.JAVA_BYTE, position, values.length);
    position += values.length;
  }

  public void putBytes(MemorySegment from, long offsetBytes, long lengthBytes) {
    ensure(lengthBytes);
    MemorySegment.copy(from, offsetBytes, memory, position, lengthBytes);
    position += lengthBytes;
  }

  /** Appends uninitialized bytes and returns them, for the caller to fill before the next put. */
  public MemorySegment reserve(long bytes) {
    ensure(bytes);
    position += bytes;
    return memory.asSlice(position - bytes, bytes);
  }

  public void putZeros(long count) {
    ensure(count);
    memory.asSlice(position, count).fill((byte) 0);
    position += count;
  }

  /** Returns the bytes written since the last {@link #clear}, valid until the next put. */
  public ByteBuffer content() {
    return memory.asSlice(0, position).asByteBuffer();
  }
}
