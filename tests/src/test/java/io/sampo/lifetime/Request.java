package io.sampo.lifetime;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A REST request.
 *
 * @param target the path with the query
 * @param upload a snapshot to send in place of a body
 */
record Request(
    Route route,
    String target,
    Map<String, String> headers,
    @Nullable JsonNode body,
    @Nullable Path upload,
    int peer) {
  static final int ANY_PEER = -1;

  Request body(JsonNode json) {
    return new Request(route, target, headers, json, upload, peer);
  }

  Request members(Object... members) {
    return body(Json.object(members));
  }

  Request parameter(String name, Object value) {
    var longer = target + (target.contains("?") ? "&" : "?") + name + "=" + value;
    return new Request(route, longer, headers, body, upload, peer);
  }

  /** Lets the server take as long as the test waits. */
  Request patient() {
    return parameter("timeout", Waits.LIMIT.toSeconds());
  }

  Request waiting() {
    return parameter("wait", true).patient();
  }

  Request header(String name, String value) {
    var more = new TreeMap<>(headers);
    more.put(name, value);
    return new Request(route, target, more, body, upload, peer);
  }

  Request uploading(Path file) {
    return new Request(route, target, headers, body, file, peer);
  }

  Request on(int number) {
    return new Request(route, target, headers, body, upload, number);
  }

  @Override
  public String toString() {
    var shown = new TreeMap<>(headers);
    shown.computeIfPresent(Tokens.HEADER, (_, token) -> Tokens.claimsOf(token));
    return route.method()
        + " "
        + target
        + (shown.isEmpty() ? "" : " " + shown)
        + (body == null ? "" : " " + body)
        + (upload == null ? "" : " @" + upload.getFileName());
  }
}
