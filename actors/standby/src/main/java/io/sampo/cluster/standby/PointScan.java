package io.sampo.cluster.standby;

import io.sampo.cluster.standby.PointComparison.Version;
import io.sampo.storage.model.PointId;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The progress of one pass over the points of a shard key. Pure.
 *
 * @param version the key's when the pass began, or when it found a difference
 * @param after where the next page begins, or the one with the difference
 * @param ended true after the last page, or one with a difference
 * @param beganNanos when the pass began
 * @param atNanos when it last began or ended a page
 */
record PointScan(
    Version version,
    @Nullable PointId after,
    int limit,
    boolean ended,
    @Nullable PointId differing,
    long beganNanos,
    long atNanos) {
  /** The minimum time between two passes in the background. */
  static final Duration REST = Duration.ofMinutes(1);

  static PointScan start(Version version, long nowNanos) {
    return new PointScan(
        version, null, StoredPoints.FIRST_PAGE_POINTS, false, null, nowNanos, nowNanos);
  }

  /** Returns true if a page is to be compared in the background. */
  boolean isDue(Version current, long nowNanos) {
    return !ended || (!version.equals(current) && nowNanos - atNanos >= REST.toNanos());
  }

  /** Returns true if its result may not hold for the points as they were at a time. */
  boolean isBehind(Version current, long sinceNanos) {
    if (!ended) {
      return true;
    }
    return differing != null
        ? atNanos - sinceNanos < 0
        : !version.equals(current) && beganNanos - sinceNanos < 0;
  }

  /** Returns the scan whose page is compared next. A finding stays until its page is equal. */
  PointScan resume(Version current, long nowNanos) {
    return ended && differing == null
        ? start(current, nowNanos)
        : new PointScan(version, after, limit, ended, differing, beganNanos, nowNanos);
  }

  PointScan advance(PointComparison.Page page, Version current, long nowNanos) {
    if (page.differing() != null) {
      return new PointScan(current, after, limit, true, page.differing(), beganNanos, nowNanos);
    }
    return differing != null
        ? start(current, nowNanos)
        : new PointScan(
            version,
            page.last(),
            page.nextLimit(),
            page.last() == null,
            null,
            beganNanos,
            nowNanos);
  }
}
