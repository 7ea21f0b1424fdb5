package io.sampo.shard.model;

/// Whether a local replica's files are open, and how many leases need them. It is independent of
/// the {@link ReplicaState}: a closed replica stays Active, and no other peer knows that it is
/// closed.
///
/// | phase | event | next phase |
/// |---|---|---|
/// | `OPEN` | {@link #close}, which requires that no lease is held | `CLOSED` |
/// | `CLOSED` | {@link #acquire} | `OPENING` |
/// | `OPENING` | {@link #close}, after all leases have given up | `CLOSED` |
/// | `CLOSED`, `OPENING` | {@link #open} | `OPEN` |
///
/// A lease may be taken in any phase, and its holder may use the files once they are open.
public record Residency(Phase phase, int leases) {
  public static final Residency OPEN = new Residency(Phase.OPEN, 0);
  public static final Residency CLOSED = new Residency(Phase.CLOSED, 0);

  public enum Phase {
    OPEN,
    CLOSED,
    /** A lease has asked for the files, which are not open yet. */
    OPENING
  }

  public Residency {
    if (leases < 0 || (phase == Phase.CLOSED && leases > 0)) {
      throw new IllegalStateException(leases + " leases in phase " + phase);
    }
  }

  public boolean isOpen() {
    return phase == Phase.OPEN;
  }

  public boolean mayClose() {
    return equals(OPEN);
  }

  public boolean isAbandoned() {
    return phase == Phase.OPENING && leases == 0;
  }

  public Residency acquire() {
    return new Residency(phase == Phase.CLOSED ? Phase.OPENING : phase, leases + 1);
  }

  public Residency release() {
    return new Residency(phase, leases - 1);
  }

  public Residency open() {
    return new Residency(Phase.OPEN, leases);
  }

  public Residency close() {
    if (!mayClose() && !isAbandoned()) {
      throw new IllegalStateException("cannot close " + this);
    }
    return CLOSED;
  }
}
