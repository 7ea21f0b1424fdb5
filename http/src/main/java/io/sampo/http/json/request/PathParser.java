package io.sampo.http.json.request;

import io.sampo.http.json.FormatException;
import io.sampo.http.json.Json;
import io.sampo.http.json.JsonValues;
import io.sampo.storage.model.JsonPath;

/** Reads payload paths. */
final class PathParser {
  private PathParser() {}

  static JsonPath path(Json json) {
    return parse(JsonValues.text(json));
  }

  static JsonPath parse(String text) {
    return JsonPath.parse(text)
        .orElseThrow(() -> new FormatException("Invalid json path: '" + text + "'"));
  }
}
