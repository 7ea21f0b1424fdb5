package io.sampo.storage.shard;

/**
 * Tells up to which operation a replica's writes are visible to clients. Visibility lags while
 * {@code prevent_unoptimized} hides unindexed points. Operation numbers are comparable only within
 * one replica.
 *
 * @param applied the last applied operation
 * @param visible the last operation up to which no point is hidden
 */
public record ReadWatermark(long applied, long visible) {
  /** The read watermark of a replica on which all applied writes are visible. */
  public static final ReadWatermark ALL = new ReadWatermark(0, 0);

  /**
   * The watermark of a remote replica that hides unindexed points, and whose operation numbers are
   * unknown.
   */
  public static final ReadWatermark UNKNOWN = new ReadWatermark(Long.MAX_VALUE, 0);

  /** Returns true if everything that was applied at the time of {@code earlier} is now visible. */
  public boolean covers(ReadWatermark earlier) {
    return visible >= Math.min(applied, earlier.applied);
  }
}
