package io.sampo.node.cli.load;

import io.sampo.node.cli.admin.AdminException;
import io.sampo.node.cli.admin.TextSearch;
import io.sampo.node.cli.collection.CollectionClient;
import io.sampo.node.cli.collection.CollectionDefinition;
import io.sampo.node.cli.collection.StoredPoint;
import io.sampo.node.cli.rows.BadValueException;
import io.sampo.node.cli.rows.ColumnShape;
import io.sampo.storage.model.PointId;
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
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/**
 * Writes the points that differ from the stored ones, without erasing what their rows lack. It
 * writes all that a row has, since another client may change any part after the comparison. An
 * upsert replaces a whole point. So if a stored point has vectors or payload keys to keep, its
 * vectors and payload are updated instead. Thread-safe, as long as concurrent calls have different
 * ids.
 */
final class PointUpdater {
  /**
   * The most points in one batch request. The server applies its operations one after the other, so
   * more would lengthen the time between a point's vectors and its payload.
   */
  private static final int MAX_UPDATED_POINTS = 32;

  /**
   * The attempts to write a batch. One fails if another client deletes one of its points between
   * the lookup and the update.
   */
  private static final int MAX_ATTEMPTS = 3;

  /**
   * The most rows in a request whose texts a model embeds. Even a model on a CPU embeds several
   * such requests within their default timeout.
   */
  static final int MAX_MODEL_ROWS = 32;

  /** What a load does to a point. */
  enum Effect {
    NEW,
    CHANGED,
    UNCHANGED
  }

  private final LoadPlan plan;
  private final boolean isDryRun;
  private final PointComparer comparer;
  private final PointMerger merger;
  private final LoadTarget target;
  private final Set<String> allVectors;
  private final Set<String> storedVectors;
  private final SeenIds seen;

  /** The vectors that the collection has now. {@code sampo embed} may delete those of hashes. */
  private final Set<String> presentVectors = ConcurrentHashMap.newKeySet();

  private final AtomicLong changedRows = new AtomicLong();
  private final AtomicLong unchangedRows = new AtomicLong();
  private final AtomicLong updated = new AtomicLong();
  private final Set<String> keptVectors = ConcurrentHashMap.newKeySet();

  PointUpdater(
      LoadPlan plan,
      PointMapper mapper,
      LoadTarget target,
      CollectionDefinition now,
      boolean isDryRun) {
    this.plan = plan;
    this.target = target;
    this.isDryRun = isDryRun;
    presentVectors.addAll(ColumnShape.ofCollection(now.config()).keySet());
    if (isDryRun) {
      plan.outdatedHashes().forEach(presentVectors::remove); // a load deletes them first
    }
    comparer = new PointComparer(plan, target.client().once(), presentVectors);
    allVectors = ColumnShape.ofCollection(plan.collection().config()).keySet();
    merger = new PointMerger(plan, mapper, allVectors);
    storedVectors = plan.hasPoints() ? plan.presentVectors() : Set.of();
    seen = new SeenIds(plan.idColumn() == null ? 0 : plan.survey().rows());
  }

  /** Returns the counts for this number of rows, of which those that were not compared are new. */
  RowCounts counts(long rows, long removed) {
    return new RowCounts(
        rows - changedRows.get() - unchangedRows.get(),
        changedRows.get(),
        unchangedRows.get(),
        removed);
  }

  /** Returns the number of stored points whose rows lacked some part of them. */
  long updated() {
    return updated.get();
  }

  /**
   * Returns the names of the vectors that updated points have kept, because their rows lacked them.
   */
  Set<String> keptVectors() {
    return new TreeSet<>(keptVectors);
  }

  /**
   * Writes points that share a shard key, as if one after the other. It repeats no request after a
   * transient failure.
   *
   * @param effects what earlier, failed calls have found, since they may have written some points
   */
  void write(List<LoadPoint> points, Map<PointId, Effect> effects) {
    var partial = new HashSet<PointId>();
    for (var point : points) {
      boolean mayRepeat = plan.idColumn() != null && seen.add(point.id());
      if (plan.merge()
          || !point.vectors().keySet().containsAll(mayRepeat ? allVectors : storedVectors)) {
        partial.add(point.id());
      }
    }
    for (int attempt = 1; ; attempt++) {
      try {
        if (partial.isEmpty() && !plan.hasPoints()) {
          upsert(points, Map.of());
        } else {
          update(points, partial, effects);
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
  private boolean noteDeletedHashes(AdminException failure) {
    if (failure.kind() != AdminException.Kind.REJECTED
        || !failure.getMessage().contains(TextSearch.HASH_PREFIX)) {
      return false;
    }
    var now = target.find();
    now.ifPresent(
        found -> presentVectors.retainAll(ColumnShape.ofCollection(found.config()).keySet()));
    return !presentVectors.containsAll(allVectors);
  }

  private void dropMissingHashes(Set<String> names) {
    names.removeIf(
        name -> name.startsWith(TextSearch.HASH_PREFIX) && !presentVectors.contains(name));
  }

  /** Splits what is to be written into the parts that one request may have. */
  private <T> List<List<T>> split(List<T> items, int size) {
    return isDryRun ? List.of() : items.stream().gather(Gatherers.windowFixed(size)).toList();
  }

  private void send(String method, String resource, Map<String, ?> request) {
    target.client().once().update(method, resource, request);
  }

  private void upsert(List<LoadPoint> points, Map<String, StoredPoint> stored) {
    points.forEach(point -> dropMissingHashes(point.vectors().keySet()));
    int size = plan.modelTexts().isEmpty() ? Math.max(1, points.size()) : MAX_MODEL_ROWS;
    for (var part : split(points, size)) {
      comparer.reuseVectors(part, stored);
      var request = Map.of("points", part.stream().map(LoadPoint::json).toList());
      send("PUT", "/points", CollectionClient.withShardKey(part.getFirst().shardKey(), request));
    }
  }

  /**
   * Looks the points up, and writes those that differ.
   *
   * @param partial the ids whose rows may lack something that a stored point has
   */
  private void update(List<LoadPoint> points, Set<PointId> partial, Map<PointId, Effect> effects) {
    var stored =
        comparer.find(
            points.stream()
                .filter(point -> plan.hasPoints() || partial.contains(point.id()))
                .toList());
    var byId =
        points.stream()
            .collect(Collectors.groupingBy(LoadPoint::id, LinkedHashMap::new, Collectors.toList()));
    var whole = new ArrayList<LoadPoint>();
    var changes = new ArrayList<PointMerger.Change>();
    for (var rows : byId.values()) {
      var old = stored.get(rows.getFirst().id().toString());
      var change = combine(rows, old == null ? null : old.payload());
      if (old == null) {
        effects.putIfAbsent(change.point().id(), Effect.NEW);
        whole.add(change.point());
      } else {
        changes.add(change);
      }
    }
    var updates = new ArrayList<PointMerger.Change>();
    for (var change : comparer.differing(changes, stored)) {
      effects.putIfAbsent(change.point().id(), Effect.CHANGED);
      if (partial.contains(change.point().id())) {
        updates.add(change);
      } else {
        whole.add(change.point());
      }
    }
    changes.forEach(change -> effects.putIfAbsent(change.point().id(), Effect.UNCHANGED));
    upsert(whole, stored);
    for (var part : split(updates, MAX_UPDATED_POINTS)) {
      comparer.reuseVectors(part.stream().map(PointMerger.Change::point).toList(), stored);
      send("POST", "/points/batch", Map.of("operations", toOperations(part)));
    }
    changes.stream()
        .filter(change -> partial.contains(change.point().id()))
        .forEach(this::noteKeptVectors);
    changedRows.addAndGet(
        points.stream().filter(row -> effects.get(row.id()) == Effect.CHANGED).count());
    unchangedRows.addAndGet(
        points.stream().filter(row -> effects.get(row.id()) == Effect.UNCHANGED).count());
  }

  private void noteKeptVectors(PointMerger.Change change) {
    var kept = new HashSet<>(plan.hasPoints() ? storedVectors : allVectors);
    kept.removeAll(change.point().vectors().keySet());
    kept.removeAll(change.emptied());
    keptVectors.addAll(kept);
    updated.incrementAndGet();
  }

  private PointMerger.Change combine(
      List<LoadPoint> rows, @Nullable Map<String, @Nullable Object> stored) {
    try {
      var change = merger.combine(rows, stored);
      dropMissingHashes(change.point().vectors().keySet());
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
      var emptied = change.emptied().stream().filter(presentVectors::contains).toList();
      if (!emptied.isEmpty()) {
        deletions.computeIfAbsent(emptied, _ -> new ArrayList<>()).add(point.id());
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
