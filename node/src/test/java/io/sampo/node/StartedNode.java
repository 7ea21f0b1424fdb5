package io.sampo.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.wire.FreePortAllocator;
import io.sampo.node.config.ConfigLoadResult;
import io.sampo.node.config.ConfigLoader;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A full in-process node on free ports, configured from its folder. */
record StartedNode(Node node, int restPort, int grpcPort) implements AutoCloseable {
  private static final HttpClient CLIENT =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  static StartedNode start(Path folder, Map<String, String> variables)
      throws IOException, StartFailure {
    int rest = FreePortAllocator.next();
    int grpc = FreePortAllocator.next();
    var environment = new HashMap<>(variables);
    environment.put("QDRANT__SERVICE__HOST", "127.0.0.1");
    environment.put("QDRANT__SERVICE__HTTP_PORT", Integer.toString(rest));
    environment.put("QDRANT__SERVICE__GRPC_PORT", Integer.toString(grpc));
    var loaded = ConfigLoader.load(folder, environment, Optional.empty());
    assertThat(loaded).isInstanceOf(ConfigLoadResult.Valid.class);
    var nothing =
        new CommandLineArguments(
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            List.of(),
            Optional.empty(),
            false,
            false);
    var node =
        Node.start(
            ((ConfigLoadResult.Valid) loaded).settings(), ClusterArguments.of(nothing, false));
    return new StartedNode(node, rest, grpc);
  }

  /** Sends a REST request; {@code route} is a method and a path, and headers come in pairs. */
  HttpResponse<byte[]> send(String route, String body, String... headers)
      throws IOException, InterruptedException {
    var parts = route.split(" ", 2);
    var request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + restPort + parts[1]))
            .timeout(Duration.ofSeconds(60))
            .method(parts[0], HttpRequest.BodyPublishers.ofString(body));
    if (headers.length > 0) {
      request.headers(headers);
    }
    return CLIENT.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
  }

  @Override
  public void close() {
    node.stop();
  }
}
