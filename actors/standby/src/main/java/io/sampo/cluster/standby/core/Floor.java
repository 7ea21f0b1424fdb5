package io.sampo.cluster.standby.core;

import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.PointWriteTimestamps;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.Stamp;
import java.util.ArrayList;

/**
 * The rule that lets a standby merge both operations and copies of points.
 *
 * <p>Neither site keeps old tombstones and field stamps, and the standby may have writes that the
 * source has never had. Stamps up to a <em>floor</em> are therefore not compared. A copy gets the
 * floor as its stamp, and so replaces all that is not later. An operation that is not later is
 * resolved by a copy at a higher floor.
 */
public final class Floor {
  /** Wins every tie, except with the mark of a point that has moved. */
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

  /** Returns states that make the local points equal to the source's, but keep later writes. */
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
