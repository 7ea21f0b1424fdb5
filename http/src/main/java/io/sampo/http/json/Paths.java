package io.sampo.http.json;

import io.sampo.storage.model.JsonPath;

/** Reads payload paths. */
final class Paths {
  private Paths() {}

  static JsonPath path(Json json) {
    return parse(Read.text(json));
  }

  static JsonPath parse(String text) {
    return JsonPath.parse(text)
        .orElseThrow(() -> new FormatException("Invalid json path: '" + text + "'"));
  }
}
