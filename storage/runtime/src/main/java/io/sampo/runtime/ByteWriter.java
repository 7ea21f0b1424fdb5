package io.sampo.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Collection;
import java.util.UUID;
import java.util.function.Consumer;

/** A growable byte buffer, whose output a {@link ByteReader} decodes. Not thread-safe. */
public final class ByteWriter {
  private static final int FIRST_BYTES = 128;

  private ByteBuffer bytes;

  /** Creates a big-endian writer. */
  public ByteWriter() {
    this(FIRST_BYTES);
  }

  /** Creates a big-endian writer that need not grow for {@code firstBytes}. */
  public ByteWriter(int firstBytes) {
    bytes = ByteBuffer.allocate(firstBytes);
  }

  public static ByteWriter littleEndian() {
    var out = new ByteWriter();
    out.bytes.order(ByteOrder.LITTLE_ENDIAN);
    return out;
  }

  private ByteBuffer room(int more) {
    if (bytes.remaining() < more) {
      int wanted = Math.max(bytes.capacity() * 2, Math.addExact(bytes.position(), more));
      bytes = ByteBuffer.allocate(wanted).order(bytes.order()).put(bytes.flip());
    }
    return bytes;
  }

  public ByteWriter int8(int value) {
    room(1).put((byte) value);
    return this;
  }

  public ByteWriter flag(boolean value) {
    return int8(value ? 1 : 0);
  }

  public ByteWriter int32(int value) {
    room(Integer.BYTES).putInt(value);
    return this;
  }

  public ByteWriter int64(long value) {
    room(Long.BYTES).putLong(value);
    return this;
  }

  public ByteWriter uuid(UUID value) {
    return int64(value.getMostSignificantBits()).int64(value.getLeastSignificantBits());
  }

  /** Writes a non-negative number with seven bits per byte, the lowest first. */
  public ByteWriter varint(long value) {
    assert value >= 0 : "negative: " + value;
    for (; value > 0x7F; value >>>= 7) {
      int8((int) value | 0x80);
    }
    return int8((int) value);
  }

  /** Writes bytes without their length. */
  public ByteWriter raw(byte[] value) {
    room(value.length).put(value);
    return this;
  }

  /** Writes a length-prefixed byte array. */
  public ByteWriter block(byte[] value) {
    return int32(value.length).raw(value);
  }

  /** Writes a block of UTF-8. */
  public ByteWriter text(String value) {
    return block(value.getBytes(UTF_8));
  }

  /** Writes a block of floats. Its length counts bytes. */
  public ByteWriter floats(float[] values) {
    int length = values.length * Float.BYTES;
    int32(length).room(length).asFloatBuffer().put(values);
    bytes.position(bytes.position() + length);
    return this;
  }

  /** Writes the number of elements, and then has {@code write} append each to this writer. */
  public <T> ByteWriter list(Collection<T> elements, Consumer<T> write) {
    int32(elements.size());
    elements.forEach(write);
    return this;
  }

  public byte[] toBytes() {
    return Arrays.copyOf(bytes.array(), bytes.position());
  }
}
