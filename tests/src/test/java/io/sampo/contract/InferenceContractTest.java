package io.sampo.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.auth0.jwt.JWT;
import com.auth0.jwt.algorithms.Algorithm;
import com.fasterxml.jackson.databind.JsonNode;
import io.qdrant.client.PointIdFactory;
import io.qdrant.client.QdrantGrpcClient;
import io.qdrant.client.QueryFactory;
import io.qdrant.client.ValueFactory;
import io.qdrant.client.VectorFactory;
import io.qdrant.client.VectorsFactory;
import io.qdrant.client.grpc.Points;
import io.sampo.harness.GrpcClients;
import io.sampo.harness.Json;
import io.sampo.harness.Response;
import io.sampo.harness.Rest;
import io.sampo.harness.Waits;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests embedding and reranking over REST and gRPC, against a {@link MockModelServer}. */
@Tag("long")
@Timeout(300)
class InferenceContractTest {
  private static final String API_KEY = "sampo-secret";
  private static final String C = "/collections/c";
  private static final String QUERY = C + "/points/query";

  @TempDir private static Path folder;
  @AutoClose private static MockModelServer models;
  @AutoClose private static SampoProcess server;

  private static Rest rest;

  @BeforeAll
  static void start() {
    models = new MockModelServer();
    var variables = new HashMap<String, String>();
    Map.of(
            "ADDRESS", models.url() + "/infer",
            "TOKEN", "token-secret",
            "BATCH_SIZE", "4",
            "PROVIDERS__MOCK__URL", models.url() + "/v1/",
            "PROVIDERS__MOCK__API_KEY", "mock-secret",
            "PROVIDERS__MOCK__CONCURRENCY", "1",
            "PROVIDERS__MOCK__RERANK_MODELS", "ranker,ranker-short",
            "PROVIDERS__LISTED__URL", models.url() + "/listed",
            "PROVIDERS__LISTED__EMBEDDING_MODELS", "org/small")
        .forEach((key, value) -> variables.put("QDRANT__INFERENCE__" + key, value));
    variables.put("QDRANT__SERVICE__API_KEY", API_KEY);
    variables.put("QDRANT__SERVICE__JWT_RBAC", "true");
    variables.put("QDRANT__SERVICE__SLOW_QUERY_SECS", "0.001");
    variables.put("QDRANT__STORAGE__PERFORMANCE__UPDATE_RATE_LIMIT", "1");
    server = SampoProcess.start(folder, variables);
    rest = server.with(Rest.KEY_HEADER, API_KEY);
  }

  @BeforeEach
  void createCollection() {
    ok("DELETE", C, "");
    ok(
        "PUT",
        C,
        "{'vectors': {'size': 3, 'distance': 'Dot'}, 'sparse_vectors': {'s': {}}, 'shard_number': 2}");
    models.drainCalls();
  }

  @Test
  void embedsEachDistinctTextOnceInBatches() {
    var texts =
        IntStream.range(0, 20).mapToObj(i -> "a".repeat(i % 10) + "b").toArray(String[]::new);

    var response = upsert("mock/reversed", texts);

    assertThat(tokens(response, "mock/reversed")).isEqualTo(10);
    assertThat(models.drainCalls())
        .allMatch(call -> call.path().equals("/v1/embeddings"))
        .map(call -> call.body().path("input").size())
        .containsExactly(4, 4, 2);
    for (int id = 0; id < texts.length; id++) {
      assertThat(vector(id)).isEqualTo("[%d.0,1.0,0.0]".formatted(id % 10));
    }
  }

  @Test
  void embedsInEveryKindOfUpdate() {
    ok(
        "PUT",
        C + "/points",
        "{'batch': {'ids': [0, 1], 'vectors': [%s, [5, 5, 5]]}}".formatted(text("a")));
    ok(
        "PUT",
        C + "/points/vectors",
        "{'points': [{'id': 1, 'vector': {'': %s}}]}".formatted(text("bb")));
    ok(
        "POST",
        C + "/points/batch?wait=true",
        """
        {'operations': [{'upsert': {'points': [{'id': 2, 'vector': %s}, {'id': 3, 'vector': {}}]}},
          {'set_payload': {'points': [2], 'payload': {'k': 1}}},
          {'update_vectors': {'points': [{'id': 3, 'vector': %s}]}}]}\
        """
            .formatted(text("c"), text("abc")));

    assertThat(IntStream.range(0, 4).mapToObj(InferenceContractTest::vector))
        .containsExactly("[1.0,0.0,0.0]", "[0.0,2.0,0.0]", "[0.0,0.0,1.0]", "[1.0,1.0,1.0]");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          ""      | {'query': $}
          ""      | {'query': {'nearest': $, 'mmr': {}}}
          ""      | {'query': {'recommend': {'positive': [$, 0], 'negative': [[0, 0, 1]]}}}
          ""      | {'query': {'discover': {'target': $, 'context': {'positive': $, 'negative': 0}}}}
          ""      | {'query': {'context': {'positive': 0, 'negative': $}}}
          ""      | {'query': {'relevance_feedback': {'target': $, 'feedback': [{'example': $, 'score': 1}, {'example': 0, 'score': 0}], 'strategy': {'naive': {'a': 1, 'b': 1, 'c': 1}}}}}
          ""      | {'prefetch': {'prefetch': {'query': $, 'limit': 2}, 'query': $}, 'query': {'fusion': 'rrf'}}
          /batch  | {'searches': [{'query': [1, 0, 0]}, {'query': $}]}
          /groups | {'query': $, 'group_by': 'text'}
          """)
  void aTextQueriesLikeItsVector(String path, String body) {
    upsert("mock/m", "a", "bb", "abbb", "bbbbc");

    var byText = ok("POST", QUERY + path, body.replace("$", text("b")));

    var byVector = ok("POST", QUERY + path, body.replace("$", "[0, 1, 0]"));
    assertThat(ids(byText)).isNotEmpty();
    assertThat(byText.result()).isEqualTo(byVector.result());
  }

  @Test
  void cachesQueriesButNotPoints() {
    var query = "{'query': %s}".formatted(text("cached"));

    assertThat(tokens(query(query), "mock/m")).isEqualTo(1);
    assertThat(query(query).json().has("usage")).isFalse();
    assertThat(tokens(upsert("mock/m", "cached"), "mock/m")).isEqualTo(1);

    assertThat(models.drainCalls()).hasSize(2);
    assertThat(rest.get("/metrics").text())
        .containsPattern("sampo_inference_cache_hits_total\\{provider=\"mock\"} [1-9]")
        .containsPattern("sampo_inference_tokens_total\\{provider=\"mock\"} [1-9]")
        .containsPattern("sampo_inference_calls_total\\{outcome=\"ok\",provider=\"mock\"} [1-9]");
  }

  @Test
  void passesOptionsOnAndShortensVectors() {
    write(
        "{'points': [{'id': 0, 'vector': {'text': 'ab', 'model': 'mock/wide', 'options': {'mrl': 3, 'task': 'x'}}}]}");

    assertThat(vector(0)).isEqualTo("[1.0,1.0,0.0]");
    assertThat(models.drainCalls().getFirst().body())
        .isEqualTo(Json.quoted("{'model': 'wide', 'input': ['ab'], 'task': 'x'}"));
  }

  @Test
  void speaksQdrantsProtocol() {
    var points =
        """
        {'points': [{'id': 0, 'vector': {'': {'image': 'bb', 'model': 'clip', 'options': {'k': 1}}}},
          {'id': 1, 'vector': {'s': {'object': {'x': 'aa'}, 'model': 'sparse'}}}]}\
        """;
    var token = JWT.create().withSubject("alice").sign(Algorithm.HMAC256(API_KEY));
    var written = write(points);
    var found =
        rest.with("api-key", token)
            .post(QUERY, "{'query': {'text': 'a', 'model': 'sparse'}, 'using': 's'}");

    assertThat(tokens(written, "clip")).isEqualTo(2);
    assertThat(vector(0)).isEqualTo("[0.0,2.0,0.0]");
    assertThat(ids(found)).containsExactly(1);
    assertThat(models.drainCalls())
        .map(MockModelServer.Call::body)
        .containsExactly(
            Json.quoted(
                """
                {'inference': 'update', 'token': 'token-secret', 'inputs': [
                  {'data': 'bb', 'data_type': 'image', 'model': 'clip', 'options': {'k': 1}},
                  {'data': {'x': 'aa'}, 'data_type': 'object', 'model': 'sparse', 'options': null}]}\
                """),
            Json.quoted(
                """
                {'inference': 'search', 'token': 'alice', 'inputs': [
                  {'data': 'a', 'data_type': 'text', 'model': 'sparse', 'options': null}]}\
                """));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          mock/status-429  | 429 | provider `mock` responded with status 429: no luck with Bearer ***
          mock/status-400  | 400 | provider `mock` responded with status 400: no luck with Bearer ***
          mock/status-404  | 400 | and the configured URL
          mock/status-401  | 503 | provider `mock` rejected the credentials with status 401
          mock/status-503  | 503 | responded with status 503
          mock/status-307  | 503 | responded with status 307
          mock/dropped     | 503 | provider `mock` did not respond
          mock/html        | 503 | it is not JSON
          mock/short       | 503 | it has 1 results for 2 inputs
          mock/misnumbered | 503 | the indexes of its results do not match the inputs
          mock/narrow      | 400 | model mock/narrow does not fit the vector ``: Vector dimension error: expected dim: 3, got 2
          status-429       | 429 | the inference service responded with status 429
          status-422       | 400 | the inference service responded with status 422
          short            | 503 | it has 1 results for 2 inputs
          sparse           | 400 | model sparse does not fit
          """)
  void aFaultyServerFailsTheWholeBatch(String model, int status, String error) {
    var batch =
        "{'operations': [{'upsert': {'points': [{'id': 9, 'vector': [1, 1, 1]}]}}, {'upsert': %s}]}"
            .formatted(points(model, "a", "b"));

    var response = rest.post(C + "/points/batch?wait=true", batch);

    assertThat(error(response)).contains(error).doesNotContain("secret", "127.0.0.1");
    assertThat(response.status()).isEqualTo(status);
    assertThat(response.headers().get("retry-after")).isEqualTo(status == 429 ? "7" : null);
    // A rejected call is halved, until it has one input.
    assertThat(models.drainCalls()).hasSize(model.matches(".*status-(400|422)") ? 2 : 1);
    assertThat(found("{}")).isEmpty();
    assertThat(server.output()).doesNotContain("secret");
  }

  @Test
  void aTimeoutWritesNothingAndFreesTheConnection() {
    var update = rest.put(C + "/points?wait=true&timeout=1", points("mock/stalled", "a"));
    var query = rest.post(QUERY + "?timeout=1", "{'query': {'text': 'a', 'model': 'stalled'}}");

    assertThat(error(update)).contains("'Inference by provider `mock`' timed out after 1s");
    assertThat(error(query)).contains("'Inference by the inference service' timed out after 1s");
    assertThat(found("{}")).isEmpty();
    assertThat(tokens(upsert("mock/m", "a"), "mock/m")).isEqualTo(1);
  }

  @Test
  void aSlowCallDelaysNoOtherRequest() {
    var slow = Waits.start(() -> upsert("mock/held", "a"));
    models.arrived.acquireUninterruptibly();

    write("{'points': [{'id': 5, 'vector': [1, 0, 0]}]}");
    assertThat(found("{'query': %s}".formatted(text("a meanwhile")))).containsExactly(5);

    assertThat(slow).isNotDone();
    models.gate.release();
    assertThat(tokens(slow.join(), "mock/held")).isEqualTo(1);
  }

  @Test
  void sendsEachKeyOnlyToItsProvider() {
    var client = rest.with("Listed-Api-Key", "listed-secret").with("other-api-key", "other-secret");
    var points =
        """
        {'points': [{'id': 0, 'vector': {'text': 'a', 'model': 'mock/m'}},
          {'id': 1, 'vector': {'text': 'a', 'model': 'org/small'}},
          {'id': 2, 'vector': {'text': 'b', 'model': 'mock/m', 'options': {'mock-api-key': 'own-secret', 'x-api-key': 'x-secret'}}},
          {'id': 3, 'vector': {'text': 'a', 'model': 'elsewhere', 'options': {'mock-api-key': 'own-secret'}}}]}\
        """;

    client.upsert(C, points);

    var secret = Pattern.compile("\\w+-secret");
    assertThat(models.drainCalls())
        .map(call ->
            call.path()
                + secret
                    .matcher(call.headers().values() + " " + call.body())
                    .results()
                    .map(MatchResult::group)
                    .toList())
        .containsExactlyInAnyOrder(
            "/v1/embeddings[mock-secret]",
            "/v1/embeddings[own-secret]",
            "/listed/embeddings[listed-secret]",
            "/infer[other-secret, token-secret]");
    assertThat(ok("GET", "/profiler/slow_requests?limit=1000", "").json().toString())
        .contains("mock/m")
        .doesNotContain("secret");
    assertThat(ok("GET", "/telemetry?details_level=10", "").json() + server.output())
        .doesNotContain("secret");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          {'text': 'a', 'model': 'listed/large'}                                  | this server has qdrant/bm25, listed/org/small, mock/*, mock/ranker
          {'text': 'a', 'model': 'mock/ranker'}                                   | reranks and returns no vector
          {'image': 'a', 'model': 'mock/m'}                                       | Only text input is supported
          {'text': 'a', 'model': 'org/small', 'options': {'Model': 'large'}}      | is reserved
          {'text': 'a', 'model': 'mock/m', 'options': {'mrl': 0}}                 | must be a positive integer
          {'text': 'a', 'model': 'mock/m', 'options': {'mock-api-key': 'a secret'}} | mock-api-key must be a string of visible ASCII
          {'missing': {'text': 'a', 'model': 'mock/m'}}                           | Not existing vector name
          """)
  void anInvalidInputCallsNoServer(String vector, String error) {
    var response =
        rest.put(
            C + "/points",
            "{'points': [{'id': 0, 'vector': %s}, {'id': 1, 'vector': %s}]}"
                .formatted(text("a"), vector));

    assertThat(error(response)).contains(error).doesNotContain("secret");
    assertThat(response.status()).isEqualTo(400);
    assertThat(models.drainCalls()).isEmpty();
  }

  @Test
  void strictModeAppliesBeforeAndAfterEmbedding() {
    rest.patch(
        C,
        "{'strict_mode_config': {'enabled': true, 'upsert_max_batchsize': 1, 'max_query_limit': 10, 'sparse_config': {'s': {'max_length': 2}}}}");

    assertThat(rest.put(C + "/points", points("mock/m", "a", "b")).status()).isEqualTo(400);
    rest.post(QUERY, "{'query': %s, 'limit': 11}".formatted(text("strict"))).require(400);
    assertThat(rest.put("/collections/none/points", points("mock/m", "a")).status()).isEqualTo(404);
    assertThat(models.drainCalls()).isEmpty();
    var sparse = "{'points': [{'id': 0, 'vector': {'s': {'text': 'a', 'model': 'sparse'}}}]}";
    assertThat(error(rest.put(C + "/points", sparse))).contains("Sparse vector");
  }

  @Test
  void aRepeatedUpdateIsRecognizedAlthoughItsVectorsDiffer() {
    var keyed = rest.with("idempotency-key", "once").below(C + "/points/batch?wait=true");
    var batch = "{'operations': [{'delete': {'points': [7]}}, {'upsert': %s}]}";
    keyed.post("", batch.formatted(points("mock/noisy", "a")));
    var first = vector(0);

    assertThat(keyed.post("", batch.formatted(points("mock/noisy", "a"))).status()).isEqualTo(200);
    assertThat(keyed.post("", batch.formatted(points("mock/noisy", "b"))).status())
        .isBetween(400, 499);
    assertThat(vector(0)).isEqualTo(first);
  }

  @Test
  void reranksTheMergedPrefetches() {
    upsert("mock/m", "aaaa!", "aaa!!!", "aa", "b!!", "c!!!!!", "aaa!!!");
    write("{'points': [{'id': 6, 'vector': [9, 0, 0]}]}");
    models.drainCalls();
    var prefetch =
        "'prefetch': [{'query': [1, 0, 0], 'limit': 5}, {'query': [1, 9, 0], 'limit': 3}], "
            + rerank("text");

    var all = query("{%s, 'with_payload': true}".formatted(prefetch));

    assertThat(all.json().findValues("score")).map(JsonNode::asInt).containsExactly(3, 3, 2, 1, 0);
    assertThat(all.json().findValuesAsText("text"))
        .containsExactly("aaa!!!", "aaa!!!", "b!!", "aaaa!", "aa");
    assertThat(tokens(all, "mock/ranker")).isEqualTo(4);
    assertThat(models.drainCalls())
        .singleElement()
        .matches(call ->
            call.path().equals("/v1/rerank")
                && call.body().path("query").asText().equals("q")
                && !call.body().has("field"));
    assertThat(found("{%s, 'offset': 2, 'limit': 1}".formatted(prefetch))).containsExactly(3);
    assertThat(
            found(
                "{%s, 'score_threshold': 1, 'filter': {'must_not': {'has_id': [1, 5]}}}"
                    .formatted(prefetch)))
        .containsExactly(4, 3, 0);
    assertThat(
            found(
                "{'prefetch': {%s, 'limit': 3}, 'query': [0, 1, 0], 'limit': 1}"
                    .formatted(prefetch)))
        .containsExactly(3);
    var grouped = "{%s, 'group_by': 'text', 'limit': 2}".formatted(prefetch);
    assertThat(ok("POST", QUERY + "/groups", grouped).result().path("groups"))
        .map(group -> group.path("id").asText())
        .containsExactly("c!!!!!", "aaa!!!");
  }

  @Test
  void reranksByNestedFieldsInABatchLargerThanTheQueue() {
    write(
        """
        {'points': [{'id': 0, 'vector': {}, 'payload': {'a': [{'b': ['!', 4, '!']}, {'b': '!'}]}},
          {'id': 1, 'vector': {}, 'payload': {'a': [{'b': '!!'}]}}]}\
        """);
    var query = "{'prefetch': {}, %s}".formatted(rerank("a[].b"));

    var searches = "{'searches': %s}".formatted(Collections.nCopies(140, query));
    var batch = ok("POST", QUERY + "/batch", searches);

    assertThat(batch.result())
        .hasSize(140)
        .allSatisfy(result ->
            assertThat(result.findValues("score")).map(JsonNode::asInt).containsExactly(3, 2));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          []              | ranker       | {'field': 'text'} | cannot rerank without prefetches
          {'limit': 1001} | ranker       | {'field': 'text'} | at most 1000 candidates
          {}              | ranker       | {}                | needs the option `field`
          {}              | ranker       | {'field': 'a['}   | needs the option `field`
          {}              | ranker       | {'field': []}     | needs the option `field`
          {}              | ranker       | {'field': ['a',1]} | needs the option `field`
          {}              | ranker       | {'field': 'txet'} | no candidate has text in the field `txet`
          {}              | ranker-short | {'field': 'text'} | it has 1 results for 2 inputs
          """)
  void explainsWhyItCannotRerank(String prefetch, String model, String options, String error) {
    upsert("mock/m", "a", "b");

    var response =
        rest.post(
            QUERY,
            "{'prefetch': %s, 'query': {'text': 'q', 'model': '%s', 'options': %s}}"
                .formatted(prefetch, model, options));

    assertThat(error(response)).contains(error);
  }

  @Test
  void explainsTheTimeOfModels() {
    upsert("mock/m", "a");

    var response =
        rest.with("x-sampo-explain", "true")
            .post(QUERY, "{'prefetch': {'query': %s}, %s}".formatted(text("a"), rerank("text")));

    assertThat(response.json().toString()).contains("\"embed\"", "\"rerank\"");
  }

  @Test
  void aServerWithoutProvidersConnectsNowhere(@TempDir Path own) throws IOException {
    try (var proxy =
        ServerSocketChannel.open()
            .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
      var url = "http://127.0.0.1:" + proxy.socket().getLocalPort();
      try (var plain =
          SampoProcess.start(
              own, Map.of("HTTP_PROXY", url, "HTTPS_PROXY", url, "NO_PROXY", "none"))) {
        plain.put(C, "{'vectors': {'size': 3, 'distance': 'Dot'}}");

        var response = plain.put(C + "/points", points("openai/text-embedding-3-small", "a"));

        assertThat(response.text())
            .contains("InferenceService URL not configured", "set inference.providers.NAME.url");
        assertThat(plain.get("/metrics").require(200).text()).doesNotContain("sampo_inference");
        proxy.configureBlocking(false);
        assertThat(proxy.accept()).isNull();
      }
    }
  }

  @Test
  void describesItsModels() {
    assertThat(ok("GET", "/inference/models", "").result())
        .isEqualTo(
            Json.quoted(
                "{'embedding': ['listed/org/small'], 'reranking': ['mock/ranker', 'mock/ranker-short'], 'inference_service': true}"));
    assertThat(ok("POST", "/inference/describe", "{'model': 'listed/org/small'}").result())
        .isEqualTo(Json.quoted("{'type': 'dense', 'size': 3}"));
    assertThat(ok("POST", "/inference/describe", "{'model': 'bm25'}").result())
        .isEqualTo(Json.quoted("{'type': 'sparse', 'size': null}"));
  }

  @Test
  void embedsAndReranksOverGrpc() throws Exception {
    var token = JWT.create().withSubject("bob").sign(Algorithm.HMAC256(API_KEY));
    try (var client =
        QdrantGrpcClient.newBuilder("127.0.0.1", server.grpcPort(), false, false)
            .withApiKey(token)
            .build()) {
      var stub =
          client.points().withInterceptors(GrpcClients.headers("mock-api-key", "grpc-secret"));
      var upsert = Points.UpsertPoints.newBuilder().setCollectionName("c").setWait(true);
      for (var text : List.of("aa", "a!", "b!!")) {
        upsert.addPoints(
            Points.PointStruct.newBuilder()
                .setId(PointIdFactory.id(upsert.getPointsCount()))
                .setVectors(
                    VectorsFactory.vectors(VectorFactory.vector(document(text, "mock/m").build())))
                .putPayload("text", ValueFactory.value(text)));
      }
      var image =
          Points.Image.newBuilder().setImage(ValueFactory.value("a")).setModel("clip").build();
      var reranker = document("q", "mock/ranker").putOptions("field", ValueFactory.value("text"));
      var prefetch = Points.PrefetchQuery.newBuilder().setQuery(QueryFactory.nearest(image));
      var query = Points.QueryPoints.newBuilder().setCollectionName("c");
      query.addPrefetch(prefetch.setLimit(2)).setQuery(QueryFactory.nearest(reranker.build()));

      var written = stub.upsert(upsert.build()).get();
      var found = stub.query(query.build()).get();

      assertThat(written.getUsage().getInference().getModelsOrThrow("mock/m").getTokens())
          .isEqualTo(3);
      assertThat(found.getResultList()).map(hit -> hit.getId().getNum()).containsExactly(1L, 0L);
      assertThat(found.getUsage().getInference().getModelsMap())
          .containsOnlyKeys("clip", "mock/ranker");
      var calls = models.drainCalls();
      assertThat(calls.get(0).headers().getFirst("Authorization")).isEqualTo("Bearer grpc-secret");
      assertThat(calls.get(1).body().path("token").asText()).isEqualTo("bob");
      query.setQuery(QueryFactory.nearest(document("q", "mock/status-429").build()));
      assertThatThrownBy(() -> stub.query(query.build()).get())
          .hasMessageContaining("RESOURCE_EXHAUSTED");
    }
  }

  private static Points.Document.Builder document(String text, String model) {
    return Points.Document.newBuilder().setText(text).setModel(model);
  }

  private static String text(String text) {
    return "{'text': '%s', 'model': 'mock/m'}".formatted(text);
  }

  private static String rerank(String field) {
    return "'query': {'text': 'q', 'model': 'mock/ranker', 'options': {'field': '%s'}}"
        .formatted(field);
  }

  private static String points(String model, String... texts) {
    return Json.points(
        0,
        texts.length,
        id ->
            "{'id': %d, 'vector': {'text': '%s', 'model': '%s'}, 'payload': {'text': '%2$s'}}"
                .formatted(id, texts[id], model));
  }

  private static Response upsert(String model, String... texts) {
    return write(points(model, texts));
  }

  private static String vector(int id) {
    var vector = ok("GET", C + "/points/" + id, "").json().at("/result/vector");
    return (vector.isArray() ? vector : vector.path("")).toString();
  }

  private static Response ok(String method, String path, String body) {
    return rest.send(method, path, body).require(200);
  }

  private static Response write(String points) {
    return ok("PUT", C + "/points?wait=true", points);
  }

  private static Response query(String body) {
    return ok("POST", QUERY, body);
  }

  private static List<Integer> found(String query) {
    return ids(query(query));
  }

  private static String error(Response response) {
    return response.json().at("/status/error").asText();
  }

  private static List<Integer> ids(Response response) {
    return response.result().findValues("id").stream().map(JsonNode::asInt).toList();
  }

  private static int tokens(Response response, String model) {
    return response.json().at("/usage/inference/models").path(model).path("tokens").asInt();
  }
}
