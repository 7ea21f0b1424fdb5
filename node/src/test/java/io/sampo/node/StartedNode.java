package io.sampo.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.sampo.cluster.wire.FreePortAllocator;
import io.sampo.node.config.ConfigLoadResult;
import io.sampo.node.config.ConfigLoader;
import io.sampo.node.config.PeerUri;
import io.sampo.node.startup.ClusterArguments;
import io.sampo.node.startup.StartFailure;
import java.io.IOException;
import java.net.BindException;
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
public record StartedNode(Node node, int restPort, int grpcPort) implements AutoCloseable {
  private static final int MAX_ATTEMPTS = 3;
  private static final HttpClient CLIENT =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  static StartedNode start(Path folder, Map<String, String> variables)
      throws IOException, StartFailure {
    return start(
        folder,
        variables,
        new ClusterArguments(Optional.empty(), Optional.empty(), false, false, List.of()));
  }

  /** Tries other ports if another process takes one between its allocation and the start. */
  public static StartedNode start(
      Path folder, Map<String, String> variables, ClusterArguments arguments)
      throws IOException, StartFailure {
    for (int attempt = 1; ; attempt++) {
      try {
        return startOnNextPorts(folder, variables, arguments);
      } catch (StartFailure e) {
        if (!(e.getCause() instanceof BindException) || attempt == MAX_ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  private static StartedNode startOnNextPorts(
      Path folder, Map<String, String> variables, ClusterArguments arguments)
      throws IOException, StartFailure {
    int rest = FreePortAllocator.next();
    int grpc = FreePortAllocator.next();
    var environment = new HashMap<>(variables);
    environment.putIfAbsent("QDRANT__STORAGE__WARM_UP", "false");
    environment.put("QDRANT__SERVICE__HOST", "127.0.0.1");
    environment.put("QDRANT__SERVICE__HTTP_PORT", Integer.toString(rest));
    environment.put("QDRANT__SERVICE__GRPC_PORT", Integer.toString(grpc));
    var loaded = ConfigLoader.load(folder, environment, Optional.empty());
    assertThat(loaded).isInstanceOf(ConfigLoadResult.Valid.class);
    var node = Node.start(((ConfigLoadResult.Valid) loaded).settings(), arguments);
    return new StartedNode(node, rest, grpc);
  }

  /** Sends a REST request; {@code route} is a method and a path, and headers come in pairs. */
  public HttpResponse<byte[]> send(String route, String body, String... headers)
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

  /** Sends a JSON request that must succeed, and returns its result. */
  JsonNode result(String route, String body) throws IOException, InterruptedException {
    var response = send(route, body, "content-type", "application/json");
    var json = new ObjectMapper().readTree(response.body());
    assertThat(response.statusCode()).as("%s: %s", route, json).isEqualTo(200);
    return json.path("result");
  }

  /** Runs a whole pass of the scrub. */
  public void scrub() {
    node.local().scrubNow();
  }

  /** Starts the only peer of a new cluster. */
  static StartedNode startPeer(Path folder, Map<String, String> variables)
      throws IOException, StartFailure {
    int port = FreePortAllocator.next();
    var environment = new HashMap<>(variables);
    environment.put("QDRANT__CLUSTER__ENABLED", "true");
    environment.put("QDRANT__CLUSTER__P2P__HOST", "127.0.0.1");
    environment.put("QDRANT__CLUSTER__P2P__PORT", Integer.toString(port));
    var uri = PeerUri.parse("http://127.0.0.1:" + port);
    return start(
        folder,
        environment,
        new ClusterArguments(Optional.of(uri), Optional.empty(), false, false, List.of()));
  }

  @Override
  public void close() {
    node.stop();
  }
}
