package io.sampo.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * Decodes the output of a {@link ByteWriter}. Malformed input throws {@link
 * IllegalArgumentException} or {@link java.nio.BufferUnderflowException}, and allocations are
 * bounded by the input size.
 */
public final class ByteReader {
  private final ByteBuffer bytes;

  /** Creates a big-endian reader. */
  public ByteReader(byte[] bytes) {
    this(ByteBuffer.wrap(bytes));
  }

  /** Creates a reader that advances the buffer, and has its byte order. */
  public ByteReader(ByteBuffer bytes) {
    this.bytes = bytes;
  }

  public static ByteReader littleEndian(byte[] bytes) {
    return new ByteReader(ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN));
  }

  public byte int8() {
    return bytes.get();
  }

  public boolean flag() {
    return switch (bytes.get()) {
      case 0 -> false;
      case 1 -> true;
      default -> throw new IllegalArgumentException("no flag");
    };
  }

  public int int32() {
    return bytes.getInt();
  }

  /** Reads a non-negative int. */
  public int count32() {
    return (int) checked(bytes.getInt());
  }

  /** Reads a non-negative long. */
  public long count() {
    return checked(bytes.getLong());
  }

  public long int64() {
    return bytes.getLong();
  }

  public UUID uuid() {
    return new UUID(bytes.getLong(), bytes.getLong());
  }

  /** Reads the output of {@link ByteWriter#varint}, and rejects a number above {@code max}. */
  public long varint(long max) {
    long value = 0;
    for (int shift = 0; shift < Long.SIZE - 1; shift += 7) {
      int next = bytes.get();
      value |= (next & 0x7FL) << shift;
      if (value > max) {
        break;
      }
      if (next >= 0) {
        return value;
      }
    }
    throw new IllegalArgumentException("no number up to " + max);
  }

  private static long checked(long value) {
    if (value < 0) {
      throw new IllegalArgumentException("negative: " + value);
    }
    return value;
  }

  /** Reads an element count and checks that the remaining bytes can hold that many elements. */
  private int size(int minBytesPerElement) {
    var size = bytes.getInt();
    if (size < 0 || (long) size * minBytesPerElement > bytes.remaining()) {
      throw new IllegalArgumentException(size + " do not fit in " + bytes.remaining() + " bytes");
    }
    return size;
  }

  /** Reads all remaining bytes. */
  public byte[] rest() {
    return raw(bytes.remaining());
  }

  public byte[] block() {
    return raw(size(1));
  }

  private byte[] raw(int length) {
    var raw = new byte[length];
    bytes.get(raw);
    return raw;
  }

  public String text() {
    return new String(block(), UTF_8);
  }

  public float[] floats() {
    int length = size(1);
    var values = new float[length / Float.BYTES];
    bytes.asFloatBuffer().get(values);
    bytes.position(bytes.position() + length);
    return values;
  }

  /** Reads the number of elements, and then has {@code read} take each from this reader. */
  public <T> List<T> list(int minBytesPerElement, Supplier<T> read) {
    int size = size(minBytesPerElement);
    var elements = new ArrayList<T>(size);
    for (int i = 0; i < size; i++) {
      elements.add(read.get());
    }
    return elements;
  }

  public boolean hasRemaining() {
    return bytes.hasRemaining();
  }

  public void end() {
    if (bytes.hasRemaining()) {
      throw new IllegalArgumentException(bytes.remaining() + " bytes too many");
    }
  }
}
