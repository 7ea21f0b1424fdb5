package io.sampo.storage.shard;

/**
 * Tells up to which operation a replica's writes are visible to clients. Visibility lags while
 * {@code prevent_unoptimized} hides unindexed points. Operation numbers are comparable only within
 * one replica.
 *
 * @param applied the last applied operation
 * @param visible the last operation up to which no point is hidden
 */
public record WriteVisibilityWatermark(long applied, long visible) {
  /** Constant for a replica whose applied writes are all visible to clients. */
  public static final WriteVisibilityWatermark ALL = new WriteVisibilityWatermark(0, 0);

  /**
   * Returns true if clients now see every write that had been applied when the watermark {@code
   * earlier} was taken.
   */
  public boolean covers(WriteVisibilityWatermark earlier) {
    return visible >= Math.min(applied, earlier.applied);
  }
}
