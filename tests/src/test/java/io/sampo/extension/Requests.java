package io.sampo.extension;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.sampo.junit.SampoPeer;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;

/** Sends REST requests that must succeed. */
final class Requests {
  static final String KEY = "secret";
  static final String COLLECTION = "{\"vectors\": {\"size\": 2, \"distance\": \"Dot\"}}";
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final ObjectMapper JSON = new ObjectMapper();

  private Requests() {}

  static JsonNode call(SampoPeer peer, String method, String path, String body) {
    var request =
        HttpRequest.newBuilder(URI.create(peer.restUri() + path))
            .timeout(LIMIT)
            .header("api-key", KEY)
            .header("Content-Type", "application/json")
            .method(method, BodyPublishers.ofString(body));
    try (var client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      var response = client.send(request.build(), BodyHandlers.ofString());
      if (response.statusCode() / 100 != 2) {
        throw new AssertionError(method + " " + path + ": " + response.body());
      }
      return JSON.readTree(response.body()).path("result");
    } catch (IOException | InterruptedException e) {
      throw new AssertionError(method + " " + path, e);
    }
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
