package io.sampo.shard.actor;

import io.sampo.storage.digest.Digest;
import io.sampo.storage.digest.DigestBuilder;
import io.sampo.storage.filter.PointIdShardingHash;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.PointWriteTimestamps;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.VectorValue;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory model of a replica's points, holding only the stamp and payload of each one's last
 * write.
 */
public final class ModelledPoints {
  private final TreeMap<PointId, PointWriteTimestamps> points = new TreeMap<>();
  private final Map<PointId, Payload> payloads = new HashMap<>();

  /** Returns an independent copy. */
  ModelledPoints copy() {
    var copy = new ModelledPoints();
    copy.points.putAll(points);
    copy.payloads.putAll(payloads);
    return copy;
  }

  void apply(Stamp stamp, UpdateOperation update) {
    if (update instanceof UpdateOperation.Upsert(var some)) {
      some.forEach(point -> join(point.id(), PointWriteTimestamps.put(stamp), point.payload()));
    } else if (update instanceof UpdateOperation.DeletePoints(var ids)) {
      ids.forEach(id -> join(id, PointWriteTimestamps.deleted(stamp), Payload.EMPTY));
    } else if (update instanceof UpdateOperation.MergePoints(var states)) {
      states.forEach(state -> join(state.id(), state.stamps(), state.payload()));
    } else if (update instanceof UpdateOperation.Reset) {
      points.clear();
    } else {
      throw new IllegalArgumentException("not modelled: " + update);
    }
  }

  private void join(PointId id, PointWriteTimestamps stamps, Payload payload) {
    if (stamps
        .existence()
        .isAfter(points.getOrDefault(id, PointWriteTimestamps.UNKNOWN).existence())) {
      payloads.put(id, payload);
    }
    points.merge(id, stamps, PointWriteTimestamps::joined);
  }

  void forgetDeletions(long hltBelow) {
    points.values().removeIf(stamps -> !stamps.alive() && stamps.existence().hlt() < hltBelow);
  }

  /** Returns the stamps of the point's last write, or null if the point is unknown. */
  public @Nullable PointWriteTimestamps of(PointId id) {
    return points.get(id);
  }

  List<ReplicatedPoint> after(@Nullable PointId last, int limit, Filter among) {
    return (last == null ? points : points.tailMap(last, false))
        .entrySet().stream()
            .filter(point -> matches(point.getKey(), among))
            .limit(limit)
            .map(
                point ->
                    new ReplicatedPoint(
                        point.getKey(),
                        point.getValue(),
                        payloads.getOrDefault(point.getKey(), Payload.EMPTY),
                        Map.of()))
            .toList();
  }

  /** Returns the live points that match the filter. */
  public List<PointRecord> matching(Filter filter) {
    return points.entrySet().stream()
        .filter(point -> point.getValue().alive() && matches(point.getKey(), filter))
        .map(Map.Entry::getKey)
        .map(id -> new PointRecord(id, payloads.get(id), null, null, null))
        .toList();
  }

  private static boolean matches(PointId id, Filter filter) {
    return (filter.must() == null || filter.must().stream().allMatch(one -> matches(id, one)))
        && (filter.mustNot() == null
            || filter.mustNot().stream().noneMatch(one -> matches(id, one)));
  }

  /** Evaluates a condition on point ids, the only kind that the simulation uses. */
  private static boolean matches(PointId id, Condition condition) {
    return (condition instanceof Condition.HasId(var ids) && ids.contains(id))
        || (condition instanceof Condition.HashIn ranges
            && PointIdShardingHash.isIn(PointIdShardingHash.of(id), ranges))
        || (condition instanceof Condition.Sub(var filter) && matches(id, filter));
  }

  /** Returns the live points with the stamp of their last write. */
  public Map<PointId, Stamp> alive() {
    var alive = new TreeMap<PointId, Stamp>();
    points.forEach(
        (id, stamps) -> {
          if (stamps.alive()) {
            alive.put(id, stamps.existence());
          }
        });
    return alive;
  }

  Digest digest() {
    var digest = new DigestBuilder();
    alive().forEach((id, stamp) -> digest.add(id, Payload.EMPTY, Map.of("v", value(stamp))));
    return digest.digest();
  }

  private static VectorValue value(Stamp stamp) {
    return new VectorValue.Dense(
        new float[] {
          Float.intBitsToFloat((int) (stamp.hlt() & 0x3FFF_FFFF)),
          stamp.hlt() >>> 30,
          stamp.peer().value()
        });
  }
}
