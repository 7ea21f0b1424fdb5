package io.sampo.extreme;

import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Generates JSON values, as maps, lists and scalars, from the schemas of the REST API. */
final class JsonBodies {
  private final ApiSchemas schemas;
  private final Draw draw;
  private final Values values;

  JsonBodies(ApiSchemas schemas, Draw draw, Values values) {
    this.schemas = schemas;
    this.draw = draw;
    this.values = values;
  }

  /** A value of the schema, for a field with that name. */
  @Nullable Object generate(JsonNode schema, String field) {
    if (schema.has("$ref")) {
      return named(ApiSchemas.referencedName(schema), field);
    }
    if (schema.has("anyOf")) {
      return generate(draw.variant(schema.get("anyOf").valueStream().toList()), field);
    }
    if (schema.has("enum")) {
      return draw.pick(schema.get("enum").valueStream().toList()).asText();
    }
    return switch (schema.path("type").asText("object")) {
      case "null" -> null;
      case "boolean" -> draw.oneIn(2);
      case "integer" -> integer(schema, field);
      case "number" -> values.number(field);
      case "string" -> values.string(field);
      case "array" -> draw.list(() -> generate(schema.path("items"), field));
      default -> object(schema, field);
    };
  }

  /** An object of the schema with that name. */
  Map<String, @Nullable Object> object(String name) {
    return object(schemas.schema(name), "");
  }

  private @Nullable Object named(String name, String field) {
    return switch (name) {
      case "PointId" -> values.pointUuid().map(Object.class::cast).orElseGet(values::pointNumber);
      case "Payload" -> payload();
      case "DenseVector" -> values.dense(Target.DENSE);
      case "Vector", "GivenVector" -> vector(values.vectorName());
      case "GivenVectors" -> vectors(values.pointVectors());
      case "GeoLine" -> ring();
      case "Filter" -> nest(object(name), 60, inner -> Map.of("must", List.of(inner)));
      case "Prefetch" -> nest(object(name), 100, inner -> Map.of("prefetch", inner));
      case "Expression" -> nest(expression(), 100, inner -> Map.of("abs", inner));
      default -> generate(schemas.schema(name), field);
    };
  }

  private Object expression() {
    return Objects.requireNonNull(generate(schemas.schema("Expression"), "variable"));
  }

  private Object nest(Object innermost, int maxLevels, UnaryOperator<Object> wrap) {
    var value = innermost;
    for (int level = draw.nesting(maxLevels); level > 0; level--) {
      value = wrap.apply(value);
    }
    return value;
  }

  private Object integer(JsonNode schema, String field) {
    if (!schema.has("minimum")) {
      return values.signedInteger();
    }
    var max = schema.has("maximum") ? schema.get("maximum").bigIntegerValue() : Values.MAX_U64;
    return values.integer(field, schema.get("minimum").bigIntegerValue(), max);
  }

  private Map<String, @Nullable Object> object(JsonNode schema, String field) {
    var object = new LinkedHashMap<String, @Nullable Object>();
    if (schema.has("allOf")) {
      schema.get("allOf").forEach(part -> object.putAll(object(schemas.resolve(part), field)));
    } else if (schema.has("properties")) {
      var required = new HashSet<String>();
      schema.path("required").forEach(name -> required.add(name.asText()));
      for (var property : schema.get("properties").properties()) {
        var name = property.getKey();
        if (required.contains(name) || values.includes(name)) {
          draw.spend(name.length() + 4);
          object.put(name, draw.member(() -> generate(property.getValue(), name)));
        }
      }
    } else if (schema.path("additionalProperties").isObject()) {
      var vector = field.startsWith("sparse") ? Target.SPARSE : Target.DENSE;
      object.put(vector, generate(schema.get("additionalProperties"), field));
    } else if (field.equals("strategy")) {
      object.put(
          "naive",
          Map.of(
              "a", values.number("score"), "b", values.number("b"), "c", values.number("score")));
    } else {
      object.putAll(payload());
    }
    if (object.get("query") instanceof Map<?, ?> query) {
      adaptToQuery(object, query.keySet());
    }
    return object;
  }

  private void adaptToQuery(Map<String, @Nullable Object> request, Set<?> kind) {
    if (kind.contains("text")) {
      request.put("using", "text");
    } else if (!Collections.disjoint(kind, Values.RESCORING_QUERIES)) {
      request.remove("using");
      request.computeIfAbsent("prefetch", _ -> draw.member(() -> named("Prefetch", "")));
    }
  }

  Map<String, @Nullable Object> payload() {
    var payload = new LinkedHashMap<String, @Nullable Object>();
    for (var key : draw.list(values::key)) {
      payload.put(key, draw.member(this::payloadValue));
    }
    return payload;
  }

  private @Nullable Object payloadValue() {
    if (draw.includes(5)) {
      return draw.oneIn(2) ? payload() : draw.list(() -> draw.member(this::payloadValue));
    }
    return switch (draw.random().nextInt(8)) {
      case 0 -> null;
      case 1 -> nest(true, 125, inner -> draw.oneIn(2) ? List.of(inner) : Map.of("n", inner));
      case 2 -> values.signedInteger();
      case 3 -> values.integer("", BigInteger.ZERO, Values.MAX_U64);
      case 4 -> values.number("");
      case 5 -> values.string("datetime");
      case 6 -> object("GeoPoint");
      default -> values.text();
    };
  }

  Map<String, Object> vectors(List<String> names) {
    var vectors = new LinkedHashMap<String, Object>();
    names.forEach(name -> vectors.computeIfAbsent(name, this::vector));
    return vectors;
  }

  private Object vector(String name) {
    return switch (name) {
      case Target.MULTI -> draw.list(() -> values.dense(name));
      case Target.SPARSE -> draw.oneIn(8) ? document() : sparse();
      default -> values.dense(name);
    };
  }

  private Object document() {
    return Map.of("model", values.string("model"), "text", values.text());
  }

  private Object sparse() {
    var indices = values.sparseIndices();
    return Map.of("indices", indices, "values", values.components(indices.size()));
  }

  private Object ring() {
    var points = new ArrayList<>(draw.list(() -> object("GeoPoint")));
    points.addAll(List.of(object("GeoPoint"), object("GeoPoint"), points.getFirst()));
    return Map.of("points", points);
  }
}
