package io.sampo.storage.schema;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The definition of a named vector, as given when it is added to a collection. */
public sealed interface NewVector {
  /** A dense vector, or a multivector if {@code multivector} is set. */
  record Dense(int size, Distance distance, boolean multivector, @Nullable Datatype datatype)
      implements NewVector {}

  /** A sparse vector. */
  record Sparse(@Nullable Modifier modifier, @Nullable Datatype datatype) implements NewVector {}

  /** Returns the definition of a vector with this shape and no settings. */
  static NewVector of(VectorShape shape) {
    return switch (shape) {
      case VectorShape.Dense(var size, var distance, var multivector, var datatype) ->
          new Dense(size, distance, multivector, datatype);
      case VectorShape.Sparse _ -> new Sparse(null, null);
    };
  }

  default VectorShape shape() {
    return switch (this) {
      case Dense(var size, var distance, var multivector, var datatype) ->
          new VectorShape.Dense(size, distance, multivector, datatype);
      case Sparse _ -> new VectorShape.Sparse();
    };
  }

  /** Returns the definitions of a collection's vectors by name, in the collection's order. */
  static Map<String, NewVector> of(CollectionParams params) {
    var all = new LinkedHashMap<String, NewVector>();
    params
        .vectors()
        .byName()
        .forEach((name, vector) ->
            all.put(
                name,
                new Dense(
                    vector.size(), vector.distance(), vector.multivector(), vector.datatype())));
    params
        .sparseVectors()
        .forEach((name, vector) ->
            all.put(
                name,
                new Sparse(
                    vector.modifier(), vector.index() == null ? null : vector.index().datatype())));
    return Collections.unmodifiableMap(all);
  }
}
