package io.sampo.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.node.warmup.UpsertClient;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
class ScratchNodeTest {
  @TempDir Path folder;

  @Test
  void rehearsedWritesLeaveNoTraceAndAStartDeletesThoseOfAKilledProcess() throws Exception {
    var storage = folder.resolve("storage");
    var rehearsal =
        Files.createDirectories(storage.resolve("rehearsal/storage")).resolveSibling("");

    try (var server = StartedNode.start(folder, Map.of())) {
      assertThat(rehearsal).doesNotExist();
      try (var scratch = new ScratchNode(storage).start().orElseThrow();
          var client = new UpsertClient(scratch)) {
        for (int i = 0; i < 4; i++) {
          client.upsert(0.5);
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

  private static HttpResponse<String> get(int port, String path, String key) throws Exception {
    var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path));
    try (var client = HttpClient.newHttpClient()) {
      return client.send(request.header("api-key", key).build(), BodyHandlers.ofString());
    }
  }
}
