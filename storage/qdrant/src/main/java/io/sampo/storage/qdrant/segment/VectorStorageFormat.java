package io.sampo.storage.qdrant.segment;

import io.sampo.storage.model.VectorValue;
import io.sampo.storage.qdrant.source.SourceFile;
import io.sampo.storage.schema.CollectionParams;
import io.sampo.storage.schema.Datatype;
import io.sampo.storage.schema.NewVector;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/** How the values of one named vector are stored. Equal formats hold the same kind of vector. */
public sealed interface VectorStorageFormat
    permits DenseVectorStorageFormat, SparseVectorStorageFormat {
  /** Decodes one stored vector. The caller must have checked that its size is within limits. */
  VectorValue decode(SourceFile stored);

  /**
   * Converts a vector from a client's write to the shape in which Qdrant stores it. Returns empty
   * if Qdrant would reject the vector.
   */
  Optional<VectorValue> accept(VectorValue written);

  /** Returns the formats of a collection's vectors by name. */
  static Map<String, VectorStorageFormat> of(CollectionParams params) {
    return NewVector.of(params).entrySet().stream()
        .collect(Collectors.toMap(Map.Entry::getKey, vector -> of(vector.getValue())));
  }

  private static VectorStorageFormat of(NewVector vector) {
    return switch (vector) {
      case NewVector.Dense(var size, var distance, var multivector, var datatype) ->
          new DenseVectorStorageFormat(
              size, distance, multivector, Objects.requireNonNullElse(datatype, Datatype.FLOAT32));
      case NewVector.Sparse _ -> new SparseVectorStorageFormat();
    };
  }
}
