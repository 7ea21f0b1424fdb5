package io.sampo.grpc.mapping;

import io.sampo.grpc.error.InvalidArgumentException;
import io.sampo.storage.model.JsonPath;
import java.util.List;

/** Parses the JSON paths of payload keys. */
public final class JsonPathMapper {
  private JsonPathMapper() {}

  public static JsonPath path(String text) {
    return JsonPath.parse(text)
        .orElseThrow(() -> new InvalidArgumentException(JsonPath.describeInvalid(text)));
  }

  static List<JsonPath> paths(List<String> texts) {
    return texts.stream().map(JsonPathMapper::path).toList();
  }
}
