package io.sampo.contract;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import io.sampo.harness.Json;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Validates responses against the server's own OpenAPI document. Not thread-safe.
 *
 * @see <a href="https://spec.openapis.org/oas/v3.1.0">OpenAPI 3.1</a>
 */
final class OpenApiValidator {
  private static final SchemaRegistry SCHEMAS =
      SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12);

  private final JsonNode description;
  private final Map<String, Schema> schemas = new HashMap<>();

  OpenApiValidator(JsonNode description) {
    this.description = description;
  }

  /**
   * Returns how the response violates its schema, or empty if it conforms or the path is
   * undocumented.
   */
  Optional<String> violation(String method, String path, OracleResponse response) {
    var found = template(path).filter(name -> operation(name, method).isObject());
    if (found.isEmpty() || !response.body().isObject()) {
      return Optional.empty();
    }
    var template = found.get();
    var errors =
        schemas
            .computeIfAbsent(
                method + " " + template + " " + response.status(),
                _ -> schema(operation(template, method), response.status()))
            .validate(response.body());
    return errors.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "%s %s %s: %s in %s"
                .formatted(method, path, response.status(), errors.getFirst(), response.body()));
  }

  private JsonNode operation(String template, String method) {
    return description.path("paths").path(template).path(method.toLowerCase(Locale.ROOT));
  }

  /**
   * Returns the matching path template with the most literal segments, as the server's router does.
   */
  private Optional<String> template(String path) {
    var segments = segments(path.split("\\?", 2)[0]);
    return Json.names(description.path("paths")).stream()
        .filter(name -> matches(segments(name), segments))
        .min(Comparator.comparingLong(name -> name.chars().filter(c -> c == '{').count()));
  }

  private static boolean matches(List<String> template, List<String> path) {
    return template.size() == path.size()
        && IntStream.range(0, path.size())
            .allMatch(i -> template.get(i).startsWith("{") || template.get(i).equals(path.get(i)));
  }

  private static List<String> segments(String path) {
    return Arrays.stream(path.split("/")).filter(part -> !part.isEmpty()).toList();
  }

  /** Returns the response schema, together with the component schemas that it references. */
  private Schema schema(JsonNode operation, String status) {
    var responses = operation.path("responses");
    var response = responses.has(status) ? responses.path(status) : responses.path("default");
    if (response.has("$ref")) {
      response = description.at(response.path("$ref").asText().substring(1));
    }
    var schema = response.at("/content/application~1json/schema");
    if (!schema.isObject()) {
      throw new IllegalStateException("no JSON is described for " + operation.path("operationId"));
    }
    ObjectNode whole = schema.deepCopy();
    whole.set("components", description.path("components"));
    return SCHEMAS.getSchema(whole);
  }
}
