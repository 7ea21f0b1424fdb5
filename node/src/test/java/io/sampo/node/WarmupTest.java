package io.sampo.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
class WarmupTest {
  private static final String COLLECTION = "/collections/caf%C3%A9%20+1";
  private static final Map<String, String> OBSERVED =
      Map.of(
          "QDRANT__STORAGE__WARM_UP",
          "true",
          "QDRANT__SERVICE__API_KEY",
          "secret",
          "QDRANT__SERVICE__HARDWARE_REPORTING",
          "true",
          "QDRANT__AUDIT__ENABLED",
          "true");

  @TempDir Path folder;

  @Test
  void searchesAnIndexWithoutLeavingATrace() throws Exception {
    try (var server = StartedNode.start(folder, OBSERVED)) {
      var warmup = server.node().warmup().orElseThrow();
      assertThat(warmup.indexedSearches()).isZero();
      createIndexedCollection(server);

      while (warmup.indexedSearches() < 10 && !Thread.interrupted()) {
        LockSupport.parkNanos(20_000_000);
      }

      assertThat(send(server, "GET", "/metrics", ""))
          .doesNotContain("points/query", "Points/Query")
          .containsPattern("collection_hardware_metric_cpu\\{.*} 0\n");
      assertThat(send(server, "POST", "/audit/logs", "{}"))
          .contains("points")
          .doesNotContainIgnoringCase("query");
      // The rate limit of one read per minute is still unused.
      assertThat(send(server, "POST", COLLECTION + "/points/count", "{}")).contains("2000");
    }
  }

  @Test
  void canBeSwitchedOff() throws Exception {
    try (var server = StartedNode.start(folder, Map.of("QDRANT__STORAGE__WARM_UP", "false"))) {
      assertThat(server.node().warmup()).isEmpty();
      assertThat(send(server, "GET", "/readyz", "")).isEqualTo("all shards are ready");
    }
  }

  private static void createIndexedCollection(StartedNode server) throws Exception {
    send(
        server,
        "PUT",
        COLLECTION,
        """
        {"vectors": {"text": {"size": 4, "distance": "Cosine"}},
          "optimizers_config": {"indexing_threshold": 1},
          "hnsw_config": {"m": 4, "ef_construct": 8},
          "strict_mode_config": {"enabled": true, "read_rate_limit": 1}}
        """);
    var points =
        IntStream.range(0, 2_000)
            .mapToObj(id ->
                "{\"id\": %d, \"vector\": {\"text\": [1, %d, %d, %d]}}"
                    .formatted(id, id % 11, id % 13, id % 17))
            .collect(Collectors.joining(",", "{\"points\": [", "]}"));
    send(server, "PUT", COLLECTION + "/points?wait=true", points);
  }

  private static String send(StartedNode server, String method, String path, String body)
      throws Exception {
    var request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.restPort() + path))
            .headers("Content-Type", "application/json", "api-key", "secret")
            .method(method, HttpRequest.BodyPublishers.ofString(body));
    try (var client = HttpClient.newHttpClient()) {
      var response = client.send(request.build(), BodyHandlers.ofString());
      assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
      return response.body();
    }
  }
}
