package io.sampo.grpc.mapping;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Optional members between records, where absence is {@code null}, and messages. */
final class Fields {
  private Fields() {}

  /** Sets a field of a message, unless there is nothing to set. */
  static <T> void set(@Nullable T value, Consumer<? super T> setter) {
    if (value != null) {
      setter.accept(value);
    }
  }

  /** As {@link #set}, for 32-bit fields of values that are longer in the model. */
  static void setInt(@Nullable Long value, Consumer<Integer> setter) {
    if (value != null) {
      setter.accept((int) Math.min(value, 0xFFFF_FFFFL));
    }
  }

  /** An unsigned 32-bit field. */
  static @Nullable Long unsigned(boolean given, int value) {
    return given ? Integer.toUnsignedLong(value) : null;
  }

  /** An unsigned 64-bit field, see {@link #saturated}. */
  static @Nullable Long number(boolean given, long value) {
    return given ? saturated(value) : null;
  }

  /** An unsigned value, or the largest long if it is above that, as over REST. */
  static long saturated(long unsigned) {
    return unsigned < 0 ? Long.MAX_VALUE : unsigned;
  }

  /** A boolean field. */
  static @Nullable Boolean bool(boolean given, boolean value) {
    return given ? value : null;
  }
}
