package io.sampo.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.auth0.jwt.JWT;
import com.auth0.jwt.algorithms.Algorithm;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests JWT access to individual collections on a full node. */
class TokenAccessTest {
  private static final String KEY = "geheim";

  @TempDir Path folder = Path.of(".");
  private final HttpClient client = HttpClient.newHttpClient();
  private int port;

  private String ask(String key, String method, String path, String body) throws Exception {
    var request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
            .header("api-key", key)
            .header("content-type", "application/json")
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .build();
    var response = client.send(request, BodyHandlers.ofString());
    return response.statusCode() + " " + response.body();
  }

  private static String token(String access) {
    return JWT.create()
        .withPayload("{\"access\": [%s]}".formatted(access))
        .sign(Algorithm.HMAC256(KEY));
  }

  private static String to(String collection, String access) {
    return "{\"collection\": \"%s\", \"access\": \"%s\"}".formatted(collection, access);
  }

  @Test
  void aTokenOpensTheCollectionsThatItNames() throws Exception {
    var environment = Map.of("QDRANT__SERVICE__API_KEY", KEY, "QDRANT__SERVICE__JWT_RBAC", "true");
    try (var node = StartedNode.start(folder, environment)) {
      port = node.restPort();
      for (var name : new String[] {"mine", "yours"}) {
        ask(
            KEY,
            "PUT",
            "/collections/" + name,
            "{\"vectors\": {\"size\": 2, \"distance\": \"Dot\"}}");
        ask(
            KEY,
            "PUT",
            "/collections/" + name + "/points?wait=true",
            "{\"points\": [{\"id\": 1, \"vector\": [1, 0]}]}");
      }
      ask(
          KEY,
          "POST",
          "/collections/aliases",
          """
          {"actions": [{"create_alias": {"collection_name": "yours", "alias_name": "hidden"}}]}
          """);
      var reader = token(to("mine", "r"));

      assertThat(ask(reader, "GET", "/collections", ""))
          .contains("\"mine\"")
          .doesNotContain("yours");
      assertThat(ask(reader, "GET", "/aliases", "")).startsWith("200").doesNotContain("hidden");
      assertThat(ask(reader, "GET", "/collections/mine", "")).startsWith("200");
      assertThat(ask(reader, "GET", "/collections/yours", ""))
          .startsWith("403")
          .contains("Access to collection yours is required");
      assertThat(ask(reader, "GET", "/telemetry?details_level=4", ""))
          .startsWith("200")
          .contains("\"mine\"")
          .doesNotContain("yours");
      assertThat(ask(reader, "GET", "/cluster", ""))
          .startsWith("403")
          .contains("Global access is required");
      assertThat(ask(reader, "POST", "/collections/mine/points/delete", "{\"points\": [1]}"))
          .startsWith("403");
      assertThat(
              ask(
                  token(to("mine", "prw")),
                  "POST",
                  "/collections/mine/points/delete?wait=true",
                  "{\"points\": [2]}"))
          .startsWith("200");

      assertOverviewsAreFiltered(reader, token(to("yours", "prw")));

      var elsewhere = "{\"query\": 1, \"lookup_from\": {\"collection\": \"yours\"}, \"limit\": 1}";
      assertThat(ask(reader, "POST", "/collections/mine/points/query", elsewhere))
          .startsWith("403")
          .contains("Access to collection yours is required");
      var both = token(to("mine", "r") + ", " + to("yours", "r"));
      assertThat(ask(both, "POST", "/collections/mine/points/query", elsewhere)).startsWith("200");
      assertThat(ask(token(to("mine", "rw")) + "x", "GET", "/collections", ""))
          .isEqualTo("403 InvalidSignature");
    }
  }

  private void assertOverviewsAreFiltered(String reader, String pointWriter) throws Exception {
    assertThat(ask(KEY, "GET", "/access", "")).contains("\"auth_required\":true,\"global\":\"m\"");
    assertThat(ask(pointWriter, "GET", "/access", ""))
        .contains("\"global\":null,\"collections\":{\"yours\":\"prw\"}");
    assertThat(ask(KEY, "GET", "/cluster/overview", ""))
        .contains("hidden", "cpu_load", "\"distributed\":false");
    assertThat(ask(reader, "GET", "/cluster/overview", ""))
        .contains("mine", "Active")
        .doesNotContain("yours", "cpu_load");
    assertThat(ask(pointWriter, "GET", "/cluster/overview", ""))
        .contains("yours")
        .doesNotContain("hidden", "Active");
    assertThat(ask(reader, "GET", "/cluster/events", "")).contains("mine").doesNotContain("yours");
    assertThat(ask(pointWriter, "GET", "/cluster/events", "")).contains("\"events\":[]");
    assertThat(ask(reader, "GET", "/telemetry/history", "")).startsWith("403");
  }
}
