package io.sampo.http.json.request;

import static io.sampo.http.json.JsonValueConverters.listOf;
import static java.util.Objects.requireNonNullElse;

import io.sampo.cluster.api.validation.RequestValidationLimits;
import io.sampo.http.json.Json;
import io.sampo.http.json.JsonFormatException;
import io.sampo.http.json.JsonObjectAccessor;
import io.sampo.http.json.JsonValueConverters;
import io.sampo.storage.model.Condition.GeoBoundingBox;
import io.sampo.storage.model.Condition.GeoPolygon;
import io.sampo.storage.model.Condition.GeoRadius;
import io.sampo.storage.model.GeoPoint;
import java.util.List;

/** Reads geo points, boxes, circles and polygons. */
final class GeoReader {

  private GeoReader() {}

  private static GeoPoint point(Json json) {
    return point(JsonObjectAccessor.of(json, "GeoPoint").onlySet("lon", "lat"));
  }

  static GeoPoint point(JsonObjectAccessor fields) {
    double lon = fields.required("lon", JsonValueConverters::f64);
    double lat = fields.required("lat", JsonValueConverters::f64);
    if (Math.abs(lon) > 180 || Math.abs(lat) > 90) {
      throw new JsonFormatException(
          "Wrong format of GeoPoint payload: expected `lat` = "
              + lat
              + " within [-90;90] and `lon` = "
              + lon
              + " within [-180;180]");
    }
    return new GeoPoint(lon, lat);
  }

  static GeoBoundingBox box(Json json) {
    var fields = JsonObjectAccessor.of(json, "GeoBoundingBox").onlySet("top_left", "bottom_right");
    return new GeoBoundingBox(
        fields.required("top_left", GeoReader::point),
        fields.required("bottom_right", GeoReader::point));
  }

  static GeoRadius radius(Json json) {
    var fields = JsonObjectAccessor.of(json, "GeoRadius").onlySet("center", "radius");
    return new GeoRadius(
        fields.required("center", GeoReader::point),
        fields.required("radius", JsonValueConverters::f64));
  }

  static GeoPolygon polygon(Json json) {
    var fields = JsonObjectAccessor.of(json, "GeoPolygon").onlySet("exterior", "interiors");
    List<GeoPoint> exterior = fields.required("exterior", GeoReader::ring);
    var interiors = fields.optional("interiors", listOf(GeoReader::ring));
    return new GeoPolygon(exterior, requireNonNullElse(interiors, List.of()));
  }

  private static List<GeoPoint> ring(Json json) {
    var points =
        JsonObjectAccessor.of(json, "GeoLineString")
            .onlySet("points")
            .required("points", listOf(GeoReader::point));
    if (points.size() < RequestValidationLimits.MIN_RING_POINTS) {
      throw new JsonFormatException(
          "Validation failed: polygon invalid, the size must be at least %d, got %d"
              .formatted(RequestValidationLimits.MIN_RING_POINTS, points.size()));
    }
    if (!points.getFirst().equals(points.getLast())) {
      throw new JsonFormatException(
          "Validation failed: polygon invalid, the first and the last points should be the same to"
              + " form a closed line");
    }
    return points;
  }
}
