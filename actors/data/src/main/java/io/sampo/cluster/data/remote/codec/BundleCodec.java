package io.sampo.cluster.data.remote.codec;

import io.sampo.cluster.wire.PeerNetwork;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The wire format of a bundle: several encoded shard requests, or their responses in the same
 * order. Its first byte differs from those of all other shard messages, and its second is the
 * number of parts.
 *
 * <p>A part is its length and its blocks of 64 bytes. A block that equals the one at the same
 * offset of the previous part takes one byte. The searches of one query differ only in a few fields
 * of fixed size, so its vector and filter travel once.
 */
public final class BundleCodec {
  /** Bounds the work that one message causes on a network thread. */
  public static final int MAX_PARTS = 64;

  private static final byte BUNDLE = 12;
  private static final int BLOCK_BYTES = 64;
  private static final byte REPEATED = 0;
  private static final byte LITERAL = 1;

  private BundleCodec() {}

  public static boolean matches(byte[] message) {
    return message.length > 0 && message[0] == BUNDLE;
  }

  /** Encodes at most {@link #MAX_PARTS} messages. */
  public static byte[] write(List<byte[]> parts) {
    assert parts.size() <= MAX_PARTS;
    int maxBytes = 2;
    for (var part : parts) {
      maxBytes += Integer.BYTES + part.length + Math.ceilDiv(part.length, BLOCK_BYTES);
    }
    var out = ByteBuffer.allocate(maxBytes).put(BUNDLE).put((byte) parts.size());
    var previous = new byte[0];
    for (var part : parts) {
      out.putInt(part.length);
      for (int from = 0; from < part.length; from += BLOCK_BYTES) {
        int to = Math.min(part.length, from + BLOCK_BYTES);
        if (to <= previous.length && Arrays.equals(part, from, to, previous, from, to)) {
          out.put(REPEATED);
        } else {
          out.put(LITERAL).put(part, from, to - from);
        }
      }
      previous = part;
    }
    return Arrays.copyOf(out.array(), out.position());
  }

  /**
   * Decodes the messages of a bundle.
   *
   * @throws IllegalArgumentException if the bundle is malformed
   */
  public static List<byte[]> read(byte[] message) {
    try {
      var in = ByteBuffer.wrap(message);
      require(in.get() == BUNDLE);
      int count = in.get();
      require(count >= 0 && count <= MAX_PARTS);
      var parts = new ArrayList<byte[]>(count);
      var previous = new byte[0];
      int bytesLeft = PeerNetwork.MAX_MESSAGE_BYTES;
      while (parts.size() < count) {
        int length = in.getInt();
        require(length >= 0 && length <= Math.min(bytesLeft, previous.length + in.remaining()));
        bytesLeft -= length;
        previous = readPart(in, length, previous);
        parts.add(previous);
      }
      return parts;
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException("truncated bundle", e);
    }
  }

  private static byte[] readPart(ByteBuffer in, int length, byte[] previous) {
    var part = Arrays.copyOf(previous, length);
    for (int from = 0; from < length; from += BLOCK_BYTES) {
      int to = Math.min(length, from + BLOCK_BYTES);
      if (in.get() == REPEATED) {
        require(to <= previous.length);
      } else {
        in.get(part, from, to - from);
      }
    }
    return part;
  }

  private static void require(boolean isWellFormed) {
    if (!isWellFormed) {
      throw new IllegalArgumentException("malformed bundle");
    }
  }
}
