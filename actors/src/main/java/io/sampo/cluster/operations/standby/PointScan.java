package io.sampo.cluster.operations.standby;

import io.sampo.cluster.operations.standby.PointComparison.Version;
import io.sampo.storage.model.PointId;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The progress of one pass over the points of a shard key. Pure.
 *
 * @param version the key's when the pass began, or when it found a difference
 * @param after where the next page begins, or the one with the difference
 * @param ended true after the last page, or one with a difference
 * @param atNanos when it last began or ended a page
 */
record PointScan(
    Version version,
    @Nullable PointId after,
    int limit,
    boolean ended,
    @Nullable PointId differing,
    long atNanos) {
  /** The minimum time between two passes in the background. */
  static final Duration REST = Duration.ofMinutes(1);

  static PointScan start(Version version, long nowNanos) {
    return new PointScan(version, null, StoredPoints.FIRST_PAGE_POINTS, false, null, nowNanos);
  }

  /** Returns true if a page is to be compared. An urgent caller relies on no earlier finding. */
  boolean isDue(Version current, boolean urgent, long nowNanos) {
    if (!ended || (urgent && differing != null)) {
      return true;
    }
    return !version.equals(current) && (urgent || nowNanos - atNanos >= REST.toNanos());
  }

  /** Returns the scan whose page is compared next. A finding stays until its page is equal. */
  PointScan resume(Version current, long nowNanos) {
    return ended && differing == null
        ? start(current, nowNanos)
        : new PointScan(version, after, limit, ended, differing, nowNanos);
  }

  PointScan advance(PointComparison.Page page, Version current, long nowNanos) {
    if (page.differing() != null) {
      return new PointScan(current, after, limit, true, page.differing(), nowNanos);
    }
    return differing != null
        ? start(current, nowNanos)
        : new PointScan(
            version, page.last(), page.nextLimit(), page.last() == null, null, nowNanos);
  }
}
