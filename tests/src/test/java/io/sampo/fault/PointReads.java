package io.sampo.fault;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.harness.Response;
import io.sampo.harness.Rest;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Reads test points whose vector is generated from a single number. */
final class PointReads {
  static final int DIMENSION = 4;

  /** Scroll limit, larger than any test collection. */
  private static final int ALL = 10_000;

  private PointReads() {}

  static String vector(long number) {
    return "[%d, %d, %d, %d]".formatted(number, number + 1, number + 2, number + 3);
  }

  static Response retrieve(Rest server, String collection, Collection<Long> points) {
    var body = "{'ids': %s, 'with_payload': true, 'with_vector': true}".formatted(points);
    return server.post("/collections/" + collection + "/points", body);
  }

  static Response scroll(Rest server, String collection) {
    var body = "{'limit': %d, 'with_payload': true, 'with_vector': true}".formatted(ALL);
    return server.post("/collections/" + collection + "/points/scroll", body);
  }

  /** Parses the points of a retrieve or scroll response; returns empty if the request failed. */
  static Optional<Map<Long, ExpectedPoint>> in(Response response) {
    if (!response.isOk()) {
      return Optional.empty();
    }
    var found = new HashMap<Long, ExpectedPoint>();
    var result = response.result();
    for (var point : result.isArray() ? result : result.path("points")) {
      if (found.put(point.path("id").asLong(), point(point)) != null) {
        throw new AssertionError("a point twice: " + response.text());
      }
    }
    return Optional.of(found);
  }

  static ExpectedPoint point(JsonNode point) {
    long number = point.path("vector").path(0).asLong();
    for (int i = 0; i < DIMENSION; i++) {
      if (point.path("vector").path(i).asLong() != number + i) {
        throw new AssertionError("a torn vector: " + point);
      }
    }
    var payload = new TreeMap<String, Long>();
    point
        .path("payload")
        .properties()
        .forEach(key -> payload.put(key.getKey(), key.getValue().asLong()));
    return new ExpectedPoint(number, payload);
  }
}
