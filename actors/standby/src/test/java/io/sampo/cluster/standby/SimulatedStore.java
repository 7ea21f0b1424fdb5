package io.sampo.cluster.standby;

import io.sampo.cluster.data.resharding.MigratedPointVersionAdjuster;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointWriteTimestamps;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.segment.write.PointConflictResolver;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The points of one replica, merged by the engine's rules, with tombstones that can be purged. */
final class SimulatedStore {
  private final NavigableMap<PointId, ReplicatedPoint> points = new TreeMap<>();
  private long latestHlt;

  SimulatedStore copy() {
    var copy = new SimulatedStore();
    copy.points.putAll(points);
    copy.latestHlt = latestHlt;
    return copy;
  }

  long latestHlt() {
    return latestHlt;
  }

  void merge(ReplicatedPoint incoming) {
    var known =
        points.getOrDefault(
            incoming.id(), ReplicatedPoint.of(incoming.id(), PointWriteTimestamps.UNKNOWN));
    points.put(
        incoming.id(),
        PointConflictResolver.joined(known, incoming, known.stamps().joined(incoming.stamps())));
    latestHlt = Math.max(latestHlt, incoming.stamps().latest().hlt());
  }

  void purge(long before) {
    points
        .values()
        .removeIf(point -> !point.stamps().alive() && point.stamps().latest().hlt() < before);
    points.replaceAll((id, point) ->
        point.stamps().alive()
            ? new ReplicatedPoint(
                id, point.stamps().since(before), point.payload(), point.vectors())
            : point);
  }

  /** Raises all stamps, as a resharding does for the points that it moves. */
  void migrate(long resharding) {
    points.replaceAll((_, point) -> MigratedPointVersionAdjuster.given(point, resharding));
    latestHlt += 2 * resharding;
  }

  Optional<ReplicatedPoint> alive(PointId id) {
    return Optional.ofNullable(points.get(id)).filter(point -> point.stamps().alive());
  }

  Optional<Map<String, @Nullable Object>> content(PointId id) {
    return alive(id).map(point -> Payloads.decode(point.payload()));
  }
}
