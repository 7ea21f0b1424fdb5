package io.sampo.cluster.standby;

import io.sampo.cluster.standby.PointComparison.Version;
import io.sampo.storage.model.PointId;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The progress of one pass of the {@link PointMonitor} over a shard key's points. Pure.
 *
 * @param version the key's version when the pass began, or when it found a difference
 * @param after the id after which the next page begins. After a difference, that is the same page
 *     again.
 * @param limit the number of points in the next page
 * @param ended true after the last page, and after a page with a difference
 * @param differing the point that was found to differ, or {@code null}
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

  /**
   * Returns true if the background should compare a page: the pass is unfinished, or the key has
   * changed and the last pass is at least {@link #REST} ago.
   */
  boolean isDue(Version current, long nowNanos) {
    return !ended || (!version.equals(current) && nowNanos - atNanos >= REST.toNanos());
  }

  /**
   * Returns true if a switchover that began at {@code sinceNanos} needs more pages. That is so if
   * the pass is unfinished, if its difference was found earlier, or if it began earlier and the key
   * has changed since.
   */
  boolean isBehind(Version current, long sinceNanos) {
    if (!ended) {
      return true;
    }
    return differing != null
        ? atNanos - sinceNanos < 0
        : !version.equals(current) && beganNanos - sinceNanos < 0;
  }

  /**
   * Returns the scan with which to compare the next page. A pass that has ended without a
   * difference starts again. One with a difference keeps it, and repeats that page until it is
   * equal.
   */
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
