package io.sampo.cluster.data.upkeep;

import io.sampo.cluster.api.upkeep.Issue;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.storage.model.PointId;
import io.sampo.storage.shard.VectorRepair;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.UUID;

/** The repairs of vectors that this peer has made since startup. Thread-safe. */
public final class RepairedVectors {
  /** The most points that an issue names. The log has all. */
  static final int MAX_POINTS = 1000;

  private final InstantSource clock;
  private final Map<Kind, Points> repairs = new LinkedHashMap<>();

  private record Kind(UUID collection, String vector, VectorRepair.Outcome outcome) {}

  private record Points(List<PointId> lowest, boolean hasMore, Instant seen) {}

  public RepairedVectors(InstantSource clock) {
    this.clock = clock;
  }

  public synchronized void add(UUID collection, VectorRepair repair) {
    var kind = new Kind(collection, repair.vector(), repair.outcome());
    var known = repairs.getOrDefault(kind, new Points(List.of(), false, Instant.EPOCH));
    var all = new TreeSet<>(known.lowest);
    all.addAll(repair.points());
    repairs.put(
        kind,
        new Points(
            all.stream().limit(MAX_POINTS).toList(),
            known.hasMore || all.size() > MAX_POINTS,
            clock.instant()));
  }

  /** Returns the issues, and forgets those of deleted collections. */
  synchronized List<Issue> list(CatalogState state) {
    repairs.keySet().removeIf(kind -> state.collection(kind.collection).isEmpty());
    var issues = new ArrayList<Issue>();
    repairs.forEach((kind, points) ->
        issues.add(
            new Issue.DamagedVectors(
                state.collection(kind.collection).orElseThrow().name(),
                new VectorRepair(kind.vector, kind.outcome, points.lowest),
                points.hasMore,
                points.seen)));
    return issues;
  }

  synchronized void clear() {
    repairs.clear();
  }
}
