package io.sampo.shard.model;

import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Stamp;
import java.util.HashMap;
import java.util.Map;

/**
 * The set of stamped operations that a replica has, as a version vector with exceptions (Malkhi and
 * Terry 2005). Operations may arrive in any order, and gaps are tracked until they are filled.
 * Immutable.
 *
 * @param clocks the sequence numbers received from each writer
 */
public record VersionVector(Map<Clock, SequenceNumberSet> clocks) {
  public static final VersionVector NONE = new VersionVector(Map.of());

  /**
   * A writer id, which a replica changes at each start, like a Kafka producer epoch. A new id
   * prevents the reuse of sequence numbers after a crash: the last writes may have reached other
   * replicas but not the writer's own WAL.
   */
  public record Clock(PeerId peer, int number) {
    static Clock of(Stamp stamp) {
      return new Clock(stamp.peer(), stamp.clock());
    }
  }

  public VersionVector {
    clocks = Map.copyOf(clocks);
  }

  /**
   * Returns true if this vector includes the stamped operation; false for local-only operations.
   */
  public boolean has(Stamp stamp) {
    return !stamp.isLocal() && of(Clock.of(stamp)).has(stamp.tick());
  }

  /** Returns true if this vector includes the operation that the writer stamped just before. */
  public boolean hasPredecessor(Stamp stamp) {
    return of(Clock.of(stamp)).has(stamp.tick() - 1);
  }

  /** Returns the sequence numbers of the operations received from the given writer. */
  public SequenceNumberSet of(Clock clock) {
    return clocks.getOrDefault(clock, SequenceNumberSet.NONE);
  }

  public VersionVector with(Stamp stamp) {
    if (stamp.isLocal()) {
      return this;
    }
    var clock = Clock.of(stamp);
    var ticks = of(clock).with(stamp.tick());
    if (clocks.size() == 1 && clocks.containsKey(clock)) {
      return new VersionVector(Map.of(clock, ticks));
    }
    var changed = new HashMap<>(clocks);
    changed.put(clock, ticks);
    return new VersionVector(changed);
  }

  public VersionVector with(VersionVector other) {
    if (covers(other)) {
      return this;
    }
    var changed = new HashMap<>(clocks);
    other.clocks.forEach((clock, ticks) -> changed.merge(clock, ticks, SequenceNumberSet::with));
    return new VersionVector(changed);
  }

  /** Returns true if this vector includes every operation of the other. */
  public boolean covers(VersionVector other) {
    return other.clocks.entrySet().stream()
        .allMatch(entry -> of(entry.getKey()).covers(entry.getValue()));
  }

  /**
   * Returns the peer's highest writer id (clock id) in this vector, or 0 if there is none. A peer's
   * replica takes a new id at each restart.
   */
  public int lastClock(PeerId peer) {
    return clocks.keySet().stream()
        .filter(clock -> clock.peer().equals(peer))
        .mapToInt(Clock::number)
        .max()
        .orElse(0);
  }

  /** Returns the number of operations. */
  public long size() {
    return clocks.values().stream().mapToLong(SequenceNumberSet::size).sum();
  }
}
