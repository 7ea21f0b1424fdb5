package io.sampo.storage.engine;

import io.sampo.storage.model.PointId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.schema.CollectionParams;
import io.sampo.storage.schema.VectorShape;
import io.sampo.storage.segment.field.VectorField;
import io.sampo.storage.segment.field.VectorSchema;
import java.util.Collection;
import java.util.Map;

/**
 * Validates written vectors against a schema: a collection's before they reach the WAL, and a
 * shard's before it applies them.
 */
public record VectorWriteValidator(VectorSchema schema) {
  public VectorWriteValidator(CollectionParams params) {
    this(VectorShape.of(params));
  }

  public VectorWriteValidator(Map<String, VectorShape> shapes) {
    this(VectorSchema.of(VectorField.of(shapes)));
  }

  /** Validates all vectors that an operation writes or deletes. */
  public void check(UpdateOperation operation) {
    if (operation instanceof UpdateOperation.Upsert(var points)) {
      points.forEach(point -> check(point.vectors()));
    } else if (operation instanceof UpdateOperation.UpdateVectors(var points)) {
      points.forEach(point -> check(point.vectors()));
    } else if (operation instanceof UpdateOperation.MergePoints(var points)) {
      points.forEach(point -> check(point.vectors()));
    } else if (operation instanceof UpdateOperation.DeleteVectors(_, var names)) {
      check(names);
    }
  }

  /**
   * Validates the vectors of one point.
   *
   * @throws RejectedException for an unknown name, or a wrong vector type or dimension
   */
  public void check(Map<String, VectorValue> vectors) {
    vectors.forEach((name, value) -> schema.require(name).checkWritten(value));
  }

  /** Validates the vectors of a client's point, which must also be finite. */
  public void check(PointId id, Map<String, VectorValue> vectors) {
    check(vectors);
    vectors.forEach((name, value) ->
        schema
            .require(name)
            .checkFinite(
                value,
                () -> "Vector " + (name.isEmpty() ? "" : "'" + name + "' ") + "of point " + id));
  }

  /** Rejects vector names that are not in the schema. */
  public void check(Collection<String> names) {
    names.forEach(schema::require);
  }
}
