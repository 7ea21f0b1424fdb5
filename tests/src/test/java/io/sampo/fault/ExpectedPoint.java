package io.sampo.fault;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.harness.Response;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The expected state of a point: the number that generates its vector, and its payload.
 *
 * @param vector the components are {@code vector, vector + 1, …}
 */
record ExpectedPoint(long vector, Map<String, Long> payload) {
  static final int DIMENSION = 4;

  ExpectedPoint {
    payload = Map.copyOf(payload);
  }

  /** Returns the vector that a number generates, as JSON. */
  static String vectorOf(long number) {
    return "[%d, %d, %d, %d]".formatted(number, number + 1, number + 2, number + 3);
  }

  /** Parses the points of a retrieve or scroll response; returns empty if the request failed. */
  static Optional<Map<Long, ExpectedPoint>> in(Response response) {
    if (!response.isOk()) {
      return Optional.empty();
    }
    var found = new HashMap<Long, ExpectedPoint>();
    var result = response.result();
    for (var point : result.isArray() ? result : result.path("points")) {
      if (found.put(point.path("id").asLong(), of(point)) != null) {
        throw new AssertionError("a point twice: " + response.text());
      }
    }
    return Optional.of(found);
  }

  static ExpectedPoint of(JsonNode point) {
    long number = point.path("vector").path(0).asLong();
    for (int i = 0; i < DIMENSION; i++) {
      if (point.path("vector").path(i).asLong() != number + i) {
        throw new AssertionError("a torn vector: " + point);
      }
    }
    var payload = new TreeMap<String, Long>();
    point.path("payload").forEachEntry((key, value) -> payload.put(key, value.asLong()));
    return new ExpectedPoint(number, payload);
  }
}
