package io.sampo.harness;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.URI;
import java.time.Duration;
import java.util.List;

/**
 * A client of a server's REST API. It sends each request once, and reports any failure in the
 * {@link Response}. JSON may be written with single quotes, and an empty body is omitted.
 * Thread-safe.
 */
public interface Rest {
  String KEY_HEADER = "api-key";

  Response send(Request request);

  default Response send(String method, String path, String json) {
    return send(Request.of(method, path, json));
  }

  static Rest at(URI server) {
    return request -> Http.send(server, request);
  }

  /** Returns a client that adds a header to the requests that lack it. */
  default Rest with(String header, String value) {
    return request ->
        send(request.headers().containsKey(header) ? request : request.header(header, value));
  }

  /** Returns a client that gives up on a response after this time. */
  default Rest within(Duration limit) {
    return request -> send(request.within(limit));
  }

  /** Returns a client whose paths continue this one. */
  default Rest below(String path) {
    return request -> send(request.at(path + request.target()));
  }

  default Response get(String path) {
    return send("GET", path, "");
  }

  default Response delete(String path) {
    return send("DELETE", path, "");
  }

  default Response post(String path, String json) {
    return send("POST", path, json);
  }

  default Response put(String path, String json) {
    return send("PUT", path, json);
  }

  /** Sends a {@link Request#creation}. */
  default Response create(String collection, String... members) {
    return send(Request.creation(collection, members));
  }

  /** Asks to point an alias at a collection. */
  default Response alias(String alias, String collection) {
    var target = Json.object("collection_name", collection, "alias_name", alias);
    var actions = Json.object("actions", List.of(Json.object("create_alias", target)));
    return post("/collections/aliases", actions.toString());
  }

  /** Upserts into the collection at a path, which must succeed, and waits for the points. */
  default JsonNode upsert(String collection, String json) {
    return call("PUT", collection + "/points?wait=true", json);
  }

  /** Creates a payload index in the collection at a path, and waits for it. */
  default JsonNode index(String collection, String field, String type) {
    var body = "{'field_name': '%s', 'field_schema': '%s'}".formatted(field, type);
    return call("PUT", collection + "/index?wait=true", body);
  }

  /** Changes the collection at a path, which must succeed. */
  default JsonNode patch(String collection, String json) {
    return call("PATCH", collection, json);
  }

  /** Returns the exact number of points in the collection at a path. */
  default int count(String collection) {
    return call("POST", collection + "/points/count", "{'exact': true}").required("count").asInt();
  }

  /** Sends a request that must succeed, and returns its result. */
  default JsonNode call(String method, String path, String json) {
    return send(method, path, json).result();
  }

  /** Returns the result of a GET that must succeed. */
  default JsonNode read(String path) {
    return get(path).result();
  }
}
