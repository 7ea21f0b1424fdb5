package io.sampo.cluster.api.points;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sampo.storage.model.VectorValue;
import org.jspecify.annotations.Nullable;

/**
 * The vectors that a model makes.
 *
 * @param type {@code dense}, {@code multi} or {@code sparse}
 * @param size {@code null} for sparse vectors
 */
@JsonInclude(JsonInclude.Include.ALWAYS)
public record ModelShape(String type, @Nullable Integer size) {
  public static ModelShape of(VectorValue vector) {
    return switch (vector) {
      case VectorValue.Dense(var values) -> new ModelShape("dense", values.length);
      case VectorValue.Multi(_, var dimension) -> new ModelShape("multi", dimension);
      case VectorValue.Sparse _ -> new ModelShape("sparse", null);
      case VectorValue.Pending pending -> throw pending.unresolved();
    };
  }
}
