package io.sampo.http.routes;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sampo.runtime.JsonMappers;
import java.io.IOException;
import java.util.Objects;

/** Serves the OpenAPI description from the resource {@code openapi.json}. */
final class OpenApiDocument {

  private OpenApiDocument() {}

  /**
   * Parses the OpenAPI document. The result is not cached, because it is rarely requested and takes
   * about a megabyte of memory.
   */
  static JsonNode read() throws IOException {
    try (var in = OpenApiDocument.class.getResourceAsStream("openapi.json")) {
      return JsonMappers.PLAIN.readTree(Objects.requireNonNull(in));
    }
  }

  static void write(String version, JsonGenerator out) throws IOException {
    var description = read();
    ((ObjectNode) description.path("info")).put("version", version);
    JsonMappers.PLAIN.writeTree(out, description);
  }
}
