package io.sampo.storage.engine;

import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PayloadKeyEdit;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointVectors;
import io.sampo.storage.model.PointWriteTimestamps;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.ShardSchema;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.operation.LoggedOperation;
import io.sampo.storage.payload.PayloadEditor;
import io.sampo.storage.payload.TopLevelPayloadDiff;
import io.sampo.storage.schema.VectorShape;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Applies update operations to a shard as last-writer-wins register writes. An operation is
 * validated before anything changes; only unknown point ids are detected while applying. Not
 * thread-safe.
 */
final class OperationApplier {
  private final ShardWriter shard;
  private final IndexBacklog backlog;
  private final PointWriter points;

  OperationApplier(ShardWriter shard, IndexBacklog backlog) {
    this.shard = shard;
    this.backlog = backlog;
    points = new PointWriter(shard);
  }

  /**
   * Applies one operation and returns its error, if any. Searchers created afterwards see the
   * result.
   */
  Optional<Rejection> apply(LoggedOperation logged) {
    shard.saw(logged.stamp().hlt());
    try {
      var rejection = applyChecked(logged);
      shard.write(logged.number());
      shard.writeDeletions();
      shard.checkWritten();
      shard.sealWhenLarge();
      return rejection;
    } catch (RejectedException e) {
      return Optional.of(e.rejection());
    } finally {
      shard.repairs().report();
      shard.tally().publish();
    }
  }

  private Optional<Rejection> applyChecked(LoggedOperation logged) {
    new VectorWriteValidator(shard.schema()).check(logged.operation());
    var stamp = logged.stamp();
    switch (logged.operation()) {
      case UpdateOperation.Upsert(var all) -> upsert(all, logged);
      case UpdateOperation.DeletePoints(var ids) -> delete(ids, logged);
      case UpdateOperation.UpdateVectors(var all) -> {
        return updateVectors(all, logged);
      }
      case UpdateOperation.DeleteVectors(var ids, var names) -> {
        return change(ids, PointWriteTimestamps.vectors(names, stamp), Payload.EMPTY, logged);
      }
      case UpdateOperation.SetPayload(var ids, var payload, var key) -> {
        return key == null
            ? change(
                ids,
                PointWriteTimestamps.keys(PayloadEditor.names(payload), stamp),
                PayloadEditor.set(Payload.EMPTY, payload, null),
                logged)
            : edit(ids, logged, old -> TopLevelPayloadDiff.set(old, payload, key));
      }
      case UpdateOperation.OverwritePayload(var ids, var payload) -> {
        return change(ids, PointWriteTimestamps.payload(stamp), payload, logged);
      }
      case UpdateOperation.DeletePayload(var ids, var keys) -> {
        return NestedPayloadEditResolver.isNested(keys)
            ? edit(ids, logged, old -> TopLevelPayloadDiff.delete(old, keys))
            : change(
                ids,
                PointWriteTimestamps.keys(keys.stream().map(JsonPath::root).toList(), stamp),
                Payload.EMPTY,
                logged);
      }
      case UpdateOperation.ClearPayload(var ids) -> {
        return change(ids, PointWriteTimestamps.payload(stamp), Payload.EMPTY, logged);
      }
      case UpdateOperation.PutPayloadKeys(var all) -> {
        return putKeys(all, logged);
      }
      case UpdateOperation.MergePoints(var states) -> merge(states, logged.number());
      case UpdateOperation.Reset() -> shard.reset();
      case UpdateOperation.CreateFieldIndex create -> createIndex(create, logged);
      case UpdateOperation.DeleteFieldIndex(var field) ->
          shard.indexes().drop(field, shard.points().segments());
      case UpdateOperation.CreateVectorName(var name, var vector) ->
          createVector(name, vector.shape());
      case UpdateOperation.DeleteVectorName(var name) -> shard.dropVector(name);
      case UpdateOperation.SetSchema(var schema) -> setSchema(schema, logged);
    }
    return Optional.empty();
  }

  private void upsert(List<Point> all, LoggedOperation logged) {
    var hasTombstones = !shard.tombstones().isEmpty();
    for (var point : lastOfEach(all, Point::id)) {
      points.put(point, logged.stamp(), logged.number(), hasTombstones);
    }
  }

  /**
   * Deduplicates by id, retaining the last occurrence. Strictly ascending ids, the common case, are
   * returned unchanged, because building a map would triple the memory use.
   */
  static <T> Collection<T> lastOfEach(List<T> items, Function<T, PointId> id) {
    for (int i = 1; i < items.size(); i++) {
      if (id.apply(items.get(i - 1)).compareTo(id.apply(items.get(i))) >= 0) {
        var byId = LinkedHashMap.<PointId, T>newLinkedHashMap(items.size());
        items.forEach(item -> byId.put(id.apply(item), item));
        return byId.values();
      }
    }
    return items;
  }

  private static Collection<PointId> distinct(List<PointId> ids) {
    return lastOfEach(ids, id -> id);
  }

  private void delete(List<PointId> ids, LoggedOperation logged) {
    var stamps = PointWriteTimestamps.deleted(logged.stamp());
    for (var id : distinct(ids)) {
      points.join(ReplicatedPoint.of(id, stamps), logged.number());
    }
  }

  private Optional<Rejection> updateVectors(List<PointVectors> all, LoggedOperation logged) {
    var merged = new LinkedHashMap<PointId, Map<String, VectorValue>>();
    for (var point : all) {
      merged.computeIfAbsent(point.id(), _ -> new LinkedHashMap<>()).putAll(point.vectors());
    }
    var unknown = new FirstUnknown();
    merged.forEach((id, vectors) -> {
      var stamps = PointWriteTimestamps.vectors(vectors.keySet(), logged.stamp());
      var state = new ReplicatedPoint(id, stamps, Payload.EMPTY, points.prepared(vectors));
      unknown.unless(points.join(state, logged.number()), id);
    });
    return unknown.rejection;
  }

  /**
   * Writes a payload change to each point, using last-writer-wins. Returns a not-found error if any
   * point does not exist.
   */
  private Optional<Rejection> change(
      List<PointId> ids, PointWriteTimestamps stamps, Payload payload, LoggedOperation logged) {
    var unknown = new FirstUnknown();
    for (var id : distinct(ids)) {
      var state = new ReplicatedPoint(id, stamps, payload, Map.of());
      unknown.unless(points.join(state, logged.number()), id);
    }
    return unknown.rejection;
  }

  /** Applies a nested edit to each point's current payload. Unknown points are not written. */
  private Optional<Rejection> edit(
      List<PointId> ids, LoggedOperation logged, Function<Payload, TopLevelPayloadDiff> edit) {
    var unknown = new FirstUnknown();
    for (var id : distinct(ids)) {
      var location = shard.points().find(id);
      unknown.unless(location != null, id);
      if (location != null) {
        var result = edit.apply(location.payload().read(shard.tally()).payload());
        var stamps = PointWriteTimestamps.keys(result.names(), logged.stamp());
        points.join(new ReplicatedPoint(id, stamps, result.set(), Map.of()), logged.number());
      }
    }
    return unknown.rejection;
  }

  private Optional<Rejection> putKeys(List<PayloadKeyEdit> all, LoggedOperation logged) {
    var unknown = new FirstUnknown();
    var seen = new HashSet<PointId>();
    for (var keys : all) {
      writeIfRepeated(keys.id(), seen, logged.number());
      var state = OperationConverter.keyEdit(logged.stamp(), keys);
      unknown.unless(points.join(state, logged.number()), keys.id());
    }
    return unknown.rejection;
  }

  private void merge(List<ReplicatedPoint> states, long operation) {
    var seen = new HashSet<PointId>();
    for (var state : states) {
      writeIfRepeated(state.id(), seen, operation);
      points.join(shard.repairs().repair(state), operation);
    }
  }

  /**
   * Flushes the write buffer if it already holds a row for {@code id}. The buffer may contain each
   * point id only once.
   */
  private void writeIfRepeated(PointId id, Set<PointId> seen, long operation) {
    if (!seen.add(id)) {
      shard.write(operation);
      seen.clear();
      seen.add(id);
    }
  }

  private static final class FirstUnknown {
    private Optional<Rejection> rejection = Optional.empty();

    void unless(boolean wasThere, PointId id) {
      if (!wasThere && rejection.isEmpty()) {
        rejection = Optional.of(Rejection.NotFound.point(id));
      }
    }
  }

  private void setSchema(ShardSchema wanted, LoggedOperation logged) {
    shard.followVectors(wanted);
    for (var field : List.copyOf(shard.indexes().schemas().keySet())) {
      if (!wanted.indexes().containsKey(field)) {
        shard.indexes().drop(field, shard.points().segments());
      }
    }
    wanted
        .indexes()
        .forEach((field, schema) -> {
          var create = new UpdateOperation.CreateFieldIndex(field, schema);
          createIndex(create, new LoggedOperation(logged.number(), logged.stamp(), create));
        });
  }

  private void createIndex(UpdateOperation.CreateFieldIndex create, LoggedOperation logged) {
    var existing = shard.indexes().creation(create.field());
    if (existing == null || !existing.operation().equals(create)) {
      backlog.create(logged);
    }
  }

  private void createVector(String name, VectorShape vector) {
    var existing = shard.schema().find(name);
    if (existing == null) {
      shard.createVector(name, vector);
    } else if (!existing.shape().equals(vector)) {
      throw new RejectedException(
          new Rejection.BadInput(different(name, existing.shape(), vector)));
    }
  }

  private static String different(String name, VectorShape existing, VectorShape wanted) {
    if (existing instanceof VectorShape.Sparse) {
      return "Vector `" + name + "` already exists as a sparse vector";
    }
    return wanted instanceof VectorShape.Sparse
        ? "Vector `" + name + "` already exists as a dense vector"
        : "Vector `" + name + "` already exists with a different configuration";
  }
}
