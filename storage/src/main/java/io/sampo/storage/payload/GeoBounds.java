package io.sampo.storage.payload;

import io.sampo.storage.model.Condition.GeoBoundingBox;
import io.sampo.storage.model.Condition.GeoRadius;

/**
 * Latitudes and longitudes, in degrees, that enclose a shape and include their edges. The
 * longitudes may exceed ±180, so that {@code west <= east} also holds across the antimeridian.
 */
public record GeoBounds(double south, double north, double west, double east) {
  /** The relative margin, and the one in degrees, that cover rounding errors. */
  private static final double SLACK = 1e-5;

  public static GeoBounds of(GeoBoundingBox box) {
    double west = box.topLeft().lon();
    double east = box.bottomRight().lon();
    return new GeoBounds(
        box.bottomRight().lat(), box.topLeft().lat(), west, west > east ? east + 360 : east);
  }

  public static GeoBounds of(GeoRadius circle) {
    var center = circle.center();
    double angle =
        Math.max(0, circle.radiusMetres()) / GeoPredicates.EARTH_RADIUS_METRES * (1 + SLACK);
    double height = Math.toDegrees(angle) + SLACK;
    boolean holdsPole = Math.abs(center.lat()) + height >= 90;
    double width =
        holdsPole
            ? 180
            : Math.toDegrees(Math.asin(Math.sin(angle) / Math.cos(Math.toRadians(center.lat()))))
                + SLACK;
    return new GeoBounds(
        center.lat() - height, center.lat() + height, center.lon() - width, center.lon() + width);
  }

  /** Returns 1 if the latitude is outside, and otherwise 0. Has no branch. */
  public int excludesLatitude(double lat) {
    // Adding zero turns a negative zero into a positive one.
    long signs =
        Double.doubleToRawLongBits(lat - south + 0.0)
            | Double.doubleToRawLongBits(north - lat + 0.0);
    return (int) (signs >>> (Long.SIZE - 1));
  }
}
