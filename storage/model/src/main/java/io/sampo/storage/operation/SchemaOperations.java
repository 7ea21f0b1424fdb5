package io.sampo.storage.operation;

import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointVectors;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.ShardSchema;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.VectorValue;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Relates operations to the schema of a shard. */
public final class SchemaOperations {
  private static final UpdateOperation NOTHING = new UpdateOperation.DeletePoints(List.of());

  private SchemaOperations() {}

  public static boolean changesSchema(UpdateOperation operation) {
    return operation instanceof UpdateOperation.SetSchema
        || operation instanceof UpdateOperation.CreateFieldIndex
        || operation instanceof UpdateOperation.DeleteFieldIndex
        || operation instanceof UpdateOperation.CreateVectorName
        || operation instanceof UpdateOperation.DeleteVectorName;
  }

  /**
   * Removes the vectors that were deleted after an operation was accepted. Applying the result has
   * the effect of applying the operation first and the deletions afterwards.
   *
   * @param version the version of the vectors under which it was accepted
   */
  public static UpdateOperation migrate(UpdateOperation operation, long version, ShardSchema now) {
    if (version >= now.version()) {
      return operation;
    }
    Predicate<String> isNewer = name -> now.versions().createdAt(name) > version;
    Predicate<String> isGone = isNewer.or(name -> !now.vectors().containsKey(name));
    return switch (operation) {
      case UpdateOperation.Upsert(var points) ->
          new UpdateOperation.Upsert(
              points.stream()
                  .map(point ->
                      new Point(point.id(), without(point.vectors(), isGone), point.payload()))
                  .toList());
      case UpdateOperation.UpdateVectors(var points) ->
          new UpdateOperation.UpdateVectors(
              points.stream()
                  .map(point -> new PointVectors(point.id(), without(point.vectors(), isGone)))
                  .toList());
      case UpdateOperation.DeleteVectors(var ids, var names) ->
          new UpdateOperation.DeleteVectors(ids, names.stream().filter(isGone.negate()).toList());
      case UpdateOperation.MergePoints(var points) ->
          new UpdateOperation.MergePoints(
              points.stream().map(point -> without(point, isGone)).toList());
      case UpdateOperation.CreateVectorName(var name, _) ->
          isNewer.test(name) ? NOTHING : operation;
      case UpdateOperation.DeleteVectorName(var name) -> isNewer.test(name) ? NOTHING : operation;
      case UpdateOperation.DeletePoints _,
          UpdateOperation.SetPayload _,
          UpdateOperation.OverwritePayload _,
          UpdateOperation.DeletePayload _,
          UpdateOperation.PutPayloadKeys _,
          UpdateOperation.ClearPayload _,
          UpdateOperation.CreateFieldIndex _,
          UpdateOperation.DeleteFieldIndex _,
          UpdateOperation.SetSchema _,
          UpdateOperation.Reset _ ->
          operation;
    };
  }

  /** Returns a point without the values and timestamps of some vectors. */
  public static ReplicatedPoint without(ReplicatedPoint point, Predicate<String> names) {
    return new ReplicatedPoint(
        point.id(),
        point.stamps().withoutVectors(names),
        point.payload(),
        without(point.vectors(), names));
  }

  private static Map<String, VectorValue> without(
      Map<String, VectorValue> vectors, Predicate<String> names) {
    if (vectors.keySet().stream().noneMatch(names)) {
      return vectors;
    }
    var kept = new LinkedHashMap<>(vectors);
    kept.keySet().removeIf(names);
    return kept;
  }
}
