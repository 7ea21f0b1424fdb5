package io.sampo.node;

import io.sampo.cluster.wire.FreePortAllocator;
import io.sampo.grpc.WarmupRequestEncoder;
import io.sampo.node.config.ConfigLoadResult;
import io.sampo.node.config.ConfigLoader;
import io.sampo.node.jvm.JdkDefaults;
import io.sampo.node.startup.ClusterArguments;
import io.sampo.node.startup.ExitCode;
import io.sampo.node.warmup.LoopbackGrpcClient;
import io.sampo.storage.memory.HugePageAllocator;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The training run for the JVM's AOT cache, run only by the build. It starts a standalone server or
 * three peers in this process, sends typical first requests over REST and gRPC, searches an index,
 * recovers a peer that missed writes, and adds a shard. On exit the JVM writes the cache.
 */
public final class AotTrainingRun {
  private static final int ROUNDS = 5;
  private static final int POINTS_MISSED = 20; // enough to reach every shard
  private static final int INDEXED_POINTS = 600; // few, as kernels are slow without C2
  private static final int DIMENSIONS = 64;
  private static final Duration LIMIT = Duration.ofSeconds(90);
  private static final Duration POLL = Duration.ofMillis(200);

  private static final String COLLECTION = "/collections/rehearsal";
  private static final String INDEXED = "/collections/indexed";
  private static final String POINTS = COLLECTION + "/points?wait=true";
  private static final String REPLICAS = COLLECTION + "/cluster";

  private final HttpClient client = HttpClient.newBuilder().connectTimeout(LIMIT).build();
  private final Path folder;

  /** The ports of a server in this process. */
  private record Server(int httpPort, int grpcPort) {}

  /** A server and the command line that starts it. */
  private record Start(Server server, List<String> arguments) {}

  private AotTrainingRun(Path folder) {
    this.folder = folder;
  }

  /**
   * Runs the training workload.
   *
   * @param arguments an empty directory, and the mode: {@code alone} or {@code cluster}
   */
  public static void main(String[] arguments) {
    JdkDefaults.replace();
    try {
      var run = new AotTrainingRun(Path.of(arguments[0]));
      switch (arguments[1]) {
        case "alone" -> run.alone();
        case "cluster" -> run.cluster();
        default -> throw new IllegalArgumentException(arguments[1]);
      }
    } catch (Exception e) {
      e.printStackTrace();
      Runtime.getRuntime().halt(ExitCode.FAILED.number());
    }
    System.exit(ExitCode.STOPPED.number());
  }

  private void cluster() throws Exception {
    var uri = "http://127.0.0.1:" + FreePortAllocator.next();
    var first = start(prepare("first", peer(URI.create(uri).getPort()), List.of("--uri", uri)));
    var second = joining("second", uri);
    var node = node(second);
    awaitVote(second.server());
    use(second.server());
    var third = joining("third", uri);
    Main.main(third.arguments().toArray(String[]::new));
    awaitVote(third.server());
    index(first, 2);
    for (var peer : List.of(first, second.server(), third.server())) {
      searchIndex(peer);
    }
    request(first, "DELETE", INDEXED, "");
    recoverPeer(first, second, node);
    search(first);
    reshard(first);
    request(first, "DELETE", COLLECTION, "");
    try (var arena = Arena.ofConfined()) { // train the huge page code used by large shards
      HugePageAllocator.allocate(HugePageAllocator.SIZE, arena);
    }
    request(first, "PUT", "/cluster/metadata/keys/rehearsal?wait=true", "1");
    request(first, "DELETE", "/cluster/metadata/keys/rehearsal?wait=true", "");
    request(first, "GET", "/collections", "");
  }

  private static String peer(int port) {
    return "cluster: {enabled: true, p2p: {port: %d}}".formatted(port);
  }

  private Start joining(String name, String bootstrap) throws IOException {
    int port = FreePortAllocator.next();
    return prepare(
        name, peer(port), List.of("--uri", "http://127.0.0.1:" + port, "--bootstrap", bootstrap));
  }

  private Server start(Start start) throws Exception {
    Main.main(start.arguments().toArray(String[]::new));
    probe(start.server());
    return start.server();
  }

  private void probe(Server server) throws Exception {
    request(server, "GET", "/", "");
    request(server, "GET", "/healthz", "");
    request(server, "GET", "/readyz", "");
  }

  private Start prepare(String name, String more, List<String> flags) throws IOException {
    var server = new Server(FreePortAllocator.next(), FreePortAllocator.next());
    var home = Files.createDirectory(folder.resolve(name));
    var settings = home.resolve("rehearsal.yaml");
    Files.writeString(
        settings,
        """
        log_level: WARN
        storage: {storage_path: '%s', snapshots_path: '%s'}
        service: {host: 127.0.0.1, http_port: %d, grpc_port: %d}
        %s
        """
            .formatted(
                home.resolve("storage"),
                home.resolve("snapshots"),
                server.httpPort(),
                server.grpcPort(),
                more));
    var arguments = new ArrayList<>(List.of("--config-path", settings.toString()));
    arguments.addAll(flags);
    return new Start(server, arguments);
  }

  /** Starts a node that can be stopped before the process ends. */
  private Node node(Start start) throws Exception {
    var flags = CommandLineParser.parse(start.arguments().toArray(String[]::new), Map.of());
    if (flags instanceof CommandLineParser.Outcome.Start(var given)
        && ConfigLoader.load(folder, Map.of(), given.configPath())
            instanceof ConfigLoadResult.Valid usable) {
      var node = Node.start(usable.settings(), ClusterArguments.of(given, true));
      probe(start.server());
      return node;
    }
    throw new IOException("the settings of the rehearsal are not understood");
  }

  /** Stops one of three peers, writes to the others, restarts it and waits until it catches up. */
  private void recoverPeer(Server first, Start second, Node node) throws Exception {
    create(first);
    for (var id = 0; id < POINTS_MISSED; id++) {
      write(first, id);
    }
    node.metrics().text();
    node.stop();
    for (var round = 0; round < ROUNDS; round++) { // some reads fail over from the stopped peer
      search(first);
    }
    for (var id = 0; id < POINTS_MISSED; id++) { // the same ids, so that every shard is written
      write(first, id);
    }
    await(first, REPLICAS, AotTrainingRun::isIncomplete);
    node(second);
    await(first, REPLICAS, response -> !isIncomplete(response));
  }

  private void reshard(Server server) throws Exception {
    request(server, "POST", REPLICAS, "{\"start_resharding\": {\"direction\": \"up\"}}");
    await(server, REPLICAS, response -> !response.contains("resharding_operations"));
  }

  private static boolean isIncomplete(String replicas) {
    return Stream.of("Dead", "Recovery", "Partial").anyMatch(replicas::contains);
  }

  /** Waits until the peer has been promoted from Raft learner to voter. */
  private void awaitVote(Server peer) throws Exception {
    await(peer, "/cluster", response -> response.contains("\"is_voter\":true"));
    request(peer, "GET", "/readyz", "");
  }

  private void await(Server server, String path, Predicate<String> wanted) throws Exception {
    long deadline = System.nanoTime() + LIMIT.toNanos();
    for (var response = ""; !wanted.test(response); response = request(server, "GET", path, "")) {
      if (System.nanoTime() - deadline > 0) {
        throw new IOException(path + " is still " + response + " after " + LIMIT);
      }
      Thread.sleep(POLL);
    }
  }

  /**
   * Sends the kinds of request that a server typically receives just after startup, so that their
   * code is included in the AOT cache.
   */
  private void use(Server server) throws Exception {
    create(server);
    for (var round = 0; round < ROUNDS; round++) {
      write(server, round);
      search(server);
    }
    request(server, "POST", COLLECTION + "/points/scroll", "{\"limit\": 2}");
    request(server, "POST", COLLECTION + "/points/count", "{}");
    request(server, "GET", "/collections", "");
    request(server, "GET", COLLECTION, "");
    request(server, "GET", "/collections/nowhere", "");
    callGrpc(server);
    request(server, "DELETE", COLLECTION, "");
  }

  private static void callGrpc(Server server) throws IOException {
    var vector = new float[] {1, 0, 0, 1};
    try (var grpc = new LoopbackGrpcClient(server.grpcPort(), "none")) {
      grpc.call("/qdrant.Qdrant/HealthCheck", new byte[0]);
      grpc.call("/qdrant.Collections/List", new byte[0]);
      grpc.call("/qdrant.Points/Upsert", WarmupRequestEncoder.upsert("rehearsal", 9, vector));
      grpc.call(
          "/qdrant.Points/Query",
          WarmupRequestEncoder.query("rehearsal", "", vector, 3, true, false));
    }
  }

  /**
   * Runs the standalone training workload. It indexes a collection and restarts the node, which
   * exercises index loading and the JIT warm-up.
   */
  private void alone() throws Exception {
    var start = prepare("alone", "", List.of());
    var node = node(start);
    index(start.server(), 1);
    node.stop();
    start(start);
    searchIndex(start.server());
    use(start.server());
  }

  private void index(Server server, int replicas) throws Exception {
    request(
        server,
        "PUT",
        INDEXED,
        """
        {"vectors": {"size": %d, "distance": "Cosine"}, "shard_number": 1, "replication_factor": %d,
          "optimizers_config": {"indexing_threshold": 100},
          "hnsw_config": {"full_scan_threshold": 10, "ef_construct": 8, "m": 4}}
        """
            .formatted(DIMENSIONS, replicas));
    request(
        server,
        "PUT",
        INDEXED + "/index?wait=true",
        "{\"field_name\": \"word\", \"field_schema\": \"keyword\"}");
    var points =
        IntStream.range(0, INDEXED_POINTS)
            .mapToObj(id ->
                "{\"id\": %d, \"vector\": %s, \"payload\": {\"word\": \"a\"}}"
                    .formatted(id, vector(id)))
            .collect(Collectors.joining(",", "{\"points\": [", "]}"));
    request(server, "PUT", INDEXED + "/points?wait=true", points);
    searchIndex(server);
    await(
        server,
        INDEXED,
        info -> info.contains("green") && !info.contains("\"indexed_vectors_count\":0"));
  }

  /** Runs four kinds of search: HNSW, a scan of quantized vectors, exact, and filtered. */
  private void searchIndex(Server server) throws Exception {
    for (var option :
        List.of(
            "\"limit\": 1, \"params\": {\"hnsw_ef\": 4}",
            "\"limit\": 100, \"with_payload\": true",
            "\"params\": {\"exact\": true}",
            "\"filter\": {\"must\": [{\"key\": \"word\", \"match\": {\"value\": \"a\"}}]}")) {
      request(
          server,
          "POST",
          INDEXED + "/points/query",
          "{\"query\": %s, %s}".formatted(vector(0), option));
    }
  }

  private static String vector(int seed) {
    return Arrays.toString(new SplittableRandom(seed).ints(DIMENSIONS, -9, 10).toArray());
  }

  private void search(Server server) throws Exception {
    request(
        server,
        "POST",
        COLLECTION + "/points/query",
        """
        {"query": [1, 0, 0, 1], "limit": 3, "with_payload": true, "with_vector": true,
          "filter": {"must": [{"key": "word", "match": {"value": "a"}}]}}
        """);
  }

  private void create(Server server) throws Exception {
    request(
        server,
        "PUT",
        COLLECTION,
        """
        {"vectors": {"size": 4, "distance": "Cosine"}, "shard_number": 3, "replication_factor": 2}
        """);
  }

  private void write(Server server, int round) throws Exception {
    request(server, "PUT", POINTS, point(round));
  }

  private static String point(int round) {
    return """
    {"points": [{"id": %d, "vector": [0.1, 0.2, 0.3, %d],
      "payload": {"word": "a", "number": %d, "list": [1.5, true, null]}}]}
    """
        .formatted(round, round, round);
  }

  private String request(Server server, String method, String path, String body) throws Exception {
    var request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.httpPort() + path))
            .timeout(LIMIT)
            .header("Content-Type", "application/json")
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .build();
    var response = client.send(request, BodyHandlers.ofString());
    if (response.statusCode() == 500) {
      throw new IOException(path + ": " + response.statusCode() + " " + response.body());
    }
    return response.body();
  }
}
