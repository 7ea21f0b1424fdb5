package io.sampo.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.auth0.jwt.JWT;
import com.auth0.jwt.algorithms.Algorithm;
import com.fasterxml.jackson.databind.JsonNode;
import io.grpc.ClientInterceptor;
import io.qdrant.client.QdrantClient;
import io.qdrant.client.QdrantGrpcClient;
import io.qdrant.client.grpc.Collections.AliasDescription;
import io.sampo.harness.GrpcClients;
import io.sampo.harness.Json;
import io.sampo.harness.Rest;
import io.sampo.harness.Waits;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what a collection-scoped token can see on a running server, and what is audited. */
class TokenContractTest {
  private static final String KEY = "full";
  private static final String TOKEN =
      token(
          """
          {"access": [{"collection": "mine", "access": "r"}, {"collection": "named", "access": "r"}]}
          """);

  @AutoClose private static SampoProcess server;

  @BeforeAll
  static void start(@TempDir Path folder) {
    server =
        SampoProcess.start(
            folder,
            Map.of(
                "QDRANT__SERVICE__API_KEY",
                KEY,
                "QDRANT__SERVICE__JWT_RBAC",
                "true",
                "QDRANT__AUDIT__ENABLED",
                "true",
                "QDRANT__SERVICE__SLOW_QUERY_SECS",
                "0.000001"));
    for (var path : List.of("/collections/mine", "/collections/other")) {
      admin().call("PUT", path, "{'vectors': {}}");
      admin().upsert(path, "{'points': [{'id': 1, 'vector': {}, 'payload': {'n': 1}}]}");
      var filter = "{'filter': {'must': {'key': 'n', 'match': {'value': 1}}}}";
      admin().call("POST", path + "/points/count", filter);
    }
    for (var alias : List.of("named", "unnamed")) {
      admin().alias(alias, "mine").require(200);
    }
  }

  @Test
  void strictModeDoesNotApplyToTheValueExistsLookup() {
    admin()
        .patch(
            "/collections/other",
            """
            {'strict_mode_config':
              {'enabled': true, 'unindexed_filtering_retrieve': false, 'read_rate_limit': 1}}
            """);
    var token =
        token("{'value_exists': {'collection': 'other', 'matches': [{'key': 'n', 'value': 1}]}}");

    for (int i = 0; i < 3; i++) {
      assertThat(get(token, "/collections").path("collections")).hasSize(2);
    }
  }

  @Test
  void onlyAliasesThatTheTokenNamesAreListed() throws Exception {
    for (var path : List.of("/aliases", "/collections/mine/aliases")) {
      assertThat(get(TOKEN, path).findValuesAsText("alias_name")).containsExactly("named");
    }
    var grpc = QdrantGrpcClient.newBuilder("127.0.0.1", server.grpcPort(), false, false);
    try (var client = new QdrantClient(grpc.withApiKey(TOKEN).build())) {
      assertThat(client.listCollectionAliasesAsync("mine").get()).containsExactly("named");
      assertThat(client.listAliasesAsync().get())
          .extracting(AliasDescription::getAliasName)
          .containsExactly("named");
    }
  }

  @Test
  void telemetryCoversOnlyTheCollectionsOfTheToken() {
    var telemetry = get(TOKEN, "/telemetry?details_level=4&per_collection=true");

    assertThat(telemetry.fieldNames())
        .toIterable()
        .containsExactly("id", "app", "collections", "hardware");
    assertThat(telemetry.toString()).contains("\"mine\"").doesNotContain("\"other\"");
    assertThat(get(TOKEN, "/telemetry").at("/collections/number_of_collections").asInt()).isOne();
  }

  @Test
  void issuesCoverOnlyTheCollectionsOfTheToken() {
    assertThat(admin().read("/issues").findValuesAsText("related_collection")).hasSize(2);
    assertThat(get(TOKEN, "/issues").findValuesAsText("related_collection"))
        .containsExactly("mine");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          query | {'score_threshold': 1, %s}
          query | {'with_vector': ['none'], 'shard_key': 'none', %s}
          query | {'prefetch': {'prefetch': {%s}}}
          query/batch | {'searches': [{'score_threshold': 1}, {%s}]}
          query/groups | {'query': [1], 'group_by': 'n', %s}
          query/groups | {'query': [1], 'group_by': 'n', 'with_lookup': 'other'}
          recommend | {'limit': 1, %s}
          recommend/groups | {'limit': 1, 'group_size': 1, 'group_by': 'n', 'with_lookup': 'other'}
          discover/batch | {'searches': [{'limit': 1}, {'limit': 1, %s}]}
          """)
  void forbidsALookupEvenInAnInvalidQuery(String path, String template) {
    var route = "POST /collections/mine/points/" + path;
    var body = template.replace("%s", "'lookup_from': {'collection': 'other'}");

    assertThat(status(KEY, "lookup", route, body)).isEqualTo(400);
    assertThat(status(TOKEN, "lookup", route, body)).isEqualTo(403);
  }

  @Test
  void forbidsALookupEvenInAnInvalidGrpcQuery() {
    var lookup = "'limit': 1, 'lookup_from': {'collection_name': 'other'}";
    var groups =
        "'limit': 1, 'group_size': 1, 'group_by': 'n', 'with_lookup': {'collection': 'other'}";
    var calls =
        Map.of(
            "Query",
            "'score_threshold': 1, " + lookup,
            "QueryGroups",
            "'score_threshold': 1, " + groups,
            "Recommend",
            lookup,
            "RecommendGroups",
            groups,
            "DiscoverBatch",
            "'discover_points': [{'collection_name': 'mine', " + lookup + "}]");
    try (var full = grpc(KEY, "lookup");
        var scoped = grpc(TOKEN, "lookup")) {
      for (var call : calls.entrySet()) {
        assertThat(call(full, call.getKey(), call.getValue()))
            .as(call.getKey())
            .isEqualTo("INVALID_ARGUMENT");
        assertThat(call(scoped, call.getKey(), call.getValue()))
            .as(call.getKey())
            .isEqualTo("PERMISSION_DENIED");
      }
    }
  }

  @Test
  @Timeout(60)
  void auditsRestRequestsButNoScrapes() {
    for (var scrape : List.of("GET /metrics", "GET /telemetry", "GET /cluster/telemetry")) {
      status(KEY, "rest", scrape, "");
      status(TOKEN, "rest", scrape, "");
    }
    status("wrong", "rest", "GET /metrics", "");
    status(token("{'exp': 1}"), "rest", "GET /collections", "");
    status(token("{'subject': 'ann'}"), "rest", "GET /collections/a%20b?timeout=1", "");
    status(TOKEN, "rest", "GET /cluster", "");
    var batch = "{'operations': [{'delete': {'points': [7]}}, {'delete': {'filter': {}}}]}";
    status(KEY, "rest", "POST /collections/none/points/batch", batch);

    assertThat(awaitAudit("rest", 6))
        .containsExactly(
            "/metrics None denied Unauthorized: Invalid API key or JWT 401",
            "/collections None denied Forbidden: ExpiredSignature 403",
            "get_collection /collections/a%20b Jwt ann ok 404",
            "cluster_status /cluster Jwt denied Forbidden: Global access is required 403",
            "delete_points /collections/none/points/batch ApiKey ok 404",
            "delete_points_by_filter /collections/none/points/batch ApiKey ok 404");
  }

  @Test
  @Timeout(60)
  void auditsGrpcCalls() {
    try (var full = grpc(KEY, "grpc");
        var scoped = grpc(TOKEN, "grpc")) {
      call(
          full, "Delete", "'points': {'filter': {'must': [{'has_id': {'has_id': [{'num': 7}]}}]}}");
      call(scoped, "Query", "'lookup_from': {'collection_name': 'other'}");
    }
    try (var client = GrpcClients.official(server.grpcPort(), headers("wrong", "grpc"))) {
      assertThatThrownBy(() -> client.listCollectionsAsync().get())
          .hasMessageContaining("UNAUTHENTICATED");
    }

    assertThat(awaitAudit("grpc", 3))
        .containsExactly(
            "delete_points_by_filter /qdrant.Points/Delete ApiKey ok 0",
            "query_batch /qdrant.Points/Query Jwt denied Forbidden: Access to collection other is required 7",
            "/qdrant.Collections/List None denied Unauthorized: Invalid API key or JWT 16");
  }

  @Test
  void recoversAShardFromTheNameOfItsSnapshot() {
    var snapshots = "/collections/mine/shards/0/snapshots";
    var snapshot = admin().call("POST", snapshots, "");
    var body =
        "{'location': %s, 'checksum': %s}"
            .formatted(snapshot.get("name"), snapshot.get("checksum"));
    admin().call("POST", "/collections/mine/points/delete?wait=true", "{'points': [1]}");

    admin().call("PUT", snapshots + "/recover", body);

    assertThat(admin().read("/collections/mine/points/1").at("/payload/n").asInt()).isOne();
    for (var shard : List.of("none/shards/0", "mine/shards/1", "other/shards/0")) {
      assertThat(status(KEY, "recover", "PUT /collections/" + shard + "/snapshots/recover", body))
          .isEqualTo(404);
    }
    var path = "{'location': '../0/%s'}".formatted(snapshot.path("name").asText());
    assertThat(status(KEY, "recover", "PUT " + snapshots + "/recover", path)).isEqualTo(404);
  }

  /** Returns the main fields of the audit entries with this tracing id, oldest first. */
  private static List<String> awaitAudit(String tracingId, int count) {
    var query = "{'filters': {'remote': '127.0.0.1', 'tracing_id': '" + tracingId + "'}}";
    var entries =
        Waits.until(
            "the requests are audited",
            () -> admin().call("POST", "/audit/logs", query).path("entries"),
            all -> Waits.unless(all.size() >= count, all));
    return entries
        .valueStream()
        .map(entry ->
            Stream.of("method", "api", "auth_type", "subject", "result", "error", "status")
                .filter(entry::has)
                .map(field -> entry.path(field).asText())
                .collect(Collectors.joining(" ")))
        .toList()
        .reversed();
  }

  private static int status(String key, String tracingId, String route, String body) {
    var parts = route.split(" ", 2);
    var client = server.with(Rest.KEY_HEADER, key).with("x-request-id", tracingId);
    return client.send(parts[0], parts[1], body).status();
  }

  private static GrpcTarget grpc(String key, String tracingId) {
    return new GrpcTarget(server.grpcPort(), headers(key, tracingId));
  }

  private static ClientInterceptor headers(String key, String tracingId) {
    return GrpcClients.headers(Rest.KEY_HEADER, key, "traceparent", tracingId);
  }

  private static String call(GrpcTarget target, String method, String fields) {
    var message = "{'collection_name': 'mine', " + fields + "}";
    return target.call("qdrant.Points", method, Json.quoted(message)).status();
  }

  private static String token(String claims) {
    return JWT.create().withPayload(claims.replace('\'', '"')).sign(Algorithm.HMAC256(KEY));
  }

  private static JsonNode get(String key, String path) {
    return server.with(Rest.KEY_HEADER, key).read(path);
  }

  private static Rest admin() {
    return server.with(Rest.KEY_HEADER, KEY);
  }
}
