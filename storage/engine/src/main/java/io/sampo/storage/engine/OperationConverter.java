package io.sampo.storage.engine;

import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PayloadKeyEdit;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointVectors;
import io.sampo.storage.model.PointWriteTimestamps;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.payload.PayloadEditor;
import io.sampo.storage.schema.CollectionParams;
import io.sampo.storage.segment.field.VectorField;
import io.sampo.storage.segment.field.VectorSchema;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Converts logged operations to the partial point states that they write. Merging these states into
 * any shard has the effect that applying the operations has.
 */
public final class OperationConverter {
  private final VectorSchema schema;

  /** Creates a converter for a collection with these vectors. */
  public OperationConverter(CollectionParams params) {
    schema = VectorSchema.of(VectorField.of(params));
  }

  /**
   * Returns the states that an operation writes, with vectors as they are stored. Omits what {@link
   * #isComplete} objects to.
   */
  public List<ReplicatedPoint> convert(Stamp stamp, UpdateOperation operation) {
    return switch (operation) {
      case UpdateOperation.Upsert(var points) -> upserts(stamp, points);
      case UpdateOperation.UpdateVectors(var points) -> vectorUpdates(stamp, points);
      case UpdateOperation.DeletePoints(var ids) ->
          each(ids, PointWriteTimestamps.deleted(stamp), Payload.EMPTY);
      case UpdateOperation.DeleteVectors(var ids, var names) ->
          each(ids, PointWriteTimestamps.vectors(known(names), stamp), Payload.EMPTY);
      case UpdateOperation.SetPayload(var ids, var payload, var key) ->
          key != null
              ? each(ids, PointWriteTimestamps.UNKNOWN, Payload.EMPTY)
              : each(
                  ids,
                  PointWriteTimestamps.keys(PayloadEditor.names(payload), stamp),
                  PayloadEditor.set(Payload.EMPTY, payload, null));
      case UpdateOperation.OverwritePayload(var ids, var payload) ->
          each(ids, PointWriteTimestamps.payload(stamp), payload);
      case UpdateOperation.DeletePayload(var ids, var keys) ->
          each(
              ids,
              NestedPayloadEditResolver.isNested(keys)
                  ? PointWriteTimestamps.UNKNOWN
                  : PointWriteTimestamps.keys(keys.stream().map(JsonPath::root).toList(), stamp),
              Payload.EMPTY);
      case UpdateOperation.ClearPayload(var ids) ->
          each(ids, PointWriteTimestamps.payload(stamp), Payload.EMPTY);
      case UpdateOperation.PutPayloadKeys(var edits) ->
          edits.stream().map(edit -> keyEdit(stamp, edit)).toList();
      case UpdateOperation.MergePoints(var states) ->
          states.stream()
              .filter(state -> !state.stamps().existence().marksMove())
              .map(this::fitted)
              .toList();
      case UpdateOperation.OfShard _ -> List.of();
    };
  }

  /**
   * Returns false if the operation has a vector that does not fit the collection, or an edit of a
   * nested key, which only earlier releases log unresolved.
   */
  public boolean isComplete(UpdateOperation operation) {
    try {
      new VectorWriteValidator(schema).check(operation);
    } catch (RejectedException _) {
      return false;
    }
    if (operation instanceof UpdateOperation.DeletePayload(_, var keys)) {
      return !NestedPayloadEditResolver.isNested(keys);
    }
    return !(operation instanceof UpdateOperation.SetPayload set) || set.key() == null;
  }

  /** Repetitions of an id have the same stamp, so a merge could not tell which one is the last. */
  private List<ReplicatedPoint> upserts(Stamp stamp, List<Point> points) {
    var stamps = PointWriteTimestamps.put(stamp);
    return OperationApplier.lastOfEach(points, Point::id).stream()
        .map(point ->
            new ReplicatedPoint(point.id(), stamps, point.payload(), stored(point.vectors())))
        .toList();
  }

  private List<ReplicatedPoint> vectorUpdates(Stamp stamp, List<PointVectors> points) {
    var merged = new LinkedHashMap<PointId, Map<String, VectorValue>>();
    for (var point : points) {
      merged
          .computeIfAbsent(point.id(), _ -> new LinkedHashMap<>())
          .putAll(stored(point.vectors()));
    }
    return merged.entrySet().stream()
        .map(point ->
            new ReplicatedPoint(
                point.getKey(),
                PointWriteTimestamps.vectors(point.getValue().keySet(), stamp),
                Payload.EMPTY,
                point.getValue()))
        .toList();
  }

  static ReplicatedPoint keyEdit(Stamp stamp, PayloadKeyEdit edit) {
    var names = new HashSet<>(PayloadEditor.names(edit.set()));
    names.addAll(edit.removed());
    return new ReplicatedPoint(
        edit.id(), PointWriteTimestamps.keys(names, stamp), edit.set(), Map.of());
  }

  private static List<ReplicatedPoint> each(
      List<PointId> ids, PointWriteTimestamps stamps, Payload payload) {
    return ids.stream().map(id -> new ReplicatedPoint(id, stamps, payload, Map.of())).toList();
  }

  private ReplicatedPoint fitted(ReplicatedPoint state) {
    var stamps = state.stamps();
    if (fit(state.vectors())
        && known(stamps.vectors().keySet()).size() == stamps.vectors().size()) {
      return state;
    }
    var vectors = new LinkedHashMap<>(state.vectors());
    vectors.entrySet().removeIf(vector -> !fits(vector.getKey(), vector.getValue()));
    return new ReplicatedPoint(
        state.id(),
        stamps.withoutVectors(name -> schema.find(name) == null),
        state.payload(),
        vectors);
  }

  private Map<String, VectorValue> stored(Map<String, VectorValue> vectors) {
    var stored = new LinkedHashMap<String, VectorValue>();
    vectors.forEach((name, value) -> {
      if (fits(name, value)) {
        stored.put(name, schema.require(name).toStored(value));
      }
    });
    return stored;
  }

  private List<String> known(Collection<String> names) {
    return names.stream().filter(name -> schema.find(name) != null).toList();
  }

  private boolean fit(Map<String, VectorValue> vectors) {
    return vectors.entrySet().stream().allMatch(vector -> fits(vector.getKey(), vector.getValue()));
  }

  private boolean fits(String name, VectorValue value) {
    try {
      schema.require(name).checkWritten(value);
      return true;
    } catch (RejectedException _) {
      return false;
    }
  }
}
