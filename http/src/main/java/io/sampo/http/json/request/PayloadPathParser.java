package io.sampo.http.json.request;

import io.sampo.http.json.Json;
import io.sampo.http.json.JsonFormatException;
import io.sampo.http.json.JsonValueConverters;
import io.sampo.storage.model.JsonPath;

final class PayloadPathParser {
  private PayloadPathParser() {}

  static JsonPath path(Json json) {
    return parse(JsonValueConverters.text(json));
  }

  static JsonPath parse(String text) {
    return JsonPath.parse(text)
        .orElseThrow(() -> JsonFormatException.definite(JsonPath.describeInvalid(text)));
  }
}
