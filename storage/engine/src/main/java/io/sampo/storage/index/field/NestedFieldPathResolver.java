package io.sampo.storage.index.field;

import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.schema.FieldSchema;
import org.jspecify.annotations.Nullable;

/** Interprets and validates {@code nested}, which indexes a field per array element. */
public final class NestedFieldPathResolver {
  private NestedFieldPathResolver() {}

  /** Returns the array that encloses a nested index, or {@code null} if the index is not nested. */
  static @Nullable JsonPath array(FieldSchema schema) {
    var nested = schema.params().nested();
    return nested == null ? null : JsonPath.of(nested);
  }

  /** Returns the field's path relative to an array element, or unchanged if it is not nested. */
  static JsonPath inner(JsonPath field, FieldSchema schema) {
    var array = array(schema);
    return array == null ? field : field.inside(array).orElseThrow();
  }

  /**
   * Validates the {@code nested} parameter.
   *
   * @throws RejectedException if the field is not inside the array, the array is itself nested, or
   *     the index is a tenant or principal index
   */
  public static void check(JsonPath field, FieldSchema schema) {
    var array = array(schema);
    if (array == null) {
      return;
    }
    var params = schema.params();
    if (Boolean.TRUE.equals(params.isTenant()) || Boolean.TRUE.equals(params.isPrincipal())) {
      throw rejected("nested `" + array + "` can't be combined with `is_tenant` or `is_principal`");
    }
    if (array.steps().stream().filter(JsonPath.Step.Each.class::isInstance).count() != 1) {
      throw rejected("nested `" + array + "` must be one array, and not lie within another");
    }
    if (field.inside(array).isEmpty()) {
      throw rejected(
          "field `%s` must be inside the elements of nested `%s`, like `%s.price`"
              .formatted(field, array, array));
    }
  }

  private static RejectedException rejected(String reason) {
    return RejectedException.badInput("Validation failed: " + reason);
  }
}
