package io.sampo.cluster.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.UUID;

/**
 * What one end of a connection says about itself. Later releases may append fields.
 *
 * @param member the sender's Raft member id, or {@link #NOBODY} for a stranger
 * @param run the random id of the sender's process
 * @param address the sender's advertised address
 */
record Hello(UUID cluster, long member, UUID run, PeerAddress address) {
  /** Stands for a stranger where a member id is expected. No member has this id. */
  static final long NOBODY = 0;

  private static final UUID NO_CLUSTER = new UUID(0, 0);
  private static final int FIXED_BYTES = 5 * Long.BYTES + Short.BYTES;

  /** A member id has the peer id, which operators know, in its low 53 bits. */
  private static final long PEER_MASK = (1L << 53) - 1;

  static Hello stranger(UUID run, PeerAddress address) {
    return new Hello(NO_CLUSTER, NOBODY, run, address);
  }

  boolean isStranger() {
    return member == NOBODY;
  }

  /** Names a member in logs and errors. */
  static String name(long member) {
    return "peer " + (member & PEER_MASK);
  }

  byte[] toBytes() {
    var text = address.toString().getBytes(UTF_8);
    return ByteBuffer.allocate(FIXED_BYTES + text.length)
        .putLong(cluster.getMostSignificantBits())
        .putLong(cluster.getLeastSignificantBits())
        .putLong(member)
        .putLong(run.getMostSignificantBits())
        .putLong(run.getLeastSignificantBits())
        .putShort((short) text.length)
        .put(text)
        .array();
  }

  /**
   * Decodes the output of {@link #toBytes}.
   *
   * @throws IllegalArgumentException if it is malformed
   */
  static Hello read(byte[] bytes) {
    try {
      var in = ByteBuffer.wrap(bytes);
      var cluster = new UUID(in.getLong(), in.getLong());
      long member = in.getLong();
      var run = new UUID(in.getLong(), in.getLong());
      var text = new byte[Short.toUnsignedInt(in.getShort())];
      in.get(text);
      return new Hello(cluster, member, run, PeerAddress.of("http://" + new String(text, UTF_8)));
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException("a Hello of " + bytes.length + " bytes", e);
    }
  }
}
