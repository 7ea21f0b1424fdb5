package io.sampo.cluster.data.resharding;

import io.sampo.storage.model.PointWriteTimestamps;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.Stamp;
import java.util.HashMap;
import java.util.Map;

/**
 * Adjusts the version stamps of points that resharding moves. Shards merge points by
 * last-write-wins, and a point may later return to its old shard. The source shard deletes the
 * point with a tombstone that is only slightly newer than the point. The target shard receives the
 * stamps plus an offset, which grows with each resharding. Migrated writes are therefore newer than
 * all such tombstones, and keep their relative order.
 */
public final class MigratedPointVersionAdjuster {

  private MigratedPointVersionAdjuster() {}

  /**
   * Returns the copy of a point to send to its new shard, with its version stamps increased. A
   * tombstone that only marks an earlier migration is not passed on, because it would delete the
   * live point in the owning shard.
   *
   * @param resharding the resharding's number, which increases with each one
   */
  public static ReplicatedPoint given(ReplicatedPoint state, long resharding) {
    long by = 2 * resharding;
    var stamps = state.stamps();
    var payload = stamps.payload();
    return new ReplicatedPoint(
        state.id(),
        new PointWriteTimestamps(
            stamps.existence().marksMove() ? Stamp.BEGINNING : later(stamps.existence(), by),
            stamps.alive(),
            payload == null ? null : later(payload, by),
            later(stamps.keys(), by),
            later(stamps.vectors(), by)),
        state.payload(),
        state.vectors());
  }

  /** Returns true if migrating the source's state to a target with these stamps changes nothing. */
  public static boolean isMigrated(
      ReplicatedPoint source, PointWriteTimestamps target, long resharding) {
    var sent = given(source, resharding).stamps();
    return (!sent.alive() && !target.alive()) || target.joined(sent).equals(target.joined(target));
  }

  /** Returns the tombstone that deletes a migrated point from its old shard only. */
  public static ReplicatedPoint forgotten(ReplicatedPoint state) {
    return ReplicatedPoint.of(
        state.id(), PointWriteTimestamps.deleted(state.stamps().existence().mark()));
  }

  private static Map<String, Stamp> later(Map<String, Stamp> stamps, long by) {
    if (stamps.isEmpty()) {
      return stamps;
    }
    var later = new HashMap<>(stamps);
    later.replaceAll((_, stamp) -> later(stamp, by));
    return later;
  }

  private static Stamp later(Stamp stamp, long by) {
    return stamp.hlt() == Stamp.BEGINNING.hlt()
        ? stamp
        : new Stamp(stamp.peer(), stamp.clock(), stamp.tick(), stamp.hlt() + by);
  }
}
