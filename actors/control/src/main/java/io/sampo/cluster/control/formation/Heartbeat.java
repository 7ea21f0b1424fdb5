package io.sampo.cluster.control.formation;

import io.sampo.cluster.raft.MemberId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;

/**
 * The status message that every peer sends several times per second. It reaches all others,
 * directly or through a {@link HeartbeatBundle}.
 *
 * @param from the sender's Raft member id
 * @param clockMillis the sender's wall clock
 * @param logAgeMillis the time since its Raft thread last ran
 * @param led true if its Raft member is healthy and knows a leader
 * @param catalogIndex the catalog index that it has applied
 * @param control its current control plane actor system, if any
 * @param opensNothing true if it leaves its shards closed, as in recovery mode
 * @param cold true while it warms up after a restart
 */
public record Heartbeat(
    MemberId from,
    long clockMillis,
    long logAgeMillis,
    boolean led,
    long catalogIndex,
    Optional<Control> control,
    boolean opensNothing,
    boolean cold) {

  /**
   * A peer's actor system in the Pekko cluster that hosts the coordinator.
   *
   * @param uid distinguishes incarnations at the same address
   * @param formation the generation of the cluster that it has joined; 0 if none
   * @param up true if its member status is Up
   */
  public record Control(String address, long uid, long formation, boolean up) {}

  private static final int FORMAT = 1;

  /** Returns this heartbeat without the address at which its control cluster can be joined. */
  Heartbeat withoutAddress() {
    var shorter = control.map(now -> new Control("", now.uid(), now.formation(), now.up()));
    return new Heartbeat(
        from, clockMillis, logAgeMillis, led, catalogIndex, shorter, opensNothing, cold);
  }

  /** Returns this heartbeat with another clock and index, and without what only voters act on. */
  Heartbeat forLearners(long millis, long index) {
    return new Heartbeat(
        from, millis, 0, true, index, control.filter(Control::up), opensNothing, cold);
  }

  /** Encodes the heartbeat. Newer formats may only append fields. */
  public byte[] toBytes() {
    var bytes = new ByteArrayOutputStream(96);
    try (var out = new DataOutputStream(bytes)) {
      out.writeByte(FORMAT);
      out.writeLong(from.value());
      out.writeLong(clockMillis);
      out.writeLong(logAgeMillis);
      out.writeBoolean(led);
      out.writeLong(catalogIndex);
      out.writeBoolean(control.isPresent());
      if (control.isPresent()) {
        var now = control.get();
        out.writeUTF(now.address());
        out.writeLong(now.uid());
        out.writeLong(now.formation());
        out.writeBoolean(now.up());
      }
      // The flags are omitted if none is set, so that a normal heartbeat has the original format.
      if (opensNothing || cold) {
        out.writeBoolean(opensNothing);
      }
      if (cold) {
        out.writeBoolean(true);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  /** Decodes the output of {@link #toBytes}, or returns empty if it is malformed. */
  public static Optional<Heartbeat> read(byte[] bytes) {
    try (var in = new DataInputStream(new ByteArrayInputStream(bytes))) {
      in.readByte();
      return Optional.of(
          new Heartbeat(
              new MemberId(in.readLong()),
              in.readLong(),
              in.readLong(),
              in.readBoolean(),
              in.readLong(),
              in.readBoolean()
                  ? Optional.of(
                      new Control(in.readUTF(), in.readLong(), in.readLong(), in.readBoolean()))
                  : Optional.empty(),
              in.available() > 0 && in.readBoolean(),
              in.available() > 0 && in.readBoolean()));
    } catch (IOException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }
}
