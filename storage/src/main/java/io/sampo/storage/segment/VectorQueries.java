package io.sampo.storage.segment;

import io.sampo.storage.model.RefusedException;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.schema.CollectionParams;
import io.sampo.storage.schema.Distance;

/** Validates query vectors against a collection's schema before the request reaches its shards. */
public final class VectorQueries {
  private final CollectionParams params;
  private final VectorSchema schema;

  public VectorQueries(CollectionParams params) {
    this.params = params;
    schema = VectorSchema.of(VectorField.of(params));
  }

  /**
   * Validates a query vector.
   *
   * @throws RefusedException for an unknown name, or a wrong vector type or dimension
   */
  public void check(String using, VectorValue value) {
    schema.require(using).checkQueried(value);
  }

  /** Returns the named vector's metric, or the dot product for sparse vectors and unknown names. */
  public Distance distance(String using) {
    var dense = params.vectors().byName().get(using);
    return dense == null ? Distance.DOT : dense.distance();
  }
}
