package io.sampo.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.contract.SampoProcess;
import io.sampo.harness.Json;
import io.sampo.harness.Rest;
import io.sampo.junit.process.Shell;
import io.sampo.peers.Peer;
import io.sampo.storage.keyvalue.LevelDbStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests startup with corrupt files. A corrupt shard is quarantined while other collections keep
 * serving. Metadata beyond repair abort startup with exit code 1 and one line that names the file.
 */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("extended")
class DamageFaultTest {
  private static final int POINTS = 100;

  @TempDir private static Path template;
  @TempDir Path folder;
  private Path storage = Path.of("storage");

  @BeforeAll
  static void storeDataAndStop() throws IOException {
    try (var server = SampoProcess.start(template, Map.of("SAMPO_BUILD", "never"))) {
      fill(server, "kept");
      assertThat(server.stop()).isZero();
    }
  }

  @BeforeEach
  void copyStoredData() throws IOException {
    storage = folder.resolve("storage");
    Peer.copy(template.resolve("storage"), storage);
  }

  private static void fill(Rest server, String collection) {
    var path = "/collections/" + collection;
    server.call("PUT", path, "{'vectors': {'size': 2, 'distance': 'Dot'}}");
    server.upsert(path, Json.points(0, POINTS, "{'id': %1$d, 'vector': [%1$d, 1]}"::formatted));
  }

  @Test
  void damagedCollectionsAreSetAsideAndCanBeRestoredOrDeleted() throws IOException {
    try (var server = SampoProcess.start(folder, Map.of("SAMPO_BUILD", "never"))) {
      List.of("flipped", "no_manifest", "healthy").forEach(name -> fill(server, name));
      var made = server.post("/collections/kept/snapshots", "{}").json();
      var file = folder.resolve("snapshots/kept").resolve(made.at("/result/name").asText());
      server.stop();
      Files.write(vectors("kept"), new byte[] {1, 2, 3});
      var flipped = Files.readAllBytes(vectors("flipped"));
      flipped[POINTS] ^= 0x10;
      Files.write(vectors("flipped"), flipped);
      var manifest = storage.resolve("collections/no_manifest/0/manifest.json");
      var savedManifest = Files.readAllBytes(manifest);
      Files.delete(manifest);
      int earlierOutput = server.output().length();

      server.start();
      assertThat(count(server, "healthy")).contains("\"count\":" + POINTS);
      assertThat(count(server, "kept")).contains("set aside", "vectors-");
      assertThat(server.get("/issues").require(200).text())
          .contains("SHARD_SET_ASIDE/kept/0", "SHARD_SET_ASIDE/flipped/0", "manifest.json")
          .doesNotContain("SHARD_SET_ASIDE/healthy");
      assertThat(server.get("/cluster/overview").require(200).text())
          .contains("\"collection\":\"kept\",\"shard_id\":0", "no_manifest/0/manifest.json");
      assertThat(vectors("flipped")).hasBinaryContent(flipped);

      Files.write(manifest, savedManifest);
      assertThat(server.delete("/collections/flipped").text()).contains("\"result\":true");
      server.call(
          "PUT",
          "/collections/kept/snapshots/recover",
          "{'location': '%s'}".formatted(file.toUri()));
      server.kill();
      assertThat(server.output().substring(earlierOutput))
          .contains("Started with 3 of this node's shards set aside")
          .doesNotContain("All shards are ready");
      server.start();
      assertThat(count(server, "kept")).contains("\"count\":" + POINTS);
      assertThat(count(server, "no_manifest")).contains("\"count\":" + POINTS);
      assertThat(server.get("/issues").require(200).text()).doesNotContain("SHARD_SET_ASIDE");
    }
  }

  private static String count(Rest server, String collection) {
    return server.post("/collections/" + collection + "/points/count", "{}").text();
  }

  @Test
  @Tag("long")
  void metadataThatCannotBeReadEndTheStart() throws IOException {
    var metadata = storage.resolve("raft");
    Files.writeString(database().resolve("CURRENT"), "nothing\n");
    Files.writeString(metadata.resolve("mirror"), "nothing\n");

    startFails(metadata);
  }

  @Test
  void metadataWithADamagedBlockAreRepaired() throws IOException {
    var metadata = storage.resolve("raft");
    LevelDbStore.open(metadata).close(); // flushes the store's log into an SST file
    try (var files = Files.list(database())) {
      var table =
          files.filter(file -> file.toString().matches(".*\\.(sst|ldb)")).findFirst().orElseThrow();
      var content = Files.readAllBytes(table);
      content[content.length / 3] ^= 1;
      Files.write(table, content);
    }

    try (var server = SampoProcess.start(folder, Map.of("SAMPO_BUILD", "never"))) {
      assertThat(count(server, "kept")).contains("\"count\":" + POINTS);
    }
  }

  private Path database() {
    return storage.resolve(
        Files.exists(storage.resolve("raft/java")) ? "raft/java" : "raft/native");
  }

  @Test
  @Tag("long")
  void metadataThatAreGoneEndTheStart() throws IOException {
    var metadata = storage.resolve("raft");
    Shell.delete(metadata);

    startFails(metadata);
  }

  @Test
  void aShardWhoseWalIsGoneIsSetAside() throws IOException {
    Shell.delete(storage.resolve("journal"));

    try (var server = SampoProcess.start(folder, Map.of("SAMPO_BUILD", "never"))) {
      assertThat(count(server, "kept")).contains("set aside", "removed or replaced");
    }
  }

  @Test
  void damagedCopiesForOperatorsDoNotMatter() throws IOException {
    var config = storage.resolve("collections/kept/config.json");
    var replica = storage.resolve("collections/kept/0/replica_state.json");
    assertThat(config).content().startsWith("{\"params\":{\"vectors\":{\"size\":2");
    assertThat(replica).content().contains("\"is_local\":true", "\"Active\"");
    Files.writeString(config, "nonsense");
    Files.delete(replica);

    try (var server = SampoProcess.start(folder, Map.of("SAMPO_BUILD", "never"))) {
      assertThat(count(server, "kept")).contains("\"count\":" + POINTS);
    }
  }

  private void startFails(Path culprit) throws IOException {
    var run = LauncherRun.of(folder, Map.of("QDRANT__STORAGE__STORAGE_PATH", storage.toString()));

    run.assertError(1, culprit.toString());
  }

  private Path vectors(String collection) throws IOException {
    try (var files = Files.walk(storage.resolve("collections/" + collection + "/0"))) {
      return files
          .filter(file -> file.getFileName().toString().startsWith("vectors-"))
          .findFirst()
          .orElseThrow();
    }
  }
}
