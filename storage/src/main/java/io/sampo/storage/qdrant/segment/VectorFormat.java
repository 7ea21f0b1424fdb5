package io.sampo.storage.qdrant.segment;

import io.sampo.storage.model.VectorValue;
import io.sampo.storage.qdrant.source.SourceFile;
import io.sampo.storage.schema.Datatype;
import io.sampo.storage.schema.NewVector;
import java.util.Objects;
import java.util.Optional;

/** How the values of one named vector are stored. Equal formats hold the same kind of vector. */
public sealed interface VectorFormat permits DenseFormat, SparseFormat {
  /** Decodes one stored value, whose size the caller has bounded. */
  VectorValue decode(SourceFile stored);

  /** Returns a written value in the shape that is stored, or empty if Qdrant rejects it. */
  Optional<VectorValue> accept(VectorValue written);

  static VectorFormat of(NewVector vector) {
    return switch (vector) {
      case NewVector.Dense(var size, var distance, var multivector, var datatype) ->
          new DenseFormat(
              size, distance, multivector, Objects.requireNonNullElse(datatype, Datatype.FLOAT32));
      case NewVector.Sparse _ -> new SparseFormat();
    };
  }
}
