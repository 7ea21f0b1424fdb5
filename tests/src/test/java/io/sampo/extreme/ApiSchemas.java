package io.sampo.extreme;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.harness.Json;

/**
 * The server's OpenAPI description. Where a schema allows more than the server accepts, as for
 * formulas, the stricter one of {@code extreme/schemas.json} replaces it.
 */
final class ApiSchemas {
  private final JsonNode description;
  private final JsonNode stricter = Json.resource("/extreme/schemas.json");

  ApiSchemas(JsonNode description) {
    this.description = description;
  }

  JsonNode paths() {
    return description.path("paths");
  }

  JsonNode schema(String name) {
    return stricter.has(name)
        ? stricter.get(name)
        : description.path("components").path("schemas").required(name);
  }

  /** Follows the node if it is a reference, to a schema or a parameter. */
  JsonNode resolve(JsonNode node) {
    return node.has("$ref") ? description.at(node.get("$ref").asText().substring(1)) : node;
  }

  static String referencedName(JsonNode reference) {
    var pointer = reference.get("$ref").asText();
    return pointer.substring(pointer.lastIndexOf('/') + 1);
  }
}
