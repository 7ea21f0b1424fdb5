package io.sampo.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.sampo.node.cli.CommandRun;
import io.sampo.node.cli.admin.RestClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Imports between two real nodes with different API keys. In JSON, ' stands for a double quote. */
class ImportCommandTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String PLAIN = "{'vectors': {'size': 2, 'distance': 'Dot'}}";

  private static final String MAX_U64 = "18446744073709551615";

  @TempDir static Path folder;
  private static HttpClient http;
  private static Server source;
  private static Server target;

  private record Server(StartedNode node, String key) {
    static Server start(String key, int maxRequestMb) throws Exception {
      return new Server(
          StartedNode.startPeer(
              Files.createDirectory(folder.resolve(key)),
              Map.of(
                  "QDRANT__SERVICE__API_KEY",
                  key,
                  "QDRANT__SERVICE__READ_ONLY_API_KEY",
                  key + "-read",
                  "QDRANT__SERVICE__MAX_REQUEST_SIZE_MB",
                  Integer.toString(maxRequestMb))),
          key);
    }

    String url() {
      return "http://127.0.0.1:" + node.restPort();
    }

    HttpResponse<byte[]> send(String method, String path, String body) {
      var request =
          HttpRequest.newBuilder(URI.create(url() + path))
              .headers("api-key", key, "Content-Type", "application/json")
              .method(method, HttpRequest.BodyPublishers.ofString(body));
      return http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofByteArray()).join();
    }

    JsonNode call(String method, String path, String body) throws IOException {
      var response = send(method, "/collections" + path + "?wait=true", body.replace('\'', '"'));
      assertThat(response.statusCode()).as(() -> new String(response.body(), UTF_8)).isEqualTo(200);
      return JSON.readTree(response.body()).path("result");
    }

    void fill(String config, int points) throws IOException {
      call("PUT", "/c", config);
      upsert(
          IntStream.range(0, points)
              .mapToObj(id -> "{'id': %d, 'vector': [%d, 1]}".formatted(id, id))
              .collect(Collectors.joining(",")));
    }

    void upsert(String points) throws IOException {
      call("PUT", "/c/points", "{'points': [" + points + "]}");
    }

    void alias(String alias, String collection) throws IOException {
      call(
          "POST",
          "/aliases",
          "{'actions': [{'create_alias': {'alias_name': '%s', 'collection_name': '%s'}}]}"
              .formatted(alias, collection));
    }

    List<String> names() throws IOException {
      return call("GET", "", "").findValuesAsText("name");
    }

    List<JsonNode> content(String path) throws IOException {
      var info = call("GET", path, "");
      return List.of(
          info.path("config"),
          info.path("payload_schema"),
          call("GET", path + "/aliases", ""),
          call("GET", path + "/shards", ""),
          call("POST", path + "/points/scroll", "{'limit': 10000, 'with_vector': true}"));
    }

    Path snapshot(String path) throws IOException {
      var name = JSON.readTree(send("POST", path, "").body()).at("/result/name").asText();
      return Files.write(folder.resolve(name), send("GET", path + "/" + name, "").body());
    }
  }

  /** Decides about a request to the target: 200 forwards it, and any other status is returned. */
  private interface Interceptor {
    int status(String request) throws IOException;
  }

  @BeforeAll
  static void start() throws Exception {
    http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    source = Server.start("source", 32);
    target = Server.start("target", 3);
  }

  @AfterAll
  static void stop() {
    http.close();
    source.node().close();
    target.node().close();
  }

  @AfterEach
  void deleteCollections() throws IOException {
    for (var server : List.of(source, target)) {
      for (var name : server.names()) {
        server.call("DELETE", "/" + RestClient.segment(name), "");
      }
    }
  }

  private static CommandRun run(String... options) throws InterruptedException {
    return runFrom(source.url(), options);
  }

  private static CommandRun runFrom(Object from, String... options) throws InterruptedException {
    return CommandRun.of(
        Map.of(
            "SAMPO_URL",
            target.url(),
            "SAMPO_API_KEY",
            "target",
            "SAMPO_SOURCE_API_KEY",
            "source-read",
            "TMPDIR",
            folder.toString()),
        Stream.concat(Stream.of("import", from.toString()), Stream.of(options))
            .toArray(String[]::new));
  }

  private static CommandRun runThrough(Interceptor interceptor) throws Exception {
    return runThrough(interceptor, UnaryOperator.identity());
  }

  private static CommandRun runThrough(Interceptor interceptor, UnaryOperator<String> rewriteUri)
      throws Exception {
    var proxy = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    proxy.createContext("/", exchange -> forward(exchange, interceptor, rewriteUri));
    proxy.start();
    try {
      return run(
          "--json", "--parallel", "1", "--url", "http://127.0.0.1:" + proxy.getAddress().getPort());
    } finally {
      proxy.stop(0);
    }
  }

  private static void forward(
      HttpExchange exchange, Interceptor interceptor, UnaryOperator<String> rewriteUri)
      throws IOException {
    try (exchange) {
      var body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
      int status =
          interceptor.status(
              exchange.getRequestMethod() + " " + exchange.getRequestURI().getPath());
      exchange.getResponseHeaders().add("Connection", "close");
      if (status != 200) {
        exchange.sendResponseHeaders(status, -1);
        return;
      }
      var response =
          target.send(
              exchange.getRequestMethod(),
              rewriteUri.apply(exchange.getRequestURI().toString()),
              body);
      exchange.sendResponseHeaders(response.statusCode(), response.body().length);
      exchange.getResponseBody().write(response.body());
    }
  }

  private static void assertEqual(String path) throws IOException {
    assertThat(target.content(path)).isEqualTo(source.content(path));
  }

  private static List<Long> counts(CommandRun run, String... fields) throws IOException {
    var result = run.json().at("/collections/0");
    return Stream.of(fields).map(field -> result.required(field).asLong()).toList();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void copiesEveryKindOfIdVectorAndSetting(boolean fromSnapshot) throws Exception {
    var name = "東京 a+b%2F#&";
    var path = "/" + RestClient.segment(name);
    source.call(
        "PUT",
        path,
        """
        {'sharding_method': 'custom', 'replication_factor': 2, 'write_consistency_factor': 2,
         'hnsw_config': {'m': 7}, 'metadata': {'owner': {'id': 18446744073709551615}},
         'quantization_config': {'scalar': {'type': 'int8', 'quantile': 0.99}},
         'sparse_vectors': {'words': {'modifier': 'idf'}},
         'vectors': {
           'size': {'size': 2, 'distance': 'Cosine', 'on_disk': true},
           'half': {'size': 2, 'distance': 'Dot', 'datatype': 'float16'},
           'byte': {'size': 2, 'distance': 'Cosine', 'datatype': 'uint8'},
           'rows': {'size': 1, 'distance': 'Dot', 'multivector_config': {'comparator': 'max_sim'}}}}
        """);
    source.call("PATCH", path, "{'params': {'read_fan_out_factor': 1}}");
    source.call("PUT", path + "/index", "{'field_name': 'a.b[]', 'field_schema': 'integer'}");
    source.call(
        "PUT",
        path + "/index",
        "{'field_name': 't', 'field_schema': {'type': 'text', 'tokenizer': 'prefix'}}");
    source.alias("today", name);
    for (var key : List.of("7", "'7'", MAX_U64)) {
      source.call("PUT", path + "/shards", "{'shard_key': " + key + "}");
      source.call(
          "PUT",
          path + "/points",
          """
          {'shard_key': %s, 'points': [
            {'id': 0, 'vector': {}, 'payload': {'😀': %s}},
            {'id': 18446744073709551615, 'vector': {'size': [3, 7], 'half': [0.1, 1e-6]},
             'payload': {'a': {'b': [9007199254740993, 1.0, null]}, 't': '😀 \\' ]}'}},
            {'id': 'ffffffff-0000-0000-0000-000000000001', 'vector': {'byte': [3, 255],
             'rows': [[1], [2]], 'words': {'indices': [4294967295, 1], 'values': [0.5, 2]}}}]}
          """
              .formatted(key, key));
    }

    var run =
        runFrom(fromSnapshot ? source.snapshot("/snapshots") : source.url(), "--json")
            .assertExit(0);

    assertThat(counts(run, "points", "written")).containsExactly(9L, 9L);
    assertEqual(path);
  }

  @Test
  void leavesCollectionSettingsToTheUser() throws Exception {
    source.fill(PLAIN, 2);
    source.call("PATCH", "/c", "{'metadata': {'sampo_consistency': 'linearizable', 'a': 1}}");

    assertThat(run().assertExit(9).out()).contains("'sampo_consistency'", "is not copied");
    assertThat(target.call("GET", "/c", "").at("/config/metadata")).hasToString("{\"a\":1}");

    target.call(
        "PATCH", "/c", "{'metadata': {'sampo_consistency': 'eventual', 'sampo_min_in_sync': 1}}");
    run("--yes").assertExit(0);
    assertThat(target.call("GET", "/c", "").at("/config/metadata")).hasSize(3);
  }

  @Test
  void aFurtherRunCopiesOnlyWhatChanged() throws Exception {
    source.fill(PLAIN, 5000);
    source.call("PATCH", "/c", "{'metadata': {'old': 1}, 'quantization_config': {'binary': {}}}");
    source.call("PUT", "/c/index", "{'field_name': 'old.x', 'field_schema': 'bool'}");
    run().assertExit(0, "Pass 1: 100% of 5,000 points");
    source.upsert(
        "{'id': 5, 'vector': [0, 0]}, {'id': 6, 'vector': [6, 1], 'payload': {'a': 1}}, {'id': 9000, 'vector': {}}");
    source.call("POST", "/c/points/delete", "{'points': [0, 4096, 4999]}");
    source.call(
        "PATCH",
        "/c",
        "{'metadata': {'old': null, 'new': 2}, 'quantization_config': 'Disabled', 'vectors': {'': {'on_disk': true}}}");
    source.call("DELETE", "/c/index/old.x", "");
    target.alias("stale", "c");

    assertThat(run("--verify").assertExit(9).out())
        .contains(
            "1 missing, 3 extra, 2 changed",
            "point 5 differs in its vector",
            "point 6 differs in its payload",
            "'old.x' is only on the target",
            "alias 'stale'",
            "Disabled");
    run().assertExit(6, "all points of 'c', which has 5,000");

    assertThat(counts(run("--yes", "--json").assertExit(0), "written", "deleted"))
        .containsExactly(3L, 3L);
    assertEqual("/c");
  }

  @ParameterizedTest
  @ValueSource(strings = {"hash_vectors", "ignored_as_by_qdrant"})
  void verifiesEqualPointsWithOneRead(String parameter) throws Exception {
    source.fill(PLAIN, 2);
    var uris = new ConcurrentLinkedQueue<String>();

    runThrough(
            _ -> 200,
            uri -> {
              uris.add(uri);
              return uri.replace("hash_vectors", parameter);
            })
        .assertExit(0);

    assertThat(uris)
        .containsOnlyOnce("/collections/c/points?hash_vectors=true")
        .doesNotContain("/collections/c/points");
    assertEqual("/c");
  }

  @Test
  void aServerSendsHashesInPlaceOfVectors() throws Exception {
    target.fill(PLAIN, 1);

    var response =
        target.send(
            "POST",
            "/collections/c/points?hash_vectors=true",
            "{\"ids\": [0], \"with_vector\": true}");

    assertThat(JSON.readTree(response.body()).at("/result/0").fieldNames())
        .toIterable()
        .containsExactly("id", "vector_hash");
  }

  @Test
  void retriesAndThenResumesWithoutConfirmation() throws Exception {
    source.fill(PLAIN, 100);
    var statuses = List.of(429, 503, 413, 200, 403).iterator();
    runThrough(request -> request.equals("PUT /collections/c/points") ? statuses.next() : 200)
        .assertExit(4, "Target: ");
    long copied = target.call("POST", "/c/points/count", "{}").path("count").asLong();
    assertThat(copied).isBetween(1L, 99L);

    assertThat(counts(run("--json").assertExit(0), "written")).containsExactly(100 - copied);
    assertEqual("/c");
  }

  @Test
  void reportsAPointThatReturnsToAVerifiedValueBeforeTheLastPass() throws Exception {
    source.fill(PLAIN, 2);
    runThrough(request -> request.equals("POST /collections/c/points") ? 403 : 200).assertExit(4);
    var writes =
        List.of(
                "{'id': 1, 'vector': [9, 9]}",
                "{'id': 0, 'vector': [9, 9]}",
                "{'id': 0, 'vector': [0, 1]}")
            .iterator();

    var run =
        runThrough(request -> {
          if (request.endsWith("/scroll")) {
            source.upsert(writes.next());
          }
          return 200;
        });

    assertThat(counts(run.assertExit(9, "Stop all writes"), "written", "changed"))
        .containsExactly(2L, 1L);
  }

  @Test
  void staysWithinStrictModeAndCarriesItOver() throws Exception {
    source.fill(PLAIN, 500);
    source.call(
        "PATCH",
        "/c",
        """
        {'strict_mode_config': {'enabled': true, 'max_query_limit': 50, 'read_rate_limit': 200,
         'write_rate_limit': 1, 'upsert_max_batchsize': 1, 'max_points_count': 10}}
        """);

    run().assertExit(0);
    source.call("POST", "/c/points/delete", "{'points': [7]}");
    assertThat(counts(run("--yes", "--json").assertExit(0), "points", "deleted"))
        .containsExactly(499L, 1L);

    assertThat(target.call("GET", "/c", "").path("config"))
        .isEqualTo(source.call("GET", "/c", "").path("config"));
  }

  @Test
  void copiesLargePointsAndNamesOneThatTheTargetRejects() throws Exception {
    source.fill(PLAIN, 10);
    for (var size : Map.of(2, 2_500_000, 3, 900_000, 4, 3_300_000).entrySet()) {
      source.upsert(
          "{'id': %d, 'vector': {}, 'payload': {'t': '%s'}}"
              .formatted(size.getKey(), "x".repeat(size.getValue())));
    }

    assertThat(run("--passes", "1").assertExit(9).out())
        .contains("1 missing, 0 extra, 0 changed", "point 4 was rejected", "max_request_size_mb");
  }

  @Test
  void refusesBeforeAnyChange() throws Exception {
    source.call("PUT", "/a", PLAIN);
    source.call("PUT", "/c", PLAIN);
    target.call("PUT", "/c", PLAIN.replace("Dot", "Cosine"));
    target.alias("taken", "c");

    run("--yes").assertExit(1, "(2, Cosine, float32)", "--as");
    run("a", "--as", "taken").assertExit(1, "is an alias");
    run("--as", "x").assertExit(1, "single collection");
    run("a", "b").assertExit(1, "no collection 'b'");
    run("--source-api-key", "target").assertExit(4, "Source: ", "SAMPO_SOURCE_API_KEY");
    run("--source-client-cert", "f").assertExit(2, "--source-client-key");
    run("--parallel", "0").assertExit(2, "from 1 to 16");
    run("a", "--verify").assertExit(9);
    runFrom(folder.resolve("absent")).assertExit(2, "neither a URL");
    runFrom(target.url().replace("127.0.0.1", "localhost"), "--source-api-key", "target")
        .assertExit(1, "same server");
    source.call(
        "PUT",
        "/c/index",
        "{'field_name': 't', 'field_schema': {'type': 'keyword', 'is_tenant': true}}");
    source.call(
        "PATCH", "/c", "{'strict_mode_config': {'enabled': true, 'require_tenant_filter': true}}");
    run("c", "--as", "d").assertExit(1, "require_tenant_filter");
    source.alias("taken", "a");
    run("a").assertExit(6, "move the alias 'taken' from 'c' to 'a'");

    assertThat(target.names()).containsExactly("c");
  }

  @ParameterizedTest
  @CsvSource({
    "storage.tar.gz, keyed named plain, today",
    "keyed.snapshot.gz, keyed, ''",
    "named.snapshot.gz, named, ''",
    "plain.snapshot.gz, plain, ''"
  })
  void importsFilesThatQdrantWrote(String file, String collections, String aliases)
      throws Exception {
    var bytes = QdrantFixtures.compressed(file.replace(".gz", ""));
    var copy = folder.resolve(file.replace(".snapshot", "-4711-2026-01-02-03-04-05.snapshot"));
    runFrom(Files.write(copy, Arrays.copyOf(bytes, bytes.length - 1000)))
        .assertExit(1, "cannot be imported");
    assertThat(target.names()).isEmpty();

    runFrom(Files.write(copy, bytes)).assertExit(0);

    assertThat(target.names()).containsExactlyInAnyOrder(collections.split(" "));
    assertThat(
            String.join(
                " ",
                JSON.readTree(target.send("GET", "/aliases", "").body())
                    .findValuesAsText("alias_name")))
        .isEqualTo(aliases);
    for (var name : target.names()) {
      var expected = QdrantFixtures.expected(name);
      var info = target.call("GET", "/" + name, "");
      assertThat(info.at("/config/params/vectors")).isEqualTo(expected.get("vectors"));
      assertThat(info.at("/config/params/sparse_vectors").properties())
          .isEqualTo(expected.get("sparse_vectors").properties());
      expected
          .get("indexes")
          .forEachEntry((field, type) ->
              assertThat(info.at("/payload_schema/" + field + "/data_type")).isEqualTo(type));
      QdrantFixtures.assertSamePoints(
          target.content("/" + name).getLast().path("points"), expected.get("points"));
    }
  }

  @Test
  void shardSnapshotsAddUpAndATruncatedOneChangesNothing() throws Exception {
    source.fill("{'shard_number': 2, " + PLAIN.substring(1), 3000);
    var whole = source.snapshot("/collections/c/snapshots");
    var bytes = Files.readAllBytes(whole);
    runFrom(Files.write(folder.resolve("cut"), Arrays.copyOf(bytes, bytes.length / 2)))
        .assertExit(1, "cannot be imported");
    assertThat(target.names()).isEmpty();

    for (int shard = 0; shard < 2; shard++) {
      runFrom(source.snapshot("/collections/c/shards/" + shard + "/snapshots"), "--yes")
          .assertExit(0, "only some shards");
    }
    runFrom(whole, "--as", "copy").assertExit(0);

    assertEqual("/c");
    assertThat(target.content("/copy")).isEqualTo(source.content("/c"));
    assertThat(folder).isDirectoryNotContaining("glob:**/sampo-import-*");
  }
}
