package io.sampo.cluster.standby.core;

import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.PointWriteTimestamps;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.Stamp;
import java.util.ArrayList;

/**
 * The rule that lets a standby merge both the source's operations and copies of its points.
 *
 * <p>Stamps order two writes only while their tombstones and field stamps are kept, but both sites
 * purge old ones. The standby may also have writes that the source has never had. A follower
 * therefore has a <em>floor</em>, a time up to which it does not compare stamps. A copy gets the
 * floor as its stamp, so merging it replaces everything that is not later. An operation that is not
 * after the floor is <em>late</em>: the follower raises the floor, and copies its points instead.
 */
public final class Floor {
  /**
   * The peer id in the stamp of a copy. It is the second largest, so a copy wins against any write
   * of the same time. Only the mark of a point that has moved to another shard has a larger one.
   */
  private static final PeerId COPY_PEER = new PeerId(Long.MAX_VALUE - 1);

  private Floor() {}

  /** Returns true if any of the state's writes is not after the floor. */
  static boolean isLate(ReplicatedPoint state, long floor) {
    var stamps = state.stamps();
    var payload = stamps.payload();
    return (stamps.existence().hlt() != Stamp.BEGINNING.hlt() && stamps.existence().hlt() <= floor)
        || (payload != null && payload.hlt() <= floor)
        || stamps.keys().values().stream().anyMatch(stamp -> stamp.hlt() <= floor)
        || stamps.vectors().values().stream().anyMatch(stamp -> stamp.hlt() <= floor);
  }

  /**
   * Returns the source's points as copies, with tombstones for the absent ones. Merging them makes
   * the local points equal to the source's, except for writes after the floor.
   */
  static KeyedPoints copies(FollowerEvent.States source, long floor) {
    var stamp = new Stamp(COPY_PEER, 0, 0, floor);
    var copies = new ArrayList<ReplicatedPoint>();
    for (var point : source.alive().points()) {
      copies.add(
          new ReplicatedPoint(
              point.id(),
              point.stamps().joined(PointWriteTimestamps.put(stamp)),
              point.payload(),
              point.vectors()));
    }
    source
        .absent()
        .forEach(id -> copies.add(ReplicatedPoint.of(id, PointWriteTimestamps.deleted(stamp))));
    return new KeyedPoints(source.alive().key(), copies);
  }

  /** Returns the earliest hybrid logical time of a millisecond. */
  public static long hlt(long millis) {
    return millis << Short.SIZE;
  }
}
