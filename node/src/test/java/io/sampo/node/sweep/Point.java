package io.sampo.node.sweep;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A version of a point, from which its payload and vectors follow.
 *
 * @param version counts its upserts
 * @param rank the payload field that updates change
 */
record Point(int id, int version, int rank) {
  static final int DENSE_SIZE = 16;
  static final int MULTI_SIZE = 32;

  private static final Map<Point, ObjectNode> JSON = new ConcurrentHashMap<>();

  /** Only the small tenant has multivectors, which keeps their graphs cheap to build. */
  String tenant() {
    return id % 8 == 0 ? "small" : "large";
  }

  /** Returns the point as it is upserted and retrieved. The caller must not change it. */
  JsonNode json() {
    return JSON.computeIfAbsent(this, Point::build);
  }

  boolean matches(JsonNode returned) {
    return Stream.of("id", "payload", "vector")
        .allMatch(part -> json().path(part).equals(returned.path(part)));
  }

  /** Returns its score, or 0 without that vector. The values are such that no sum is rounded. */
  float score(String using, JsonNode query) {
    var vector = json().path("vector").path(using);
    if (query.has("indices")) {
      return (float)
          IntStream.range(0, 2)
              .filter(i -> query.path("indices").path(i).equals(vector.path("indices").path(i)))
              .mapToDouble(i ->
                  query.path("values").path(i).asDouble()
                      * vector.path("values").path(i).asDouble())
              .sum();
    }
    return (float)
        (query.path(0).isArray()
            ? query
                .valueStream()
                .mapToDouble(
                    part -> vector.valueStream().mapToDouble(own -> dot(part, own)).max().orElse(0))
                .sum()
            : dot(query, vector));
  }

  private static double dot(JsonNode one, JsonNode other) {
    return IntStream.range(0, one.size())
        .mapToDouble(i -> one.path(i).asDouble() * other.path(i).asDouble())
        .sum();
  }

  private ObjectNode build() {
    var random = new Random(id * 31L + version);
    var point = Client.JSON.createObjectNode().put("id", id);
    point
        .putObject("payload")
        .put("tenant", tenant())
        .put("rank", rank)
        .put("text", "This is version %d of the point with the id %d".formatted(version, id));
    var vectors = point.putObject("vector");
    fill(vectors.putArray("dense"), DENSE_SIZE, random);
    if (tenant().equals("small")) {
      var multi = vectors.putArray("multi");
      for (int row = 0; row < 4 + id % 3 / 2; row++) {
        fill(multi.addArray(), MULTI_SIZE, random);
      }
    }
    var sparse = vectors.putObject("sparse");
    sparse.putArray("indices").add(id % 2).add(2 + id % 3);
    fill(sparse.putArray("values"), 2, random);
    return point;
  }

  private static void fill(ArrayNode vector, int size, Random random) {
    random.ints(size, 1, 100).forEach(value -> vector.add(value + 0.5));
  }
}
