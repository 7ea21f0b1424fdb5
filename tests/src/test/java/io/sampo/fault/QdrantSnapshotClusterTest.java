package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.sun.net.httpserver.HttpServer;
import io.sampo.contract.SampoProcess;
import io.sampo.peers.Clusters;
import io.sampo.peers.Peer;
import io.sampo.peers.RequestOutcome;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Restores Qdrant's snapshots into processes: by URL in a cluster, and by flags at startup. */
@Tag("long")
@Timeout(300)
class QdrantSnapshotClusterTest {
  private static final Duration LIMIT = Duration.ofSeconds(90);

  @RegisterExtension final Clusters clusters = new Clusters();

  @Test
  void allReplicasGetThePointsOfADownloadedSnapshot() throws IOException {
    var archive =
        new String(fixture("named.snapshot"), StandardCharsets.ISO_8859_1)
            .replace("\"replication_factor\":1", "\"replication_factor\":2")
            .getBytes(StandardCharsets.ISO_8859_1);
    var cluster = clusters.direct(3);
    cluster.start();
    var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(200, archive.length);
            exchange.getResponseBody().write(archive);
          }
        });
    server.start();
    try {
      var body = "{\"location\": \"http://127.0.0.1:" + server.getAddress().getPort() + "/\"}";
      var path = "/collections/named/snapshots/recover";
      var outcome =
          cluster.await(
              "definite outcome of the restore",
              LIMIT,
              () ->
                  Optional.of(cluster.peer(1).send("PUT", path, Optional.of(body), LIMIT))
                      .filter(sent ->
                          sent instanceof RequestOutcome.Responded(int status, _) && status < 500));
      assertThat(outcome).matches(RequestOutcome::isOk);
    } finally {
      server.stop(0);
    }

    // On a busy machine a replica can miss a write, and then has to catch up.
    int expected = expectedCount("named");
    cluster.awaitTrue(
        "two Active copies of each point", LIMIT, () -> haveTwoCopies(cluster.peers(), expected));
  }

  private static boolean haveTwoCopies(List<Peer> peers, int points) {
    int copies = 0;
    for (var peer : peers) {
      if (result(peer, "/collections/named").path("points_count").asInt() != points) {
        return false;
      }
      for (var shard : result(peer, "/collections/named/cluster").path("local_shards")) {
        if (!shard.path("state").asText().equals("Active")) {
          return false;
        }
        copies += shard.path("points_count").asInt();
      }
    }
    return copies == 2 * points;
  }

  private static JsonNode result(Peer peer, String path) {
    return peer.get(path) instanceof RequestOutcome.Responded response
        ? response.result()
        : MissingNode.getInstance();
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

      assertThat(count(node, "today")).isEqualTo(expectedCount("plain"));
      assertThat(count(node, "keyed")).isEqualTo(expectedCount("keyed"));
      assertThat(count(node, "copy")).isEqualTo(expectedCount("named"));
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
    return new ObjectMapper().readTree(fixture("expected.json")).get(name).get("points").size();
  }

  private static int count(SampoProcess node, String collection) throws IOException {
    return get(node, "/collections/" + collection).get("points_count").asInt();
  }

  private static JsonNode get(SampoProcess node, String path) throws IOException {
    try (var in = node.url().resolve(path).toURL().openStream()) {
      return new ObjectMapper().readTree(in).get("result");
    }
  }
}
