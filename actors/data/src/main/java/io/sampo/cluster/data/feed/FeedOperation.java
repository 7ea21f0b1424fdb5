package io.sampo.cluster.data.feed;

import io.sampo.shard.core.HlcPhysicalClock;
import io.sampo.shard.model.Origin;
import io.sampo.shard.model.ReplicaEvent.OperationLogged;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation;
import java.time.Instant;
import java.util.List;
import java.util.function.Predicate;

/**
 * An operation as its shard has logged it.
 *
 * @param time when its leader accepted it, by the wall clock; the stamp may be later
 * @param vectorVersion the collection's vector version when the operation was accepted
 */
public record FeedOperation(
    Stamp stamp, UpdateOperation update, Origin origin, Instant time, long vectorVersion) {
  public FeedOperation(Stamp stamp, UpdateOperation update, Origin origin, Instant time) {
    this(stamp, update, origin, time, 0);
  }

  static FeedOperation of(OperationLogged logged, Instant now) {
    var time =
        logged.tag().millis() != 0
            ? Instant.ofEpochMilli(logged.tag().millis())
            : HlcPhysicalClock.timeOf(logged.stamp().hlt(), now);
    return new FeedOperation(
        logged.stamp(), logged.update(), originOf(logged), time, logged.tag().vectorVersion());
  }

  private static Origin originOf(OperationLogged logged) {
    var tagged = logged.tag().origin();
    if (tagged != null) {
      return tagged;
    }
    if (!(logged.update() instanceof UpdateOperation.MergePoints(var points))) {
      return Origin.CLIENT;
    }
    if (areDeletedBy(points, Stamp::marksExpiry)) {
      return Origin.EXPIRY;
    }
    return areDeletedBy(points, Stamp::marksMove) ? Origin.MIGRATION : Origin.REPAIR;
  }

  private static boolean areDeletedBy(List<ReplicatedPoint> points, Predicate<Stamp> kind) {
    return points.stream()
        .map(ReplicatedPoint::stamps)
        .allMatch(stamps -> !stamps.alive() && kind.test(stamps.existence()));
  }
}
