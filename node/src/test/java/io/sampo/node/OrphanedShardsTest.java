package io.sampo.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.node.cli.CommandRun;
import io.sampo.storage.io.LocalDisk;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Follows the advice of {@code sampo status} for shards that the metadata no longer have. */
@Timeout(240)
class OrphanedShardsTest {
  private static final Pattern ADVICE = Pattern.compile("'sampo import ([^']+)'");

  @TempDir Path home;

  @Test
  void theyAreListedAndCanBeImportedAndDiscarded() throws Exception {
    var newer = Files.createDirectory(home.resolve("newer"));
    JsonNode keyed;
    JsonNode bare;
    try (var node = StartedNode.startPeer(newer, Map.of())) {
      fill(node);
      keyed = points(node, "keyed");
      bare = points(node, "bare");
    }
    var older = home.resolve("older");
    Files.createDirectories(older);
    StartedNode.start(older, Map.of()).close();
    LocalDisk.INSTANCE.delete(older.resolve("storage/collections"));
    Files.move(newer.resolve("storage/collections"), older.resolve("storage/collections"));
    Files.writeString(older.resolve("storage/collections/bare/config.json"), "{\"torn");

    try (var node = StartedNode.startPeer(older, Map.of())) {
      var folders = advised(node);
      while (folders.size() < 2) {
        folders = advised(node);
      }
      for (var folder : folders) {
        run(node, "import", folder, "--yes").assertExit(0);
        LocalDisk.INSTANCE.delete(Path.of(folder));
      }

      assertThat(points(node, "keyed")).hasSize(1).isEqualTo(keyed);
      assertThat(points(node, "bare")).hasSize(2).isEqualTo(bare);
      assertThat(
              node.result("GET /collections/keyed", "").at("/payload_schema/n/data_type").asText())
          .isEqualTo("integer");
      assertThat(advised(node)).isEmpty();
    }
  }

  private static void fill(StartedNode node) throws Exception {
    put(node, "keyed", "{'vectors': {'size': 1, 'distance': 'Dot'}, 'sharding_method': 'custom'}");
    put(node, "keyed/shards", "{'shard_key': 'a'}");
    put(node, "keyed/index?wait=true", "{'field_name': 'n', 'field_schema': 'integer'}");
    put(
        node,
        "keyed/points?wait=true",
        "{'shard_key': 'a', 'points': [{'id': 1, 'vector': [2], 'payload': {'n': 3}}]}");
    put(
        node,
        "bare",
        "{'shard_number': 2, 'vectors': {'v': {'size': 1, 'distance': 'Euclid', 'datatype': 'uint8'}}}");
    put(node, "bare/vectors/s?wait=true", "{'sparse': {}}");
    put(
        node,
        "bare/points?wait=true",
        "{'points': [{'id': 1, 'vector': {'v': [2]}}, {'id': 2, 'vector': {'s': {'indices': [4], 'values': [5]}}}]}");
  }

  private static void put(StartedNode node, String path, String json) throws Exception {
    node.result("PUT /collections/" + path, json.replace('\'', '"'));
  }

  private static JsonNode points(StartedNode node, String collection) throws Exception {
    return node.result(
            "POST /collections/" + collection + "/points/scroll", "{\"with_vector\": true}")
        .path("points");
  }

  private List<String> advised(StartedNode node) throws InterruptedException {
    return ADVICE.matcher(run(node, "status").out()).results().map(one -> one.group(1)).toList();
  }

  private CommandRun run(StartedNode node, String... arguments) throws InterruptedException {
    return CommandRun.of(
        Map.of("SAMPO_URL", "http://127.0.0.1:" + node.restPort(), "TMPDIR", home.toString()),
        arguments);
  }
}
