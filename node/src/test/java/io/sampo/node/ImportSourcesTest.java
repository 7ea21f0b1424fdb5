package io.sampo.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.node.cli.CommandRun;
import io.sampo.node.cli.admin.ScriptedServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Imports from the folder of an interrupted Qdrant, and from replicas that may differ. */
class ImportSourcesTest {
  private static final String PARAMS =
      "{'params': {'shard_number': 1, 'vectors': {'v': {'size': 1, 'distance': 'Dot'}}}}";

  @TempDir static Path home;
  private static StartedNode target;

  @TempDir Path storage;

  @BeforeAll
  static void start() throws Exception {
    target = StartedNode.start(home, Map.of());
  }

  @AfterAll
  static void stop() {
    target.close();
  }

  private static CommandRun run(Object source, String... options) throws InterruptedException {
    return CommandRun.of(
        Map.of("SAMPO_URL", "http://127.0.0.1:" + target.restPort(), "TMPDIR", home.toString()),
        Stream.concat(Stream.of("import", source.toString(), "--json", "--yes"), Stream.of(options))
            .toArray(String[]::new));
  }

  private Path createParents(String path) throws IOException {
    Files.createDirectories(storage.resolve(path).getParent());
    return storage.resolve(path);
  }

  private void write(String path, String json) throws IOException {
    Files.writeString(createParents(path), json.replace('\'', '"'));
  }

  private void writeCollection(String name) throws IOException {
    var shard = new SyntheticShard();
    shard.segment("a", 0, 0);
    shard.wal("open-1");
    for (var file : shard.files().entrySet()) {
      Files.write(createParents("collections/" + name + "/0/" + file.getKey()), file.getValue());
    }
    write("collections/" + name + "/config.json", PARAMS);
  }

  @Test
  void skipsCollectionWithoutConfig() throws Exception {
    writeCollection("kept");
    write("collections/gone/0/wal/open-1", "");
    write("aliases/data.json", "{'stale': 'gone'}");

    var report = run(storage).assertExit(0, "Skipping collections/gone").json();

    assertThat(report.findValuesAsText("name")).containsExactly("kept");
    assertThat(report.findValuesAsText("written")).containsExactly("2");
  }

  @Test
  void skipsHalfRestoredShardAndDeletesNothing() throws Exception {
    writeCollection("half");
    run(storage).assertExit(0);
    write("collections/half/shard_0.initializing", "");

    var report = run(storage).assertExit(0, "shards [0] of 'half'", "only some shards").json();

    assertThat(report.findValuesAsText("points")).containsExactly("0");
    assertThat(report.findValuesAsText("deleted")).containsExactly("0");
    run(storage.resolve("collections/half/0")).assertExit(1, "has not finished restoring");
  }

  @Test
  void failsOnUnreadableCollectionOnlyIfRequested() throws Exception {
    writeCollection("good");
    writeCollection("bad");
    write("collections/bad/0/segments/a/segment.json", "{'config': {}}");
    write("aliases/data.json", "{'old': 'bad'}");

    run(storage).assertExit(1, "RocksDB", "version of Qdrant that wrote it", "1.18");
    run(storage, "old").assertExit(1, "RocksDB");
    run(storage, "good").assertExit(0);
  }

  @Test
  void readsSourceWithRequestedConsistency() throws Exception {
    try (var source = new ScriptedServer()) {
      source.results("GET /collections", "{'collections': [{'name': 'c'}]}");
      source.results("GET /aliases", "{'aliases': []}");
      source.results("GET /collections/c", "{'config': " + PARAMS + "}");
      source.results("POST /collections/c/points/scroll", "{'points': [{'id': 1}]}");
      source.results(
          "POST /collections/c/points", "[{'id': 1, 'payload': {}, 'vector': {'v': [1.0]}}]");

      run(source.url(), "--consistency", "majority").assertExit(0);

      assertThat(source.writes())
          .map(request -> request.split(" ", 3)[1])
          .containsOnly(
              "/collections/c/points/scroll?consistency=majority",
              "/collections/c/points?consistency=majority");
      for (var invalid : List.of("0", "most", "1&wait=true", "")) {
        run(source.url(), "--consistency", invalid).assertExit(2, "must be a positive number");
      }
      run(storage, "--consistency", "2").assertExit(2, "needs a server");
    }
  }
}
