package io.sampo.node;

import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Renders the endpoints and schemas of an OpenAPI document as Markdown. */
final class ApiReference {
  private static final String ENDPOINT_HEADER =
      "| Endpoint | Purpose | Query parameters | Body | Result |\n|---|---|---|---|---|\n";

  private final JsonNode api;
  private final String typesPage;

  /** Links each named schema to its heading in {@code typesPage}; empty means the same page. */
  ApiReference(JsonNode api, String typesPage) {
    this.api = api;
    this.typesPage = typesPage;
  }

  /** Returns one table of endpoints per tag. */
  String endpoints() {
    var rowsByTag = new LinkedHashMap<String, String>();
    for (var path : api.path("paths").properties()) {
      for (var method : path.getValue().properties()) {
        var name = method.getKey().toUpperCase(Locale.ROOT) + " " + path.getKey();
        var operation = method.getValue();
        rowsByTag.merge(operation.at("/tags/0").asText(), row(name, operation), String::concat);
      }
    }
    return rowsByTag.entrySet().stream()
        .map(tag -> "\n## " + tag.getKey() + "\n\n" + ENDPOINT_HEADER + tag.getValue())
        .collect(joining());
  }

  /** Returns one section per named schema, in alphabetical order. */
  String types() {
    var sections = new TreeMap<String, String>();
    for (var named : api.at("/components/schemas").properties()) {
      var schema = named.getValue();
      var intro = schema.has("description") ? schema.path("description").asText() + "\n\n" : "";
      sections.put(named.getKey(), "\n## " + named.getKey() + "\n\n" + intro + definition(schema));
    }
    return String.join("", sections.values());
  }

  private String row(String name, JsonNode operation) {
    var parameters =
        operation
            .path("parameters")
            .valueStream()
            .map(this::resolve)
            .filter(parameter -> parameter.path("in").asText().equals("query"))
            .map(parameter -> code(parameter.path("name").asText()))
            .collect(joining(", "));
    return "| %s | %s | %s | %s | %s |\n"
        .formatted(
            code(name),
            operation.path("summary").asText(),
            parameters,
            content(operation.path("requestBody")),
            content(operation.at("/responses/200")));
  }

  /** Describes a body without its response envelope, or by its media type if it is not JSON. */
  private String content(JsonNode body) {
    var content = resolve(body).path("content");
    var schema = content.path("application/json").path("schema");
    if (schema.isMissingNode()) {
      return content.propertyStream().map(media -> code(media.getKey())).collect(joining(", "));
    }
    var result = schema.at("/properties/result");
    return type(result.isMissingNode() ? schema : result);
  }

  private String definition(JsonNode schema) {
    if (schema.has("properties")) {
      return bullets(fields(schema));
    }
    return schema.has("anyOf")
        ? "One of:\n\n" + bullets(schema.path("anyOf").valueStream().map(this::describedType))
        : type(schema) + "\n";
  }

  private Stream<String> fields(JsonNode object) {
    var required = object.path("required").valueStream().map(JsonNode::asText).toList();
    return object
        .path("properties")
        .propertyStream()
        .map(field ->
            (required.contains(field.getKey()) ? "**%s**: %s" : "%s: %s")
                .formatted(code(field.getKey()), describedType(field.getValue())));
  }

  private String describedType(JsonNode schema) {
    var description = schema.path("description").asText();
    return type(schema) + (description.isEmpty() ? "" : " (" + description + ")");
  }

  private String type(JsonNode schema) {
    if (schema.has("$ref")) {
      var name = schema.path("$ref").asText().replace("#/components/schemas/", "");
      return "[%s](%s#%s)".formatted(name, typesPage, name.toLowerCase(Locale.ROOT));
    }
    if (schema.has("properties")) {
      return fields(schema).collect(joining("; ", "{", "}"));
    }
    if (schema.has("anyOf")) {
      return schema.path("anyOf").valueStream().map(this::type).collect(joining(" or "));
    }
    if (schema.has("allOf")) {
      return schema.path("allOf").valueStream().map(this::type).collect(joining(" and "));
    }
    if (schema.has("enum")) {
      return schema.path("enum").valueStream().map(ApiReference::code).collect(joining(", "));
    }
    if (schema.has("items")) {
      return "array of " + elementType(schema.path("items"));
    }
    var values = schema.path("additionalProperties");
    return values.isObject() ? "map of " + elementType(values) : scalarType(schema);
  }

  private String elementType(JsonNode schema) {
    return schema.has("anyOf") ? "(" + type(schema) + ")" : type(schema);
  }

  private static String scalarType(JsonNode schema) {
    return schema.path("type").asText("any")
        + (schema.has("minimum") ? " from " + schema.path("minimum") : "")
        + (schema.has("maximum") ? " up to " + schema.path("maximum") : "");
  }

  private JsonNode resolve(JsonNode node) {
    return node.has("$ref") ? api.requiredAt(node.path("$ref").asText().substring(1)) : node;
  }

  private static String bullets(Stream<String> items) {
    return items.map(item -> "- " + item + "\n").collect(joining());
  }

  private static String code(Object text) {
    return "`" + text + "`";
  }
}
