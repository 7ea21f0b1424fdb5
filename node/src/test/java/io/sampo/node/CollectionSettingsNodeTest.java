package io.sampo.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the {@code sampo_} settings on a full node. In JSON, ' stands for a double quote. */
class CollectionSettingsNodeTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String CREATE =
      "{'vectors': {}, 'replication_factor': 2, 'metadata': {'sampo_min_in_sync': %s}}";

  @TempDir Path folder = Path.of(".");

  private static JsonNode call(StartedNode node, String route, String body, int status)
      throws IOException, InterruptedException {
    var response = node.send(route, body.replace('\'', '"'), "content-type", "application/json");
    assertThat(response.statusCode()).as(new String(response.body(), UTF_8)).isEqualTo(status);
    return JSON.readTree(response.body()).path("result");
  }

  /** Only a setting that is in effect restricts the replication factor. */
  private static void assertInEffect(StartedNode node, String collection) throws Exception {
    var path = " /collections/" + collection;
    call(node, "PATCH" + path, "{'params': {'replication_factor': 1}}", 400);
    assertThat(call(node, "GET" + path, "", 200).has("warnings")).isFalse();
  }

  @Test
  void settingsAreValidatedAndSurviveRestartsSnapshotsAndBackups() throws Exception {
    try (var node = StartedNode.start(folder, Map.of())) {
      call(node, "PUT /collections/c", CREATE.formatted("3"), 400);
      call(node, "PUT /collections/c", CREATE.formatted("'two'"), 400);
      call(node, "GET /collections/c", "", 404);
      call(node, "PUT /collections/c", CREATE.formatted("2"), 200);
    }
    try (var node = StartedNode.start(folder, Map.of())) {
      assertInEffect(node, "c");

      var snapshot = call(node, "POST /collections/c/snapshots", "", 200).path("name").asText();
      var location = folder.resolve("snapshots/c").resolve(snapshot).toUri();
      call(node, "PUT /collections/d/snapshots/recover", "{'location': '" + location + "'}", 200);
      assertInEffect(node, "d");

      var backup = call(node, "POST /backups", "", 200).path("name").asText();
      call(node, "DELETE /collections/c", "", 200);
      call(node, "DELETE /collections/d", "", 200);
      call(node, "POST /backups/" + backup + "/restore", "", 200);
      assertInEffect(node, "c");

      call(node, "PATCH /collections/c", "{'metadata': {'sampo_min_insync': 2}}", 200);
      assertThat(call(node, "GET /collections/c", "", 200).at("/warnings/0/message").asText())
          .contains("sampo_min_insync", "sampo_min_in_sync");
      assertThat(call(node, "GET /issues", "", 200).at("/issues/0/id").asText())
          .isEqualTo("IGNORED_SETTING/c/sampo_min_insync");
    }
  }
}
