package io.sampo.cluster.control.formation;

import io.sampo.cluster.raft.MemberId;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * A peer's heartbeat together with those that it relays.
 *
 * @param subscribes true if the receiver should relay heartbeats from and to the sender
 * @param coordinator the host of the coordinator, if the sender is in the control cluster
 * @param knownTable the id of a table that the sender has, from which it can be sent changes
 * @param changes the relayed heartbeats as changes of a {@link HeartbeatTable}, or no bytes
 */
record HeartbeatBundle(
    Heartbeat own,
    boolean subscribes,
    Optional<MemberId> coordinator,
    long knownTable,
    ByteBuffer changes) {
  /** The first byte, which tells a bundle from a single {@link Heartbeat}. */
  private static final byte FORMAT = 'B';

  /** Another peer's heartbeat, and how long relays have held it. */
  record Relayed(Heartbeat heartbeat, int ageMillis) {}

  static boolean isBundle(byte[] bytes) {
    return bytes.length > 0 && bytes[0] == FORMAT;
  }

  /** Encodes the bundle. Newer formats may only append fields. */
  byte[] toBytes() {
    var bytes = new ByteArrayOutputStream();
    try (var out = new DataOutputStream(bytes)) {
      out.writeByte(FORMAT);
      var heartbeat = own.toBytes();
      out.writeShort(heartbeat.length);
      out.write(heartbeat);
      out.writeBoolean(subscribes);
      out.writeLong(coordinator.map(MemberId::value).orElse(0L));
      out.writeInt(0); // the length of a list that the table has replaced
      out.writeLong(knownTable);
      out.write(changes.array(), changes.arrayOffset() + changes.position(), changes.remaining());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  /** Decodes the output of {@link #toBytes}, or returns empty if it is malformed. */
  static Optional<HeartbeatBundle> read(byte[] bytes) {
    var in = ByteBuffer.wrap(bytes);
    try {
      in.get();
      var own = heartbeat(in);
      boolean subscribes = in.get() != 0;
      var coordinator = Optional.of(in.getLong()).filter(id -> id != 0).map(MemberId::new);
      in.getInt(); // always 0
      return Optional.of(new HeartbeatBundle(own, subscribes, coordinator, in.getLong(), in));
    } catch (BufferUnderflowException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  private static Heartbeat heartbeat(ByteBuffer in) {
    var bytes = new byte[Short.toUnsignedInt(in.getShort())];
    in.get(bytes);
    return Heartbeat.read(bytes).orElseThrow(IllegalArgumentException::new);
  }
}
