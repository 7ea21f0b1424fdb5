package io.sampo.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.sampo.cluster.wire.FreePortAllocator;
import io.sampo.node.cli.CommandRun;
import io.sampo.node.config.ConfigLoadResult;
import io.sampo.node.config.ConfigLoader;
import io.sampo.node.config.PeerUri;
import io.sampo.node.startup.ClusterArguments;
import io.sampo.node.startup.StartFailure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * An in-process cluster that can name others as its remotes. A single peer is a standalone node,
 * unless {@link #enableCluster} is called. In JSON, ' stands for a double quote.
 */
final class TestSite implements AutoCloseable {
  static final String KEY = "full-access-key";
  static final String READ_KEY = "read-only-key";

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Duration POLL = Duration.ofMillis(50);

  private final Path folder;
  private final List<Integer> restPorts;
  private final List<Integer> grpcPorts;
  private final List<Integer> peerPorts;
  private final Map<String, String> settings = new HashMap<>();
  private final NavigableMap<Integer, StartedNode> running = new ConcurrentSkipListMap<>();

  TestSite(Path folder, int peers) {
    this.folder = folder;
    restPorts = freePorts(peers);
    grpcPorts = freePorts(peers);
    peerPorts = freePorts(peers);
    set("SERVICE__API_KEY", KEY);
    set("SERVICE__READ_ONLY_API_KEY", READ_KEY);
    set("SERVICE__HOST", "127.0.0.1");
    set("STORAGE__WARM_UP", "false");
    if (peers > 1) {
      enableCluster();
    }
  }

  private static List<Integer> freePorts(int count) {
    return Stream.generate(FreePortAllocator::next).limit(count).toList();
  }

  /** Sets a configuration variable for later starts. */
  void set(String variable, String value) {
    settings.put("QDRANT__" + variable, value);
  }

  void enableCluster() {
    set("CLUSTER__ENABLED", "true");
  }

  List<String> urls() {
    return restPorts.stream().map(port -> "http://127.0.0.1:" + port).toList();
  }

  void addRemote(String name, TestSite other, String key) {
    addRemote(name, other.urls(), key);
  }

  void addRemote(String name, List<String> urls, String key) {
    set("REMOTES__" + name + "__URLS", String.join(",", urls));
    set("REMOTES__" + name + "__API_KEY", key);
  }

  void start() throws IOException, StartFailure {
    for (int peer = 0; peer < restPorts.size(); peer++) {
      start(peer);
    }
    await(() -> restPorts.size() == 1 || voters() == restPorts.size());
  }

  private long voters() {
    return call("GET /cluster/overview", "")
        .path("peers")
        .valueStream()
        .filter(peer -> peer.path("voter").asBoolean() && peer.path("up").asBoolean())
        .count();
  }

  void start(int peer) throws IOException, StartFailure {
    var environment = new HashMap<>(settings);
    environment.put("QDRANT__SERVICE__HTTP_PORT", restPorts.get(peer).toString());
    environment.put("QDRANT__SERVICE__GRPC_PORT", grpcPorts.get(peer).toString());
    Optional<PeerUri> uri = Optional.empty();
    if (settings.containsKey("QDRANT__CLUSTER__ENABLED")) {
      environment.put("QDRANT__CLUSTER__PEER_ID", Integer.toString(peer + 1));
      environment.put("QDRANT__CLUSTER__P2P__HOST", "127.0.0.1");
      environment.put("QDRANT__CLUSTER__P2P__PORT", peerPorts.get(peer).toString());
      uri = Optional.of(uri(peer));
    }
    var loaded =
        (ConfigLoadResult.Valid)
            ConfigLoader.load(
                Files.createDirectories(folder.resolve("peer-" + peer)),
                environment,
                Optional.empty());
    var arguments =
        new ClusterArguments(
            uri, peer == 0 ? Optional.empty() : Optional.of(uri(0)), false, false, List.of());
    running.put(
        peer,
        new StartedNode(
            Node.start(loaded.settings(), arguments), restPorts.get(peer), grpcPorts.get(peer)));
  }

  private PeerUri uri(int peer) {
    return PeerUri.parse("http://127.0.0.1:" + peerPorts.get(peer));
  }

  void stop(int peer) {
    Objects.requireNonNull(running.remove(peer)).close();
  }

  /** Returns the running peer that takes this fixture's requests. */
  StartedNode node() {
    return running.lastEntry().getValue();
  }

  HttpResponse<byte[]> send(String route, String body, String key) {
    try {
      return node()
          .send(route, body.replace('\'', '"'), "api-key", key, "content-type", "application/json");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      throw new AssertionError("timed out", e);
    }
  }

  /** Returns the body of a response, which must have the status. */
  String expect(int status, String route, String body) {
    var response = send(route, body, KEY);
    var text = new String(response.body(), UTF_8);
    assertThat(response.statusCode()).as("%s: %s", route, text).isEqualTo(status);
    return text;
  }

  JsonNode call(String route, String body) {
    try {
      return JSON.readTree(expect(200, route, body)).path("result");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  CommandRun sampo(String... arguments) throws InterruptedException {
    return CommandRun.of(commandEnvironment(), arguments);
  }

  Map<String, String> commandEnvironment() {
    return Map.of("SAMPO_URL", "http://127.0.0.1:" + node().restPort(), "SAMPO_API_KEY", KEY);
  }

  /** Returns a collection's entry in {@code GET /standby}, or a missing node. */
  JsonNode copy(String collection) {
    return call("GET /standby", "")
        .path("collections")
        .valueStream()
        .filter(copy -> copy.path("name").asText().equals(collection))
        .findFirst()
        .orElse(MissingNode.getInstance());
  }

  void awaitState(String collection, String state) {
    await(() -> copy(collection).path("state").asText().equals(state));
  }

  /** Waits until a followed collection has the content of its source. */
  void awaitEqual(String collection) {
    awaitState(collection, "following");
    await(() ->
        new String(
                send("GET /collections/" + collection + "/standby/digests", "", KEY).body(), UTF_8)
            .contains("\"equal\":true"));
  }

  /** Returns all points with their vectors, as clients see them. */
  JsonNode points(String collection) {
    return call(
            "POST /collections/" + collection + "/points/scroll",
            "{'limit': 100000, 'with_vector': true}")
        .path("points");
  }

  /** Waits for the condition, bounded only by the test's timeout. */
  static void await(BooleanSupplier condition) {
    while (!condition.getAsBoolean()) {
      assertThat(Thread.currentThread().isInterrupted()).as("timed out").isFalse();
      LockSupport.parkNanos(POLL.toNanos());
    }
  }

  @Override
  public void close() {
    List.copyOf(running.descendingKeySet()).forEach(this::stop);
  }
}
