package io.sampo.storage.schema;

import org.jspecify.annotations.Nullable;

/** Merges optional settings: a non-null change overrides the base value. */
final class OptionalSettingMerger {
  private OptionalSettingMerger() {}

  static <T> @Nullable T later(@Nullable T change, @Nullable T base) {
    return change != null ? change : base;
  }
}
