package io.sampo.storage.schema;

import org.jspecify.annotations.Nullable;

/** WAL size settings. A {@code null} field is unset. */
public record WalConfig(
    @Bounds(min = 1) @Nullable Long walCapacityMb,
    @Nullable Long walSegmentsAhead,
    @Bounds(min = 1) @Nullable Long walRetainClosed) {

  public static final WalConfig UNSET = new WalConfig(null, null, null);
  public static final WalConfig DEFAULTS = new WalConfig(32L, 0L, 1L);

  /** Returns this configuration with unset fields taken from {@code base}. */
  public WalConfig over(WalConfig base) {
    return RecordFields.over(WalConfig.class, this, base);
  }
}
