package io.sampo.fault;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.peers.RequestOutcome;
import java.net.URI;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Reads test points whose vector is generated from a single number. */
final class PointReads {
  static final int DIMENSION = 4;

  /** Scroll limit, larger than any test collection. */
  private static final int ALL = 10_000;

  private PointReads() {}

  static String vector(long number) {
    return "[%d, %d, %d, %d]".formatted(number, number + 1, number + 2, number + 3);
  }

  /** Retrieves those of the given points that exist; returns empty if the request fails. */
  static Optional<Map<Long, ExpectedPoint>> of(
      URI server, String collection, Collection<Long> points, Duration limit) {
    return in(retrieve(server, collection, points, limit));
  }

  static RequestOutcome retrieve(
      URI server, String collection, Collection<Long> points, Duration limit) {
    var ids = points.stream().map(String::valueOf).collect(Collectors.joining(", "));
    return post(
        server,
        "/collections/" + collection + "/points",
        "{\"ids\": [%s], \"with_payload\": true, \"with_vector\": true}".formatted(ids),
        limit);
  }

  /** Scrolls all points; returns empty if the request fails. */
  static Optional<Map<Long, ExpectedPoint>> scrolled(
      URI server, String collection, Duration limit) {
    return in(
        post(
            server,
            "/collections/" + collection + "/points/scroll",
            "{\"limit\": %d, \"with_payload\": true, \"with_vector\": true}".formatted(ALL),
            limit));
  }

  private static RequestOutcome post(URI server, String path, String body, Duration limit) {
    return RequestOutcome.to(server, "POST", path, Optional.of(body), limit);
  }

  /** Parses the points of a retrieve or scroll response; returns empty if the request failed. */
  static Optional<Map<Long, ExpectedPoint>> in(RequestOutcome response) {
    if (!(response instanceof RequestOutcome.Responded given) || given.status() != 200) {
      return Optional.empty();
    }
    var found = new HashMap<Long, ExpectedPoint>();
    var result = given.result();
    for (var point : result.isArray() ? result : result.path("points")) {
      if (found.put(point.path("id").asLong(), point(point)) != null) {
        throw new AssertionError("a point twice: " + given.text());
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
