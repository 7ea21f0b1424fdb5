package io.sampo.lifetime;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sampo.harness.Dice;
import io.sampo.harness.Json;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;

/** What a named vector is, apart from its changeable settings. */
record Shape(Kind kind, int size, String distance, String datatype) {
  static final Shape SPARSE = new Shape(Kind.SPARSE, 0, "Dot", "float32");

  enum Kind {
    DENSE,
    MULTI,
    SPARSE
  }

  static Shape drawDense(Dice dice) {
    return new Shape(
        dice.oneIn(5) ? Kind.MULTI : Kind.DENSE,
        dice.pick(List.of(3, 8, 8, 16)),
        dice.pick(List.of("Cosine", "Cosine", "Cosine", "Dot", "Euclid", "Manhattan")),
        dice.pick(
            List.of("float32", "float32", "float16", "uint8", "turbo4", "turbo8", "turbo16")));
  }

  /** Reads a dense vector's parameters in the collection info. */
  static Shape of(JsonNode params) {
    return new Shape(
        params.hasNonNull("multivector_config") ? Kind.MULTI : Kind.DENSE,
        params.path("size").asInt(),
        params.path("distance").asText(),
        params.path("datatype").asText("float32"));
  }

  boolean isSparse() {
    return kind == Kind.SPARSE;
  }

  /** Returns the parameters of a dense vector. */
  ObjectNode json() {
    var params = Json.object("size", size, "distance", distance, "datatype", datatype);
    if (kind == Kind.MULTI) {
      params.set("multivector_config", Json.object("comparator", "max_sim"));
    }
    return params;
  }

  boolean isNormalized() {
    return distance.equals("Cosine") && !datatype.equals("uint8");
  }

  /** Returns how far a stored vector may be from the written one, relative to its length. */
  double tolerance() {
    return switch (datatype) {
      case "turbo4" -> 0.25;
      case "turbo8" -> 0.02;
      case "turbo16" -> 0.001;
      case "float16" -> isNormalized() ? 0.001 : 0;
      default -> isNormalized() ? 0.00001 : 0;
    };
  }

  boolean isCoarse() {
    return tolerance() > 0.001;
  }

  /** Returns a value that is not zero, and that {@code float16} or {@code uint8} holds exactly. */
  JsonNode drawValue(Dice dice) {
    return switch (kind) {
      case DENSE -> drawRow(dice);
      case MULTI -> Json.of(Stream.generate(() -> drawRow(dice)).limit(1 + dice.below(3)).toList());
      case SPARSE -> {
        var indices = new TreeSet<>(dice.some(List.of(0, 1, 2, 3, 5, 8, 70_000), 4));
        var values = indices.stream().map(_ -> dice.between(1, 99) / 10f).toList();
        yield Json.object("indices", indices, "values", values);
      }
    };
  }

  private JsonNode drawRow(Dice dice) {
    var row = Json.object().arrayNode();
    for (int i = 0; i < size; i++) {
      if (datatype.equals("uint8")) {
        row.add(dice.between(1, 255));
      } else {
        row.add(dice.between(1, 64) / (dice.oneIn(2) ? 8f : -8f));
      }
    }
    return row;
  }

  /** Returns the rows of a dense or multivector value, as they are before any rounding. */
  List<double[]> rows(JsonNode value, boolean normalize) {
    var rows = new ArrayList<double[]>();
    for (var row : kind == Kind.MULTI ? Json.elements(value) : List.of(value)) {
      var numbers = Json.elements(row).stream().mapToDouble(JsonNode::floatValue).toArray();
      double length = normalize ? length(numbers) : 1;
      rows.add(Arrays.stream(numbers).map(number -> number / length).toArray());
    }
    return rows;
  }

  static double length(double[] row) {
    return Math.sqrt(Arrays.stream(row).map(number -> number * number).sum());
  }
}
