package io.sampo.cluster.control.formation;

import io.sampo.cluster.raft.MemberId;
import io.sampo.shard.model.PeerHealth;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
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
 * @param report its disk, metadata and mode
 */
public record Heartbeat(
    MemberId from,
    long clockMillis,
    long logAgeMillis,
    boolean led,
    long catalogIndex,
    Optional<Control> control,
    PeerHealth.Report report) {

  /**
   * A peer's actor system in the Pekko cluster that hosts the coordinator.
   *
   * @param uid distinguishes actor systems at the same address
   * @param formation the generation of the cluster that it has joined; 0 if none
   * @param up true if its member status is Up
   */
  public record Control(String address, long uid, long formation, boolean up) {}

  private static final int FORMAT = 1;

  /**
   * Returns true if the sender shows that a majority commits metadata. A Raft thread that waits for
   * its disk cannot notice the loss of its leader, so it must have run within the timeout.
   */
  public boolean isWitness(Duration failureTimeout) {
    return led
        && logAgeMillis < failureTimeout.toMillis()
        && report.disk().works()
        && report.metadata() == PeerHealth.Metadata.CURRENT;
  }

  /** Returns this heartbeat without the address at which its control cluster can be joined. */
  Heartbeat withoutAddress() {
    var shorter = control.map(now -> new Control("", now.uid(), now.formation(), now.up()));
    return new Heartbeat(from, clockMillis, logAgeMillis, led, catalogIndex, shorter, report);
  }

  /** Returns this heartbeat with another clock and index, and without what only voters act on. */
  Heartbeat forLearners(long millis, long index) {
    return new Heartbeat(from, millis, 0, true, index, control.filter(Control::up), report);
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
      // Trailing zeros are omitted, so that a normal heartbeat has the original format.
      byte[] tail = {
        (byte) (report.mode() == PeerHealth.Mode.RECOVERY ? 1 : 0),
        (byte) (report.mode() == PeerHealth.Mode.COLD ? 1 : 0),
        (byte) faults(report)
      };
      int length = tail.length;
      while (length > 0 && tail[length - 1] == 0) {
        length--;
      }
      out.write(tail, 0, length);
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
              report(
                  in.available() > 0 && in.readBoolean(),
                  in.available() > 0 && in.readBoolean(),
                  in.available() > 0 ? in.readUnsignedByte() : 0)));
    } catch (IOException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /** Packs the disk and the metadata of a report into a byte, which is 0 if both are normal. */
  @SuppressWarnings("EnumOrdinal") // both enums declare their order to be part of the wire format
  static int faults(PeerHealth.Report report) {
    return report.disk().ordinal() | (report.metadata().ordinal() << 4);
  }

  /** Unpacks {@link #faults}. A state of a later release counts as the last one of this release. */
  static PeerHealth.Report report(boolean isInRecovery, boolean isCold, int faults) {
    var disks = PeerHealth.Disk.values();
    var metadata = PeerHealth.Metadata.values();
    var mode = isCold ? PeerHealth.Mode.COLD : PeerHealth.Mode.NORMAL;
    return new PeerHealth.Report(
        disks[Math.min(faults & 15, disks.length - 1)],
        metadata[Math.min((faults >> 4) & 15, metadata.length - 1)],
        isInRecovery ? PeerHealth.Mode.RECOVERY : mode);
  }
}
