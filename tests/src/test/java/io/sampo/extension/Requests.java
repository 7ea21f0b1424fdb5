package io.sampo.extension;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.harness.Rest;
import io.sampo.junit.SampoPeer;
import java.util.List;

/** Sends REST requests that must succeed. */
final class Requests {
  static final String KEY = "secret";
  static final String COLLECTION = "{\"vectors\": {\"size\": 2, \"distance\": \"Dot\"}}";

  private Requests() {}

  static JsonNode call(SampoPeer peer, String method, String path, String body) {
    var client = Rest.at(peer.restUri()).with(Rest.KEY_HEADER, KEY);
    return client.send(method, path, body).require(200, 202).json().path("result");
  }

  static JsonNode get(SampoPeer peer, String path) {
    return call(peer, "GET", path, "");
  }

  static void createCollection(SampoPeer peer, String collection) {
    call(peer, "PUT", "/collections/" + collection + "?timeout=100", COLLECTION);
  }

  static List<String> collections(SampoPeer peer) {
    return get(peer, "/collections").findValuesAsText("name");
  }
}
