package io.sampo.shard.model;

import java.time.Duration;

/**
 * How well a peer works, as this peer sees it. The contact is observed, and the other parts are
 * what the peer last reported in a heartbeat. {@code HealthPolicy} says what follows from them.
 *
 * @param age for how long the peer has been in this state
 */
public record PeerHealth(Contact contact, Report report, Duration age) {
  /** A peer without any fault. */
  public static final PeerHealth HEALTHY =
      new PeerHealth(Contact.HEARD, Report.NORMAL, Duration.ZERO);

  /** A peer that has never been heard. */
  public static final PeerHealth UNKNOWN =
      new PeerHealth(Contact.SILENT, Report.NORMAL, Duration.ZERO);

  /** Whether messages pass between the two peers. */
  public enum Contact {
    /** Its heartbeats arrive. */
    HEARD,
    /** Its heartbeats arrive, but connections to it fail. */
    ONE_WAY,
    /** No heartbeat has arrived within the silence limit. */
    SILENT,
    /** Most voters reject its key or certificate. A peer can know this only of itself. */
    REJECTED,
    /** It has had no contact with half of the voters since its start, which only it can know. */
    EARLY,
    /** It has stopped reaching half of the voters some seconds ago, which only it can know. */
    CUT_OFF
  }

  /** The state of the peer's storage volume. The order is part of the wire format. */
  public enum Disk {
    OK,
    /** Everything works, but the volume is nearly full. */
    LOW,
    /** The peer rejects upserts. */
    FULL,
    /** Writes to the volume do not return. */
    STALLED,
    /** Writes to the volume fail, as on a read-only file system. */
    FAILED;

    /** Returns true if the volume can store small writes, such as those of Raft. */
    public boolean works() {
      return this != STALLED && this != FAILED;
    }
  }

  /** Whether the peer applies the Raft log. The order is part of the wire format. */
  public enum Metadata {
    CURRENT,
    /** It has had no leader for several elections, and knows of no peer that has one. */
    NO_LEADER,
    /** Its Raft member has failed or is stuck, but it knows of no change that it has missed. */
    FAILED,
    /** The other peers go on without it. It rejects requests for points until it has caught up. */
    BEHIND
  }

  /** What the peer does with its shards. */
  public enum Mode {
    NORMAL,
    /** It warms up after a restart, so its first searches are slow. */
    COLD,
    /** It was started in recovery mode, and leaves its shards closed. */
    RECOVERY
  }

  /** The parts of its health that a peer reports itself. */
  public record Report(Disk disk, Metadata metadata, Mode mode) {
    public static final Report NORMAL = new Report(Disk.OK, Metadata.CURRENT, Mode.NORMAL);

    public Report with(Disk other) {
      return new Report(other, metadata, mode);
    }

    public Report with(Metadata other) {
      return new Report(disk, other, mode);
    }

    public Report with(Mode other) {
      return new Report(disk, metadata, other);
    }
  }

  public Disk disk() {
    return report.disk();
  }

  public Metadata metadata() {
    return report.metadata();
  }

  public Mode mode() {
    return report.mode();
  }
}
