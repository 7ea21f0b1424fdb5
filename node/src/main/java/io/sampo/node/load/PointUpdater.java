package io.sampo.node.load;

import io.sampo.node.admin.AdminException;
import io.sampo.node.admin.TextSearch;
import io.sampo.node.rows.BadValueException;
import io.sampo.storage.model.PointId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes points without erasing what their rows lack. An upsert would replace a whole point, so a
 * stored one that has something to keep gets its vectors and its payload updated instead.
 * Thread-safe, for different ids.
 */
final class PointUpdater {
  /** The server applies the operations of a request one after the other. */
  private static final int MAX_OPERATIONS = 100;

  /** An attempt fails if another client deletes one of its points after the lookup. */
  private static final int MAX_ATTEMPTS = 3;

  private final LoadPlan plan;
  private final PointMapper mapper;
  private final LoadTarget target;
  private final Set<String> storedVectors;

  /** The keys that a merge needs from stored points, to complete a text of several columns. */
  private final List<String> textKeys;

  private final AtomicLong updated = new AtomicLong();
  private final Set<String> keptVectors = ConcurrentHashMap.newKeySet();

  PointUpdater(LoadPlan plan, PointMapper mapper, LoadTarget target) {
    this.plan = plan;
    this.mapper = mapper;
    this.target = target;
    storedVectors = plan.hasPoints() ? plan.presentVectors() : Set.of();
    textKeys =
        plan.texts().stream()
            .map(text -> text.source().keys())
            .filter(keys -> plan.merge() && keys.size() > 1)
            .flatMap(List::stream)
            .map(key -> TextSearch.path(key.root()))
            .distinct()
            .toList();
  }

  /** Returns the number of rows that updated a stored point. */
  long updated() {
    return updated.get();
  }

  /** Returns the names of the vectors that such rows lacked. */
  Set<String> keptVectors() {
    return new TreeSet<>(keptVectors);
  }

  /** Writes points that share a shard key, as if one after the other. */
  void write(List<LoadPoint> points) throws AdminException, InterruptedException {
    if (points.stream().noneMatch(this::keepsSomething)) {
      target.upsert(points);
      return;
    }
    for (int attempt = 1; ; attempt++) {
      try {
        update(combine(points));
        return;
      } catch (AdminException e) {
        if (e.kind() != AdminException.Kind.NOT_FOUND || attempt == MAX_ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  private boolean keepsSomething(LoadPoint point) {
    return plan.merge() || !point.vectors().keySet().containsAll(storedVectors);
  }

  /** Returns one new point for each id. */
  private Collection<LoadPoint> combine(List<LoadPoint> points) {
    var combined = new LinkedHashMap<PointId, LoadPoint>();
    for (var point : points) {
      var sum =
          combined.computeIfAbsent(
              point.id(),
              id ->
                  new LoadPoint(
                      point.row(),
                      id,
                      point.shardKey(),
                      new LinkedHashMap<>(),
                      new LinkedHashMap<>(),
                      new HashMap<>()));
      if (!plan.merge()) {
        sum.payload().clear();
      }
      sum.payload().putAll(point.payload());
      sum.texts().putAll(point.texts());
      emptied(point).forEach(sum.vectors()::remove);
      sum.vectors().putAll(point.vectors());
    }
    return combined.values();
  }

  /** Returns the vectors whose text a row sets to nothing. */
  private List<String> emptied(LoadPoint point) {
    return plan.texts().stream()
        .filter(text -> sets(point, text) && !point.vectors().containsKey(text.vector()))
        .map(LoadPlan.Text::vector)
        .toList();
  }

  private static boolean sets(LoadPoint point, LoadPlan.Text text) {
    return text.source().keys().stream().anyMatch(point.texts()::containsKey);
  }

  private void update(Collection<LoadPoint> points) throws AdminException, InterruptedException {
    var partial = points.stream().filter(this::keepsSomething).toList();
    var stored = target.retrieve(partial, textKeys);
    var whole = new ArrayList<LoadPoint>();
    var present = new ArrayList<LoadPoint>();
    for (var point : points) {
      var payload = stored.get(point.id().toString());
      if (!textKeys.isEmpty()) {
        completeTexts(point, payload == null ? Map.of() : payload);
      }
      (payload == null ? whole : present).add(point);
    }
    if (!whole.isEmpty()) {
      target.upsert(whole);
    }
    var operations = operations(present);
    for (int i = 0; i < operations.size(); i += MAX_OPERATIONS) {
      target.update(operations.subList(i, Math.min(operations.size(), i + MAX_OPERATIONS)));
    }
    for (var point : present) {
      var kept = new HashSet<>(storedVectors);
      kept.removeAll(point.vectors().keySet());
      emptied(point).forEach(kept::remove);
      keptVectors.addAll(kept);
    }
    updated.addAndGet(present.size());
  }

  private void completeTexts(LoadPoint point, Map<String, @Nullable Object> stored)
      throws AdminException {
    for (var text : plan.texts()) {
      try {
        if (sets(point, text)) {
          mapper.embed(text, point, stored);
        }
      } catch (BadValueException e) {
        throw new AdminException(
            AdminException.Kind.REJECTED, "its stored value " + e.getMessage());
      }
    }
  }

  /** The vectors come first, because they are what the server may reject. */
  private List<Map<String, Object>> operations(List<LoadPoint> points) {
    var vectors = new ArrayList<Map<String, Object>>();
    var deletions = new LinkedHashMap<List<String>, List<Object>>();
    var payloads = new LinkedHashMap<Map<String, @Nullable Object>, List<Object>>();
    for (var point : points) {
      if (!point.vectors().isEmpty()) {
        vectors.add(Map.of("id", point.jsonId(), "vector", point.vectors()));
      }
      if (!emptied(point).isEmpty()) {
        deletions.computeIfAbsent(emptied(point), _ -> new ArrayList<>()).add(point.jsonId());
      }
      if (!plan.merge() || !point.payload().isEmpty()) {
        payloads.computeIfAbsent(point.payload(), _ -> new ArrayList<>()).add(point.jsonId());
      }
    }
    var operations = new ArrayList<Map<String, Object>>();
    BiConsumer<String, Map<String, Object>> add =
        (name, body) ->
            operations.add(Map.of(name, LoadTarget.forShardOf(points.getFirst(), body)));
    if (!vectors.isEmpty()) {
      add.accept("update_vectors", Map.of("points", vectors));
    }
    deletions.forEach(
        (names, ids) -> add.accept("delete_vectors", Map.of("vector", names, "points", ids)));
    payloads.forEach(
        (payload, ids) ->
            add.accept(
                plan.merge() ? "set_payload" : "overwrite_payload",
                Map.of("payload", payload, "points", ids)));
    return operations;
  }
}
