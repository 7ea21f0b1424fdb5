package io.sampo.grpc.mapping;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Converts between optional protobuf fields and nullable model values. */
final class OptionalProtoFieldMapper {
  private OptionalProtoFieldMapper() {}

  /** Calls the setter unless the value is {@code null}. */
  static <T> void set(@Nullable T value, Consumer<? super T> setter) {
    if (value != null) {
      setter.accept(value);
    }
  }

  /** Caps a uint64 at {@code Long.MAX_VALUE}, as the REST API does. */
  static long saturated(long unsigned) {
    return unsigned < 0 ? Long.MAX_VALUE : unsigned;
  }
}
