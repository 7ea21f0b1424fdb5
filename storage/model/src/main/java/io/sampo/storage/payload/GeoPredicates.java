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

  /** Where a point or an area lies relative to a shape. */
  public enum Side {
    INSIDE,
    /** A point is on the shape's edge. An area may have points on both sides. */
    BOUNDARY,
    OUTSIDE
  }

  /** A rectangle in degrees that includes its edges and does not cross the antimeridian. */
  public record Area(double south, double north, double west, double east) {}

  /** A predicate that can also decide for a whole area. */
  public interface GeoShape extends GeoPredicate {
    /** Locates an area. In doubt it is on the boundary. */
    Side side(Area area);

    /** Returns a latitude that no point of the shape is above. */
    double top();

    /** Returns a latitude that no point of the shape is below. */
    double bottom();
  }

  /** A predicate on a geo point in degrees. */
  @FunctionalInterface
  public interface GeoPredicate {
    boolean test(double lon, double lat);
  }

  public static GeoShape box(GeoBoundingBox box) {
    return new Box(
        box.topLeft().lon(), box.bottomRight().lon(), box.topLeft().lat(), box.bottomRight().lat());
  }

  public static GeoShape radius(GeoRadius radius) {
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

  public static GeoShape polygon(GeoPolygon polygon) {
    var lats = polygon.exterior().stream().mapToDouble(GeoPoint::lat).summaryStatistics();
    var holes = polygon.interiors().stream().map(Ring::new).toList();
    return new Polygon(new Ring(polygon.exterior()), holes, lats.getMax(), lats.getMin());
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

  private record Box(double left, double right, double top, double bottom) implements GeoShape {
    @Override
    public boolean test(double lon, double lat) {
      return lat < top && lat > bottom && isBetweenSides(lon, lon);
    }

    private boolean isBetweenSides(double west, double east) {
      return left > right ? west > left || east < right : west > left && east < right;
    }

    @Override
    public Side side(Area area) {
      if (area.north() < top && area.south() > bottom && isBetweenSides(area.west(), area.east())) {
        return Side.INSIDE;
      }
      boolean isWest = area.east() <= left;
      boolean isEast = area.west() >= right;
      boolean isBeside = left > right ? isWest && isEast : isWest || isEast;
      return isBeside || area.south() >= top || area.north() <= bottom
          ? Side.OUTSIDE
          : Side.BOUNDARY;
    }
  }

  private record Polygon(Ring exterior, List<Ring> holes, double top, double bottom)
      implements GeoShape {
    @Override
    public boolean test(double lon, double lat) {
      if (exterior.side(lon, lat) != Side.INSIDE) {
        return false;
      }
      for (var hole : holes) {
        if (hole.side(lon, lat) != Side.OUTSIDE) {
          return false;
        }
      }
      return true;
    }

    @Override
    public Side side(Area area) {
      if (exterior.touches(area) || holes.stream().anyMatch(hole -> hole.touches(area))) {
        return Side.BOUNDARY;
      }
      return test(area.west(), area.south()) ? Side.INSIDE : Side.OUTSIDE;
    }
  }

  /**
   * Tests the great-circle distance. Polynomial bounds decide all points but those near the edge.
   */
  private static final class Circle implements GeoShape {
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
    private final double centerCosine;

    Circle(GeoPoint center, double metres) {
      this.center = center;
      this.metres = metres;
      double angle = metres / EARTH_RADIUS_METRES;
      band = Math.toDegrees(angle) * (1 + SLACK);
      limit = Math.pow(Math.sin(Math.min(angle, Math.PI) / 2), 2);
      double lat = Math.abs(center.lat());
      centerCosine = cosine(lat);
      minCosines = centerCosine * cosine(Math.min(90, lat + band));
      maxCosines = centerCosine * cosine(Math.max(0, lat - band));
    }

    @Override
    public double top() {
      return center.lat() + band;
    }

    @Override
    public double bottom() {
      return center.lat() - band;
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

    /** Bounds each term of the haversine formula over the area. */
    @Override
    public Side side(Area area) {
      double toSouth = area.south() - center.lat();
      double toNorth = center.lat() - area.north();
      double minLatGap = Math.max(0, Math.max(toSouth, toNorth));
      if (!(minLatGap <= band)) {
        return Side.OUTSIDE;
      }
      double halfWidth = (area.east() - area.west()) / 2;
      double gap = Math.abs(area.west() + halfWidth - center.lon());
      double lonGap = gap > 180 ? 360 - gap : gap;
      double maxLat = Math.min(90, Math.max(-area.south(), area.north()));
      if (haversine(minLatGap, maxLat, Math.max(0, lonGap - halfWidth)) > limit * (1 + SLACK)) {
        return Side.OUTSIDE;
      }
      double maxLatGap = Math.min(180, -Math.min(toSouth, toNorth));
      double minLat = Math.max(0, Math.max(area.south(), -area.north()));
      return haversine(maxLatGap, minLat, Math.min(180, lonGap + halfWidth)) < limit * (1 - SLACK)
          ? Side.INSIDE
          : Side.BOUNDARY;
    }

    private double haversine(double latGap, double lat, double lonGap) {
      double y = Math.sin(latGap * HALF_RADIANS_PER_DEGREE);
      double x = Math.sin(lonGap * HALF_RADIANS_PER_DEGREE);
      return y * y + centerCosine * cosine(lat) * x * x;
    }

    /** Returns a lower bound from the Taylor series, for angles up to a right angle. */
    private static double minSineSquared(double angle) {
      double square = angle * angle;
      return square * (1 - square * (1.0 / 3));
    }
  }

  /** A closed polygon ring, treated as planar in degrees. */
  private static final class Ring {
    private final double[] lons;
    private final double[] lats;

    Ring(List<GeoPoint> points) {
      lons = points.stream().mapToDouble(GeoPoint::lon).toArray();
      lats = points.stream().mapToDouble(GeoPoint::lat).toArray();
    }

    /** Returns true if an edge passes through the area. */
    boolean touches(Area area) {
      double halfWidth = (area.east() - area.west()) / 2;
      double halfHeight = (area.north() - area.south()) / 2;
      for (int i = 1; i < lons.length; i++) {
        // Two convex figures are apart if their projections on the normal of some side are.
        double x = (lons[i] - lons[i - 1]) / 2;
        double y = (lats[i] - lats[i - 1]) / 2;
        double lonGap = area.west() + halfWidth - (lons[i] - x);
        double latGap = area.south() + halfHeight - (lats[i] - y);
        if (Math.abs(lonGap) <= halfWidth + Math.abs(x)
            && Math.abs(latGap) <= halfHeight + Math.abs(y)
            && Math.abs(x * latGap - y * lonGap)
                <= Math.abs(x) * halfHeight + Math.abs(y) * halfWidth) {
          return true;
        }
      }
      return false;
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
