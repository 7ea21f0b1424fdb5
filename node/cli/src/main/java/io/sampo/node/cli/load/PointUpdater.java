package io.sampo.node.cli.load;

import io.sampo.node.cli.admin.AdminException;
import io.sampo.node.cli.admin.TextSearch;
import io.sampo.node.cli.collection.CollectionClient;
import io.sampo.node.cli.rows.BadValueException;
import io.sampo.node.cli.rows.ColumnShape;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Writes points without erasing what their rows lack. An upsert replaces a whole point. So if a
 * stored point has vectors or payload keys to keep, its vectors and payload are updated instead.
 * Thread-safe, as long as concurrent calls have different ids.
 */
final class PointUpdater {
  /**
   * The most operations in one batch request. The server applies them one after the other, so more
   * would make the request slow.
   */
  private static final int MAX_OPERATIONS = 100;

  /**
   * The attempts to write a batch. One fails if another client deletes one of its points between
   * the lookup and the update.
   */
  private static final int MAX_ATTEMPTS = 3;

  private final LoadPlan plan;
  private final PointMerger merger;
  private final LoadTarget target;
  private final Set<String> allVectors;
  private final Set<String> storedVectors;
  private final SeenIds seen;

  /** The vectors of hashes that {@code sampo embed} has deleted since the load began. */
  private final Set<String> deletedHashes = ConcurrentHashMap.newKeySet();

  private final AtomicLong updated = new AtomicLong();
  private final Set<String> keptVectors = ConcurrentHashMap.newKeySet();

  PointUpdater(LoadPlan plan, PointMapper mapper, LoadTarget target) {
    this.plan = plan;
    this.target = target;
    allVectors = ColumnShape.ofCollection(plan.collection().config()).keySet();
    merger = new PointMerger(plan, mapper, allVectors);
    storedVectors = plan.hasPoints() ? plan.presentVectors() : Set.of();
    seen = new SeenIds(plan.idColumn() == null ? 0 : plan.survey().rows());
  }

  /** Returns the number of rows that updated a stored point. */
  long updated() {
    return updated.get();
  }

  /**
   * Returns the names of the vectors that updated points have kept, because their rows lacked them.
   */
  Set<String> keptVectors() {
    return new TreeSet<>(keptVectors);
  }

  /** Writes points that share a shard key, as if one after the other. */
  void write(List<LoadPoint> points) throws AdminException, InterruptedException {
    var partial = new ArrayList<LoadPoint>();
    for (var point : points) {
      boolean mayRepeat = plan.idColumn() != null && seen.add(point.id());
      if (plan.merge()
          || !point.vectors().keySet().containsAll(mayRepeat ? allVectors : storedVectors)) {
        partial.add(point);
      }
    }
    for (int attempt = 1; ; attempt++) {
      try {
        if (partial.isEmpty()) {
          upsert(points);
        } else {
          update(points, partial);
        }
        return;
      } catch (AdminException e) {
        boolean mayPass = e.kind() == AdminException.Kind.NOT_FOUND || noteDeletedHashes(e);
        if (!mayPass || attempt == MAX_ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  /**
   * If a request has failed because {@code sampo embed} has deleted its vector of hashes, this
   * notes that vector and returns true, so that the request is repeated without it.
   */
  private boolean noteDeletedHashes(AdminException failure)
      throws AdminException, InterruptedException {
    if (failure.kind() != AdminException.Kind.REJECTED
        || !failure.getMessage().contains(TextSearch.HASH_PREFIX)) {
      return false;
    }
    var left = target.find().map(now -> ColumnShape.ofCollection(now.config())).orElse(Map.of());
    plan.texts().stream()
        .filter(text -> text.hasHashes() && !left.containsKey(text.hashVector()))
        .forEach(text -> deletedHashes.add(text.hashVector()));
    return !deletedHashes.isEmpty();
  }

  private void upsert(List<LoadPoint> points) throws AdminException, InterruptedException {
    deletedHashes.forEach(name -> points.forEach(point -> point.vectors().remove(name)));
    var request = Map.of("points", points.stream().map(LoadPoint::json).toList());
    target
        .client()
        .update(
            "PUT", "/points", CollectionClient.withShardKey(points.getFirst().shardKey(), request));
  }

  /**
   * Looks up the {@code partial} points, whose rows may lack something that a stored point has. It
   * updates those that exist, and upserts all others.
   */
  private void update(List<LoadPoint> points, List<LoadPoint> partial)
      throws AdminException, InterruptedException {
    var stored = target.retrieve(partial, merger.neededKeys(partial));
    var byId =
        points.stream()
            .collect(Collectors.groupingBy(LoadPoint::id, LinkedHashMap::new, Collectors.toList()));
    var whole = new ArrayList<LoadPoint>();
    var changes = new ArrayList<PointMerger.Change>();
    for (var rows : byId.values()) {
      var payload = stored.get(rows.getFirst().id().toString());
      var change = combine(rows, payload);
      if (payload == null) {
        whole.add(change.point());
      } else {
        changes.add(change);
      }
    }
    if (!whole.isEmpty()) {
      upsert(whole);
    }
    var operations = toOperations(changes);
    for (int i = 0; i < operations.size(); i += MAX_OPERATIONS) {
      var part = operations.subList(i, Math.min(operations.size(), i + MAX_OPERATIONS));
      target.client().update("POST", "/points/batch", Map.of("operations", part));
    }
    for (var change : changes) {
      var kept = new HashSet<>(plan.hasPoints() ? storedVectors : allVectors);
      kept.removeAll(change.point().vectors().keySet());
      kept.removeAll(change.emptied());
      keptVectors.addAll(kept);
    }
    updated.addAndGet(changes.size());
  }

  private PointMerger.Change combine(
      List<LoadPoint> rows, @Nullable Map<String, @Nullable Object> stored) throws AdminException {
    try {
      var change = merger.combine(rows, stored);
      change.point().vectors().keySet().removeAll(deletedHashes);
      change.emptied().removeAll(deletedHashes);
      return change;
    } catch (BadValueException e) {
      throw new AdminException(AdminException.Kind.REJECTED, "its stored value " + e.getMessage());
    }
  }

  /**
   * Returns the operations of a batch request for these changes. The vectors come first, because
   * the server may reject them, and the payloads should then stay unchanged.
   */
  private List<Map<String, Object>> toOperations(List<PointMerger.Change> changes) {
    var vectors = new ArrayList<Map<String, Object>>();
    var deletions = new LinkedHashMap<List<String>, List<Object>>();
    var payloads = new LinkedHashMap<Map<String, @Nullable Object>, List<Object>>();
    for (var change : changes) {
      var point = change.point();
      if (!point.vectors().isEmpty()) {
        vectors.add(Map.of("id", point.id(), "vector", point.vectors()));
      }
      if (!change.emptied().isEmpty()) {
        deletions
            .computeIfAbsent(List.copyOf(change.emptied()), _ -> new ArrayList<>())
            .add(point.id());
      }
      if (!plan.merge() || !point.payload().isEmpty()) {
        payloads.computeIfAbsent(point.payload(), _ -> new ArrayList<>()).add(point.id());
      }
    }
    var operations = new ArrayList<Map<String, Object>>();
    BiConsumer<String, Map<String, Object>> add =
        (name, body) ->
            operations.add(
                Map.of(
                    name,
                    CollectionClient.withShardKey(changes.getFirst().point().shardKey(), body)));
    if (!vectors.isEmpty()) {
      add.accept("update_vectors", Map.of("points", vectors));
    }
    deletions.forEach(
        (names, ids) -> add.accept("delete_vectors", Map.of("vector", names, "points", ids)));
    payloads.forEach((payload, ids) ->
        add.accept(
            plan.merge() ? "set_payload" : "overwrite_payload",
            Map.of("payload", payload, "points", ids)));
    return operations;
  }
}
