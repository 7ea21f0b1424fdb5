package io.sampo.storage.schema;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What determines the stored values of a named vector. It has no setting that a PATCH can change,
 * so compare shapes, not definitions, to tell whether values or files fit a vector.
 */
public sealed interface VectorShape {
  /** A dense vector, or a multivector if {@code multivector} is set. */
  record Dense(int size, Distance distance, boolean multivector, @Nullable Datatype datatype)
      implements VectorShape {}

  /** A sparse vector. Its modifier and the datatype of its index are settings. */
  record Sparse() implements VectorShape {}

  /** Returns the shapes of a collection's vectors by name, in the collection's order. */
  static Map<String, VectorShape> of(CollectionParams params) {
    var shapes = new LinkedHashMap<String, VectorShape>();
    NewVector.of(params).forEach((name, vector) -> shapes.put(name, vector.shape()));
    return Collections.unmodifiableMap(shapes);
  }
}
