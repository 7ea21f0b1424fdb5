package io.sampo.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.node.config.ConfigLoadResult;
import io.sampo.node.config.ConfigLoader;
import io.sampo.node.warmup.Warmup;
import io.sampo.node.warmup.WarmupClient;
import io.sampo.runtime.settings.NodeConfig;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
class ScratchNodeTest {
  private static final long GC_INTERVAL_MILLIS = 5_000;

  @TempDir Path folder;

  @Test
  void rehearsedWritesLeaveNoTraceAndAStartDeletesThoseOfAKilledProcess() throws Exception {
    var storage = folder.resolve("storage");
    var rehearsal =
        Files.createDirectories(storage.resolve("rehearsal/storage")).resolveSibling("");

    try (var server = StartedNode.start(folder, Map.of())) {
      assertThat(rehearsal).doesNotExist();
      try (var scratch = new ScratchNode(storage).start().orElseThrow();
          var client = WarmupClient.upserting(scratch)) {
        for (int i = 0; i < 4; i++) {
          client.send(0.5);
        }

        var path = "/collections/rehearsal";
        assertThat(get(scratch.restPort(), path, scratch.apiKey()).body())
            .contains("\"points_count\":8");
        assertThat(get(scratch.restPort(), path, "guessed").statusCode()).isEqualTo(401);
        assertThat(get(server.restPort(), "/collections", "").body()).doesNotContain("rehearsal");
        assertThat(get(server.restPort(), "/metrics", "").body())
            .doesNotContain("rehearsal", "/points", "Points/Upsert");
      }
      assertThat(rehearsal).doesNotExist();
      assertThat(get(server.restPort(), "/readyz", "").statusCode()).isEqualTo(200);
    }
  }

  /** The wait lasts until the node's last timer has fired, which takes two minutes. */
  @Test
  @Tag("long")
  @Timeout(600)
  void aStoppedNodeIsGarbageCollected() throws Exception {
    var collected = new ReferenceQueue<NodeConfig>();
    var config = new WeakReference<>(startAndStop(), collected);

    do {
      System.gc();
    } while (collected.remove(GC_INTERVAL_MILLIS) == null);

    assertThat(config.get()).isNull();
  }

  /** Returns the node's configuration, to which most of its parts refer. */
  private NodeConfig startAndStop() throws Exception {
    var variables =
        Map.of(
            "QDRANT__SERVICE__HOST", "127.0.0.1",
            "QDRANT__SERVICE__HTTP_PORT", "0",
            "QDRANT__SERVICE__GRPC_PORT", "0",
            "QDRANT__STORAGE__WARM_UP", "false");
    var loaded = (ConfigLoadResult.Valid) ConfigLoader.load(folder, variables, Optional.empty());
    var node = Node.startScratch(loaded.settings());
    var servers = new Warmup.Servers(node.restPort(), node.grpcPort(), "", node::stop);
    try (servers;
        var client = WarmupClient.upserting(servers)) {
      client.send(0.5);
    }
    return loaded.settings().config();
  }

  private static HttpResponse<String> get(int port, String path, String key) throws Exception {
    var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path));
    try (var client = HttpClient.newHttpClient()) {
      return client.send(request.header("api-key", key).build(), BodyHandlers.ofString());
    }
  }
}
