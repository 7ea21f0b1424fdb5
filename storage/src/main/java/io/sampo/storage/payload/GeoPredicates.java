package io.sampo.storage.payload;

import io.sampo.storage.model.Condition.GeoBoundingBox;
import io.sampo.storage.model.Condition.GeoPolygon;
import io.sampo.storage.model.Condition.GeoRadius;
import io.sampo.storage.model.GeoPoint;
import io.sampo.storage.model.JsonPath;
import java.util.List;

/** Geo predicates on {@code {"lon", "lat"}} points in degrees. Boundaries count as outside. */
public final class GeoPredicates {
  /** Mean radius of the Earth in metres. */
  static final double EARTH_RADIUS_METRES = 6_371_008.8;

  private static final int MAX_SMALL_POLYGON_VERTICES = 512;

  private static final PayloadPathEvaluator LON = new PayloadPathEvaluator(JsonPath.of("lon"));
  private static final PayloadPathEvaluator LAT = new PayloadPathEvaluator(JsonPath.of("lat"));

  private GeoPredicates() {}

  /** A predicate on a geo point in degrees. */
  @FunctionalInterface
  public interface GeoPredicate {
    boolean test(double lon, double lat);
  }

  public static GeoPredicate box(GeoBoundingBox box) {
    double left = box.topLeft().lon();
    double right = box.bottomRight().lon();
    double top = box.topLeft().lat();
    double bottom = box.bottomRight().lat();
    boolean crosses = left > right;
    return (lon, lat) ->
        lat < top
            && lat > bottom
            && (crosses ? lon > left || lon < right : lon > left && lon < right);
  }

  public static GeoPredicate radius(GeoRadius radius) {
    return new Circle(radius.center(), radius.radiusMetres());
  }

  /** Returns true if testing a point against the polygon costs more than reading a payload. */
  public static boolean isLarge(GeoPolygon polygon) {
    return polygon.vertices() > MAX_SMALL_POLYGON_VERTICES;
  }

  /** Returns the bounding box of the polygon. */
  public static GeoBoundingBox bounds(GeoPolygon polygon) {
    var lons = polygon.exterior().stream().mapToDouble(GeoPoint::lon).summaryStatistics();
    var lats = polygon.exterior().stream().mapToDouble(GeoPoint::lat).summaryStatistics();
    return new GeoBoundingBox(
        new GeoPoint(lons.getMin(), lats.getMax()), new GeoPoint(lons.getMax(), lats.getMin()));
  }

  public static GeoPredicate polygon(GeoPolygon polygon) {
    var exterior = new Ring(polygon.exterior());
    var interiors = polygon.interiors().stream().map(Ring::new).toList();
    return (lon, lat) -> {
      if (exterior.side(lon, lat) != Side.INSIDE) {
        return false;
      }
      for (var hole : interiors) {
        if (hole.side(lon, lat) != Side.OUTSIDE) {
          return false;
        }
      }
      return true;
    };
  }

  /** Returns the great-circle distance in metres (haversine). */
  public static double metres(double lon1, double lat1, double lon2, double lat2) {
    double dLat = Math.toRadians(lat2 - lat1);
    double dLon = Math.toRadians(lon2 - lon1);
    double sinLat = Math.sin(dLat / 2);
    double sinLon = Math.sin(dLon / 2);
    double a =
        sinLat * sinLat
            + Math.cos(Math.toRadians(lat1)) * Math.cos(Math.toRadians(lat2)) * sinLon * sinLon;
    return 2 * EARTH_RADIUS_METRES * Math.asin(Math.min(1, Math.sqrt(a)));
  }

  /** Returns true if the CBOR value at offset {@code at} is a geo point that passes the test. */
  public static boolean test(byte[] bytes, int at, GeoPredicate test) {
    if (!Cbor.isMap(bytes, at)) {
      return false;
    }
    double lon = member(LON, bytes, at);
    double lat = member(LAT, bytes, at);
    return Math.abs(lon) <= 180 && Math.abs(lat) <= 90 && test.test(lon, lat);
  }

  private static double member(PayloadPathEvaluator path, byte[] bytes, int at) {
    int value = path.first(bytes, at);
    return value < 0 ? Double.NaN : Cbor.number(bytes, value);
  }

  /**
   * Tests the great-circle distance. Polynomial bounds decide all points but those near the edge.
   */
  private static final class Circle implements GeoPredicate {
    /** The relative margin that covers rounding errors. */
    private static final double SLACK = 1e-6;

    private static final double HALF_RADIANS_PER_DEGREE = Math.PI / 360;

    private final GeoPoint center;
    private final double metres;

    /** The radius in degrees of latitude. */
    private final double band;

    /** The haversine of the radius. */
    private final double limit;

    /** The range of the product of the cosines of the center's latitude and one within the band. */
    private final double minCosines;

    private final double maxCosines;

    Circle(GeoPoint center, double metres) {
      this.center = center;
      this.metres = metres;
      double angle = metres / EARTH_RADIUS_METRES;
      band = Math.toDegrees(angle) * (1 + SLACK);
      limit = Math.pow(Math.sin(Math.min(angle, Math.PI) / 2), 2);
      double lat = Math.abs(center.lat());
      minCosines = cosine(lat) * cosine(Math.min(90, lat + band));
      maxCosines = cosine(lat) * cosine(Math.max(0, lat - band));
    }

    private static double cosine(double degrees) {
      return Math.cos(Math.toRadians(degrees));
    }

    @Override
    public boolean test(double lon, double lat) {
      double latGap = Math.abs(lat - center.lat());
      if (!(latGap <= band)) {
        return false;
      }
      double lonGap = Math.abs(lon - center.lon());
      double y = latGap * HALF_RADIANS_PER_DEGREE;
      double x = (lonGap > 180 ? 360 - lonGap : lonGap) * HALF_RADIANS_PER_DEGREE;
      if (minSineSquared(y) + minCosines * minSineSquared(x) > limit * (1 + SLACK)) {
        return false;
      }
      return y * y + maxCosines * x * x < limit * (1 - SLACK)
          || metres(center.lon(), center.lat(), lon, lat) < metres;
    }

    /** Returns a lower bound from the Taylor series, for angles up to a right angle. */
    private static double minSineSquared(double angle) {
      double square = angle * angle;
      return square * (1 - square * (1.0 / 3));
    }
  }

  private enum Side {
    INSIDE,
    BOUNDARY,
    OUTSIDE
  }

  /** A closed polygon ring, treated as planar in degrees. */
  private static final class Ring {
    private final double[] lons;
    private final double[] lats;

    Ring(List<GeoPoint> points) {
      lons = points.stream().mapToDouble(GeoPoint::lon).toArray();
      lats = points.stream().mapToDouble(GeoPoint::lat).toArray();
    }

    /** Locates a point by ray casting: counts the edges that a ray to the east crosses. */
    Side side(double lon, double lat) {
      boolean inside = false;
      for (int i = 1; i < lons.length; i++) {
        double lon1 = lons[i - 1];
        double lat1 = lats[i - 1];
        double lon2 = lons[i];
        double lat2 = lats[i];
        double turn = (lon2 - lon1) * (lat - lat1) - (lon - lon1) * (lat2 - lat1);
        if (turn == 0
            && lon >= Math.min(lon1, lon2)
            && lon <= Math.max(lon1, lon2)
            && lat >= Math.min(lat1, lat2)
            && lat <= Math.max(lat1, lat2)) {
          return Side.BOUNDARY;
        }
        if (lat1 > lat != lat2 > lat && turn > 0 == lat2 > lat1) {
          inside = !inside;
        }
      }
      return inside ? Side.INSIDE : Side.OUTSIDE;
    }
  }
}
