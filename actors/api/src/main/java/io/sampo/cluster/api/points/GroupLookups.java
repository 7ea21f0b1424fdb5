package io.sampo.cluster.api.points;

import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ScoredPoint;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Assigns the points that a {@code with_lookup} has found to their groups. */
public final class GroupLookups {
  private final Map<PointAddress, ScoredPoint> byAddress = new HashMap<>();
  private final Map<PointId, ScoredPoint> firstById = new HashMap<>();

  public GroupLookups(List<ScoredPoint> found) {
    for (var point : found) {
      byAddress.put(PointAddress.of(point), point);
      firstById.putIfAbsent(point.id(), point);
    }
  }

  /**
   * Returns the group's point. If several shard keys have its id, the key of the group's best hit
   * wins, and otherwise the first.
   */
  public Optional<ScoredPoint> of(PointGroup group) {
    var key = group.hits().isEmpty() ? null : group.hits().getFirst().shardKey();
    return group
        .id()
        .point()
        .map(id -> byAddress.getOrDefault(new PointAddress(key, id), firstById.get(id)));
  }
}
