package io.sampo.node.cli.importer;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.storage.vector.CosineNormalizer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Checks whether a point on the target matches the source point. The comparison tolerates the
 * changes that a server makes on write: normalization, rounding to the vector datatype, and
 * reordering.
 *
 * @param vectorParams the parameters of each dense vector by name
 */
record PointEquivalenceChecker(Map<String, JsonNode> vectorParams) {
  /**
   * Relative tolerance for float32 vectors. Normalization results vary slightly with the order of
   * summation.
   */
  private static final double FLOAT32_ERROR = 1e-5;

  /** The relative tolerance for float16 vectors: one unit in the last place (ULP). */
  private static final double FLOAT16_ERROR = 0x1p-10;

  private static final double FLOAT16_MIN_VALUE = 0x1p-24;

  /**
   * For each lossy datatype, the largest accepted Euclidean distance between the original and the
   * stored vector, as a fraction of the original's length.
   */
  private static final Map<String, Double> QUANTIZATION_ERROR =
      Map.of("turbo4", 0.25, "turbo8", 0.02, "turbo16", 0.001);

  /**
   * The tolerance for comparing doubles, in units in the last place. Qdrant's JSON parser may round
   * the last bit differently.
   */
  private static final int MAX_DOUBLE_ULPS = 2;

  /**
   * Returns which part of the two points differs (the payload or a vector), or empty if they match.
   */
  Optional<String> difference(RawJsonPoint source, RawJsonPoint target) {
    if (!Arrays.equals(source.payload(), target.payload())
        && !sameJson(
            PointJsonCodec.tree(source.payload()), PointJsonCodec.tree(target.payload()))) {
      return Optional.of("payload");
    }
    if (Arrays.equals(source.vector(), target.vector())) {
      return Optional.empty();
    }
    var expected = vectorsByName(source);
    var actual = vectorsByName(target);
    return Stream.concat(expected.propertyStream(), actual.propertyStream())
        .map(Map.Entry::getKey)
        .distinct()
        .filter(name -> !sameVector(name, expected.path(name), actual.path(name)))
        .findFirst()
        .map(name -> name.isEmpty() ? "vector" : "vector '" + name + "'");
  }

  /**
   * Compares two JSON values, ignoring the order of keys. An integer never equals a float, because
   * filters distinguish the two types.
   */
  static boolean sameJson(JsonNode expected, JsonNode actual) {
    return expected.equals((a, b) -> sameScalar(a, b) ? 0 : 1, actual);
  }

  private static boolean sameScalar(JsonNode a, JsonNode b) {
    return (a.isDouble() && b.isDouble())
        ? Math.abs(a.doubleValue() - b.doubleValue()) <= MAX_DOUBLE_ULPS * Math.ulp(a.doubleValue())
        : a.equals(b);
  }

  private static JsonNode vectorsByName(RawJsonPoint point) {
    var vector = PointJsonCodec.tree(point.vector());
    return vector.isArray() ? PointJsonCodec.object().set("", vector) : vector;
  }

  private boolean sameVector(String name, JsonNode expected, JsonNode actual) {
    var params = vectorParams.get(name);
    if (params == null) {
      return weights(expected).equals(weights(actual));
    }
    var expectedRows = rows(expected);
    var actualRows = rows(actual);
    return expectedRows.size() == actualRows.size()
        && IntStream.range(0, expectedRows.size())
            .allMatch(i -> sameRow(params, floats(expectedRows.get(i)), floats(actualRows.get(i))));
  }

  private static Map<Long, Float> weights(JsonNode sparse) {
    var weights = new HashMap<Long, Float>();
    var values = floats(sparse.path("values"));
    for (int i = 0; i < values.length; i++) {
      weights.put(sparse.path("indices").path(i).longValue(), values[i]);
    }
    return weights;
  }

  private static List<JsonNode> rows(JsonNode vector) {
    return vector.path(0).isArray() ? vector.valueStream().toList() : List.of(vector);
  }

  private static float[] floats(JsonNode array) {
    var values = new float[array.size()];
    for (int i = 0; i < values.length; i++) {
      values[i] = (float) array.path(i).asDouble(Double.NaN);
    }
    return values;
  }

  private static boolean sameRow(JsonNode params, float[] written, float[] stored) {
    if (written.length != stored.length) {
      return false;
    }
    if (Arrays.equals(written, stored)) {
      return true;
    }
    var datatype = params.path("datatype").asText();
    boolean normalized =
        params.path("distance").asText().equals("Cosine") && !datatype.equals("uint8");
    var expected = normalized ? CosineNormalizer.normalised(written) : written;
    var quantizationError = QUANTIZATION_ERROR.get(datatype);
    return quantizationError != null
        ? isWithin(quantizationError, expected, stored)
        : IntStream.range(0, stored.length)
            .allMatch(i -> sameValue(datatype, normalized, expected[i], stored[i]));
  }

  private static boolean sameValue(
      String datatype, boolean normalized, float expected, float stored) {
    double error = Math.abs(expected - stored);
    return switch (datatype) {
      case "uint8" -> Math.clamp((int) expected, 0, 255) == (int) stored;
      case "float16" ->
          normalized
              ? error <= FLOAT16_ERROR * Math.abs(expected) + FLOAT16_MIN_VALUE
              : Float.float16ToFloat(Float.floatToFloat16(expected)) == stored;
      default -> error <= (normalized ? FLOAT32_ERROR * Math.abs(expected) : 0);
    };
  }

  private static boolean isWithin(double relativeError, float[] expected, float[] stored) {
    double squaredError = 0;
    double squaredLength = 0;
    for (int i = 0; i < expected.length; i++) {
      squaredError += Math.pow(expected[i] - stored[i], 2);
      squaredLength += Math.pow(expected[i], 2);
    }
    return squaredError <= relativeError * relativeError * squaredLength;
  }
}
