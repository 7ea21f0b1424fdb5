package io.sampo.cluster.data.query;

import io.sampo.cluster.api.points.PointAddress;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ShardKey;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The points that a query must not find. A filter cannot name a shard key, so each has its own. */
public record ExcludedPoints(Map<Optional<ShardKey>, Filter> filters) {
  public static final ExcludedPoints NONE = new ExcludedPoints(Map.of());

  public static ExcludedPoints of(Collection<PointAddress> points) {
    if (points.isEmpty()) {
      return NONE;
    }
    var ids = new HashMap<Optional<ShardKey>, Set<PointId>>();
    for (var point : points) {
      ids.computeIfAbsent(Optional.ofNullable(point.key()), _ -> new HashSet<>()).add(point.id());
    }
    var filters = new HashMap<Optional<ShardKey>, Filter>();
    ids.forEach((key, own) -> filters.put(key, Filter.mustNot(new Condition.HasId(own))));
    return new ExcludedPoints(filters);
  }

  /** Returns the filter for a shard of this key, narrowed to the points that are not excluded. */
  public Filter narrow(@Nullable ShardKey key, Filter filter) {
    var without = filters.get(Optional.ofNullable(key));
    if (without == null) {
      return filter;
    }
    return filter.equals(Filter.ALL) ? without : without.and(filter);
  }
}
