package io.sampo.cluster.api.points;

import io.sampo.storage.model.PointId;
import io.sampo.storage.model.VectorValue;

/** A query input: a vector, or the id of a point whose vector is used. */
public sealed interface VectorInput {
  /** An explicit vector. */
  record Raw(VectorValue value) implements VectorInput {}

  /** A reference to a stored point's vector. */
  record OfPoint(PointId id) implements VectorInput {}
}
