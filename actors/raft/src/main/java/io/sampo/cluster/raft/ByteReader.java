package io.sampo.cluster.raft;

import io.microraft.RaftEndpoint;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the output of a {@link ByteWriter}. Malformed input throws {@link
 * IllegalArgumentException} or {@link java.nio.BufferUnderflowException}, and allocations are
 * bounded by the input size.
 */
final class ByteReader {
  private final ByteBuffer bytes;

  ByteReader(byte[] bytes) {
    this.bytes = ByteBuffer.wrap(bytes);
  }

  int int8() {
    return bytes.get();
  }

  boolean flag() {
    return switch (bytes.get()) {
      case 0 -> false;
      case 1 -> true;
      default -> throw new IllegalArgumentException("no flag");
    };
  }

  int int32() {
    return bytes.getInt();
  }

  /** Reads a Raft term and rejects negative values. */
  int term() {
    return (int) checked(bytes.getInt());
  }

  /** Reads a non-negative long. */
  long count() {
    return checked(bytes.getLong());
  }

  long int64() {
    return bytes.getLong();
  }

  /** Reads the output of {@link ByteWriter#varint}, and rejects a number above {@code max}. */
  long varint(long max) {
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
  int size(int minBytesPerElement) {
    var size = bytes.getInt();
    if (size < 0 || (long) size * minBytesPerElement > bytes.remaining()) {
      throw new IllegalArgumentException(size + " do not fit in " + bytes.remaining() + " bytes");
    }
    return size;
  }

  byte[] block() {
    var block = new byte[size(1)];
    bytes.get(block);
    return block;
  }

  RaftEndpoint member() {
    return new MicroRaftMemberId(new MemberId(bytes.getLong()));
  }

  @Nullable RaftEndpoint memberOrNull() {
    var value = bytes.getLong();
    return value == 0 ? null : new MicroRaftMemberId(new MemberId(value));
  }

  List<RaftEndpoint> members() {
    var size = size(Long.BYTES);
    var members = new ArrayList<RaftEndpoint>(size);
    for (var i = 0; i < size; i++) {
      members.add(member());
    }
    return members;
  }

  boolean hasRemaining() {
    return bytes.hasRemaining();
  }

  void end() {
    if (bytes.hasRemaining()) {
      throw new IllegalArgumentException(bytes.remaining() + " bytes too many");
    }
  }
}
