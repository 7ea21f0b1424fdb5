package io.sampo.harness;

import com.auth0.jwt.JWT;
import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A REST request, which can be sent to any server and more than once.
 *
 * @param name what a violation calls it, without the names or numbers of one test
 * @param target the path with the query
 * @param body empty if it has none
 * @param upload a snapshot to send in place of a body
 * @param limit how long the client waits for the response
 * @param peer the number of the peer that must get it, for a client that otherwise chooses one
 */
public record Request(
    String name,
    String method,
    String target,
    Map<String, String> headers,
    String body,
    @Nullable Path upload,
    Duration limit,
    int peer) {
  public static final int ANY_PEER = -1;

  /** Longer than a server may take for a {@link #patient} request. */
  private static final Duration MAX_LIMIT = Waits.LIMIT.plusMinutes(1);

  /** Creates a request whose JSON may be written with single quotes. */
  public static Request of(String method, String target, String json) {
    return new Request(
        method, method, target, Map.of(), json.replace('\'', '"'), null, MAX_LIMIT, ANY_PEER);
  }

  /** Creates a request for a collection of two dimensions, with further members of its body. */
  public static Request creation(String collection, String... members) {
    var body = new StringJoiner(", ", "{", "}").add("'vectors': {'size': 2, 'distance': 'Dot'}");
    List.of(members).forEach(body::add);
    return of("PUT", "/collections/" + collection, body.toString());
  }

  public Request named(String other) {
    return new Request(other, method, target, headers, body, upload, limit, peer);
  }

  public Request at(String other) {
    return new Request(name, method, other, headers, body, upload, limit, peer);
  }

  public Request body(JsonNode json) {
    return new Request(name, method, target, headers, json.toString(), upload, limit, peer);
  }

  public Request members(Object... members) {
    return body(Json.object(members));
  }

  public Request parameter(String key, Object value) {
    return at(target + (target.contains("?") ? "&" : "?") + key + "=" + value);
  }

  /** Lets the server take as long as the test waits. */
  public Request patient() {
    return parameter("timeout", Waits.LIMIT.toSeconds());
  }

  public Request waiting() {
    return parameter("wait", true).patient();
  }

  public Request header(String key, String value) {
    var more = new TreeMap<>(headers);
    more.put(key, value);
    return new Request(name, method, target, more, body, upload, limit, peer);
  }

  public Request withKey(String idempotencyKey) {
    return header("Idempotency-Key", idempotencyKey);
  }

  /** Asks for status 409 if the request's condition changes no point. */
  public Request requiringChange() {
    return header("Sampo-Require-Change", "true");
  }

  public Request uploading(Path file) {
    return new Request(name, method, target, headers, body, file, limit, peer);
  }

  /** Shortens the limit. A longer one has no effect. */
  public Request within(Duration most) {
    var shorter = most.compareTo(limit) < 0 ? most : limit;
    return new Request(name, method, target, headers, body, upload, shorter, peer);
  }

  public Request on(int number) {
    return new Request(name, method, target, headers, body, upload, limit, number);
  }

  /** Shows the claims of a token in its place. */
  @Override
  public String toString() {
    var shown = new TreeMap<>(headers);
    shown.computeIfPresent(
        Rest.KEY_HEADER,
        (_, key) -> key.split("\\.").length == 3 ? JWT.decode(key).getClaims().toString() : key);
    var content = upload == null ? body : "@" + upload.getFileName();
    return "%s %s%s %s"
        .formatted(method, target, shown.isEmpty() ? "" : " " + shown, content)
        .strip();
  }
}
