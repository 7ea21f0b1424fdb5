package io.sampo.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the configured collection defaults and overrides on a full node. */
class CollectionConfigRequestBuilderTest {
  @TempDir Path folder = Path.of(".");
  private final HttpClient client = HttpClient.newHttpClient();

  private StartedNode start(String yaml) throws Exception {
    Files.writeString(Files.createDirectory(folder.resolve("config")).resolve("config.yaml"), yaml);
    return StartedNode.start(folder, Map.of());
  }

  private JsonNode ask(StartedNode node, String method, String path, String body) throws Exception {
    var request =
        HttpRequest.newBuilder(
                URI.create("http://127.0.0.1:" + node.restPort() + "/collections/c" + path))
            .header("content-type", "application/json")
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .build();
    var response = client.send(request, BodyHandlers.ofString());
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return new ObjectMapper().readTree(response.body()).path("result");
  }

  @Test
  void defaultsHoldWhereTheCreatorSaysNothing() throws Exception {
    var yaml =
        """
        storage:
          payload: {memory: cached}
          hnsw_index: {memory: cold}
          collection:
            vectors: {on_disk: true, memory: cold}
            quantization: {scalar: {type: int8, always_ram: true}}
        """;
    try (var node = start(yaml)) {
      ask(
          node,
          "PUT",
          "",
          """
          {"vectors": {"a": {"size": 2, "distance": "Dot"},
                       "b": {"size": 2, "distance": "Dot", "on_disk": false}}}
          """);
      var config = ask(node, "GET", "", "").path("config");
      assertThat(config.at("/params/vectors/a").toString())
          .contains("\"on_disk\":true", "\"memory\":\"cold\"");
      assertThat(config.at("/params/vectors/b").toString())
          .contains("\"on_disk\":false")
          .doesNotContain("cold");
      assertThat(config.at("/params/payload/memory").asText()).isEqualTo("cached");
      assertThat(config.at("/hnsw_config/memory").asText()).isEqualTo("cold");
      assertThat(config.at("/quantization_config/scalar/always_ram").asBoolean()).isTrue();
    }
  }

  @Test
  void whatOverwritesTheOptimizerHoldsWhateverACollectionSays() throws Exception {
    try (var node = start("storage: {optimizers_overwrite: {max_optimization_threads: 0}}")) {
      ask(
          node,
          "PUT",
          "",
          """
          {"vectors": {"size": 2, "distance": "Dot"},
           "optimizers_config": {"indexing_threshold": 1, "max_optimization_threads": 1}}
          """);
      var points =
          IntStream.range(0, 200)
              .mapToObj(id -> "{\"id\": %d, \"vector\": [%d, 1]}".formatted(id, id))
              .toList();
      ask(node, "PUT", "/points?wait=true", "{\"points\": " + points + "}");
      var info = ask(node, "GET", "", "");
      assertThat(info.path("status").asText()).isEqualTo("grey");
      assertThat(info.at("/config/optimizer_config/max_optimization_threads").asInt()).isOne();
    }
  }
}
