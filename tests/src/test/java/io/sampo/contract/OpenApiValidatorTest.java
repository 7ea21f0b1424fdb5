package io.sampo.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.harness.Json;
import java.util.Map;
import org.junit.jupiter.api.Test;

class OpenApiValidatorTest {
  private static final String DESCRIPTION =
      """
      {"paths": {
        "/a/{id}": {"get": {"responses": {
          "200": {"content": {"application/json": {"schema": {"$ref": "#/components/schemas/N"}}}},
          "default": {"$ref": "#/components/responses/Refused"}}}},
        "/a/b": {"get": {"responses": {
          "200": {"content": {"application/json": {"schema": {"type": "object"}}}}}}}},
       "components": {
        "responses": {"Refused": {"content": {"application/json": {"schema":
          {"type": "object", "required": ["error"]}}}}},
        "schemas": {"N": {"type": "object", "properties": {"n": {"type": "integer"}},
          "additionalProperties": false}}}}
      """;

  private static boolean isDescribed(String path, String status, String body) {
    var response = new OracleResponse(status, Json.parse(body), Map.of());
    return new OpenApiValidator(Json.parse(DESCRIPTION)).violation("GET", path, response).isEmpty();
  }

  @Test
  void findsWhatIsNotAsDescribed() {
    assertThat(isDescribed("/a/1?x=y", "200", "{\"n\":1}")).isTrue();
    assertThat(isDescribed("/a/1", "200", "{\"n\":1.5}")).isFalse();
    assertThat(isDescribed("/a/1", "200", "{\"m\":1}")).isFalse();
    assertThat(isDescribed("/a/b", "200", "{\"m\":1}")).isTrue();
    assertThat(isDescribed("/a/1", "404", "{\"error\":1}")).isTrue();
    assertThat(isDescribed("/a/1", "404", "{}")).isFalse();
  }
}
