package io.sampo.cluster.inference;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.cluster.api.validation.RequestValidationLimits;
import io.sampo.storage.model.VectorValue;
import java.util.List;

/** Reads the parts of a model server's response, or throws {@link InvalidResponseException}. */
final class Responses {
  private Responses() {}

  /** Returns the elements of an array that must have one for each input. */
  static List<JsonNode> list(JsonNode response, String field, int inputs) {
    var array = response.path(field);
    require(array.isArray(), "it has no list `" + field + "`");
    return elements(array, inputs);
  }

  private static List<JsonNode> elements(JsonNode array, int inputs) {
    require(
        array.size() == inputs, "it has %d results for %d inputs".formatted(array.size(), inputs));
    return array.valueStream().toList();
  }

  /** Returns the results in the order of the inputs. Each must name its input's {@code index}. */
  static List<JsonNode> byIndex(JsonNode response, String field, int inputs) {
    return order(list(response, field, inputs));
  }

  /** Likewise, for a response that is itself the list of results. */
  static List<JsonNode> byIndex(JsonNode response, int inputs) {
    require(response.isArray(), "it is not a list");
    return order(elements(response, inputs));
  }

  private static List<JsonNode> order(List<JsonNode> results) {
    var ordered = new JsonNode[results.size()];
    for (var result : results) {
      // Servers that convert from protobuf omit an index of 0.
      int index =
          !result.has("index")
              ? 0
              : result.path("index").isInt() ? result.path("index").intValue() : -1;
      require(
          index >= 0 && index < ordered.length && ordered[index] == null,
          "the indexes of its results do not match the inputs");
      ordered[index] = result;
    }
    return List.of(ordered);
  }

  /** Reads a dense vector, a sparse vector or a multivector. */
  static VectorValue vector(JsonNode json) {
    if (json.isObject()) {
      return sparse(json);
    }
    if (!json.path(0).isArray()) {
      return dense(json);
    }
    int dimension = json.path(0).size();
    require(
        json.valueStream().allMatch(row -> row.size() == dimension),
        "the rows of a multivector differ in length");
    var flat = new float[json.size() * dimension];
    for (int row = 0; row < json.size(); row++) {
      System.arraycopy(dense(json.path(row)).values(), 0, flat, row * dimension, dimension);
    }
    return new VectorValue.Multi(flat, dimension);
  }

  static VectorValue.Dense dense(JsonNode json) {
    var values = numbers(json);
    require(values.length > 0, "a vector is empty");
    return new VectorValue.Dense(values);
  }

  private static VectorValue sparse(JsonNode json) {
    var values = numbers(json.path("values"));
    var given = json.path("indices");
    require(
        given.isArray() && given.size() == values.length,
        "a sparse vector has not one index for each value");
    var indices = new int[values.length];
    for (int i = 0; i < indices.length; i++) {
      var index = given.path(i);
      require(
          (index.isInt() || index.isLong()) && index.longValue() >>> Integer.SIZE == 0,
          "a sparse index is out of range");
      indices[i] = (int) index.longValue();
    }
    require(!RequestValidationLimits.hasDuplicates(indices), "a sparse index is repeated");
    return new VectorValue.Sparse(indices, values);
  }

  private static float[] numbers(JsonNode json) {
    require(json.isArray(), "a vector is not a list of numbers");
    var values = new float[json.size()];
    for (int i = 0; i < values.length; i++) {
      values[i] = number(json.path(i));
    }
    return values;
  }

  static float number(JsonNode json) {
    require(json.isNumber() && Float.isFinite(json.floatValue()), "a value is not a finite number");
    return json.floatValue();
  }

  private static void require(boolean condition, String otherwise) {
    if (!condition) {
      throw new InvalidResponseException(otherwise);
    }
  }
}
