package io.sampo.storage.search;

import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.schema.CollectionParams;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.segment.field.VectorField;
import io.sampo.storage.segment.field.VectorSchema;

/** Validates query vectors against a collection's schema before the request reaches its shards. */
public final class QueryVectorValidator {
  private final CollectionParams params;
  private final VectorSchema schema;

  public QueryVectorValidator(CollectionParams params) {
    this.params = params;
    schema = VectorSchema.of(VectorField.of(params));
  }

  /**
   * Validates a query vector.
   *
   * @param subject names the vector in an error about its numbers
   * @throws RejectedException for an unknown name, a wrong vector type or dimension, or a number
   *     that is not finite
   */
  public void check(String using, VectorValue value, String subject) {
    var field = schema.require(using);
    field.checkQueried(value);
    field.checkFinite(value, () -> subject);
  }

  /** Returns the named vector's metric, or the dot product for sparse vectors and unknown names. */
  public Distance distance(String using) {
    var dense = params.vectors().byName().get(using);
    return dense == null ? Distance.DOT : dense.distance();
  }
}
