package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.contract.SampoProcess;
import io.sampo.harness.Json;
import io.sampo.harness.Request;
import io.sampo.harness.Website;
import io.sampo.peers.ClusterTestBase;
import io.sampo.peers.Peer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores Qdrant's snapshots into processes: by URL in a cluster, and by flags at startup. */
@Tag("long")
class QdrantSnapshotClusterTest extends ClusterTestBase {

  @Test
  void allReplicasGetThePointsOfADownloadedSnapshot() throws IOException {
    var archive =
        new String(fixture("named.snapshot"), StandardCharsets.ISO_8859_1)
            .replace("\"replication_factor\":1", "\"replication_factor\":2")
            .getBytes(StandardCharsets.ISO_8859_1);
    var cluster = clusters.started(3);
    try (var server = Website.of(200, archive)) {
      var body = "{'location': 'http://127.0.0.1:%d/'}".formatted(server.port());
      cluster
          .insist(cluster.peer(1), Request.of("PUT", "/collections/named/snapshots/recover", body))
          .require(200);
    }

    // On a busy machine a replica can miss a write, and then has to catch up.
    int expected = expectedCount("named");
    cluster.awaitTrue(
        "two Active copies of each point", () -> haveTwoCopies(cluster.peers(), expected));
  }

  private static boolean haveTwoCopies(List<Peer> peers, int points) {
    var collections = peers.stream().map(peer -> peer.below("/collections/named")).toList();
    var replicas =
        collections.stream()
            .flatMap(one -> one.get("/cluster").json().at("/result/local_shards").valueStream())
            .toList();
    return collections.stream()
            .allMatch(one -> one.get("").json().at("/result/points_count").asInt() == points)
        && replicas.stream().allMatch(one -> one.path("state").asText().equals("Active"))
        && replicas.stream().mapToInt(one -> one.path("points_count").asInt()).sum() == 2 * points;
  }

  @Test
  void flagsRestoreFullAndCollectionSnapshotsDurably(@TempDir Path folder) throws IOException {
    var full = folder.resolve("full.snapshot");
    try (var out = new TarArchiveOutputStream(Files.newOutputStream(full))) {
      add(out, "plain-1.snapshot", fixture("plain.snapshot"));
      add(out, "keyed-1.snapshot", fixture("keyed.snapshot"));
      var config =
          """
          {"collections_mapping": {"plain": "plain-1.snapshot", "keyed": "keyed-1.snapshot"},
           "collections_aliases": {"today": "plain"}}\
          """;
      add(out, "config.json", config.getBytes(StandardCharsets.UTF_8));
    }
    var named = Files.write(folder.resolve("named.snapshot"), fixture("named.snapshot"));

    try (var node = SampoProcess.prepared(folder, Map.of())) {
      node.arguments(List.of("--storage-snapshot", full.toString()));
      node.start();
      node.kill();
      node.arguments(List.of("--snapshot", named + ":copy"));
      node.start();

      assertThat(node.read("/collections/today").path("points_count").asInt())
          .isEqualTo(expectedCount("plain"));
      assertThat(node.read("/collections/keyed").path("points_count").asInt())
          .isEqualTo(expectedCount("keyed"));
      assertThat(node.read("/collections/copy").path("points_count").asInt())
          .isEqualTo(expectedCount("named"));
    }
  }

  private static void add(TarArchiveOutputStream out, String name, byte[] content)
      throws IOException {
    var entry = new TarArchiveEntry(name);
    entry.setSize(content.length);
    out.putArchiveEntry(entry);
    out.write(content);
    out.closeArchiveEntry();
  }

  private static byte[] fixture(String name) throws IOException {
    var file = Path.of("../node/src/test/resources/qdrant", name + ".gz");
    try (var in = new GZIPInputStream(Files.newInputStream(file))) {
      return in.readAllBytes();
    }
  }

  private static int expectedCount(String name) throws IOException {
    return Json.MAPPER.readTree(fixture("expected.json")).get(name).get("points").size();
  }
}
