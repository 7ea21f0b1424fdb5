package io.sampo.lifetime;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.harness.Json;
import java.util.Optional;
import java.util.stream.IntStream;

/** Computes the score of an exact search. */
final class Scores {
  private Scores() {}

  /** Returns the score, or empty for a sparse vector that shares no index with the query. */
  static Optional<Double> of(Shape shape, JsonNode query, JsonNode stored) {
    if (shape.isSparse()) {
      var indices = Json.elements(stored.path("indices"));
      return IntStream.range(0, query.path("indices").size())
          .filter(i -> indices.contains(query.path("indices").path(i)))
          .mapToObj(i ->
              query.path("values").path(i).asDouble()
                  * stored
                      .path("values")
                      .path(indices.indexOf(query.path("indices").path(i)))
                      .asDouble())
          .reduce(Double::sum);
    }
    boolean cosine = shape.distance().equals("Cosine");
    var rows = shape.rows(stored, cosine);
    double sum = 0;
    for (var one : shape.rows(query, cosine)) {
      sum += rows.stream().mapToDouble(row -> similarity(shape, one, row)).max().orElseThrow();
    }
    return Optional.of(
        switch (shape.distance()) {
          case "Euclid" -> Math.sqrt(-sum);
          case "Manhattan" -> -sum;
          default -> sum;
        });
  }

  private static double similarity(Shape shape, double[] one, double[] other) {
    double sum = 0;
    for (int i = 0; i < one.length; i++) {
      sum +=
          switch (shape.distance()) {
            case "Euclid" -> -Math.pow(one[i] - other[i], 2);
            case "Manhattan" -> -Math.abs(one[i] - other[i]);
            default -> one[i] * other[i];
          };
    }
    return sum;
  }

  /** Returns the error that rounding can cause, if the largest score is {@code scale}. */
  static double tolerance(Shape shape, JsonNode query, double scale) {
    int rows = shape.kind() == Shape.Kind.MULTI ? query.size() : 1;
    return (0.001 + shape.tolerance()) * Math.max(rows, scale);
  }
}
