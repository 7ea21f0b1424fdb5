package io.sampo.contract;

import static org.assertj.core.api.Assertions.assertThat;

import com.auth0.jwt.JWT;
import com.auth0.jwt.algorithms.Algorithm;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.qdrant.client.QdrantClient;
import io.qdrant.client.QdrantGrpcClient;
import io.qdrant.client.grpc.Collections.AliasDescription;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what a collection-scoped token can see on a running server. */
class TokenContractTest {
  private static final String KEY = "full";
  private static final String TOKEN =
      token(
          """
          {"access": [{"collection": "mine", "access": "r"}, {"collection": "named", "access": "r"}]}
          """);

  private static SampoProcess server;

  @BeforeAll
  static void start(@TempDir Path folder) throws IOException {
    server =
        SampoProcess.start(
            folder,
            Map.of(
                "QDRANT__SERVICE__API_KEY", KEY,
                "QDRANT__SERVICE__JWT_RBAC", "true",
                "QDRANT__SERVICE__SLOW_QUERY_SECS", "0.000001"));
    for (var path : List.of("/collections/mine", "/collections/other")) {
      send(KEY, "PUT", path, "{'vectors': {}}");
      send(
          KEY,
          "PUT",
          path + "/points?wait=true",
          "{'points': [{'id': 1, 'vector': {}, 'payload': {'n': 1}}]}");
      send(
          KEY,
          "POST",
          path + "/points/count",
          "{'filter': {'must': {'key': 'n', 'match': {'value': 1}}}}");
    }
    for (var alias : List.of("named", "unnamed")) {
      var action = "{'create_alias': {'collection_name': 'mine', 'alias_name': '" + alias + "'}}";
      send(KEY, "POST", "/collections/aliases", "{'actions': [" + action + "]}");
    }
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @Test
  void strictModeDoesNotApplyToTheValueExistsLookup() throws IOException {
    send(
        KEY,
        "PATCH",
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
  void telemetryCoversOnlyTheCollectionsOfTheToken() throws IOException {
    var telemetry = get(TOKEN, "/telemetry?details_level=4&per_collection=true");

    assertThat(telemetry.fieldNames())
        .toIterable()
        .containsExactly("id", "app", "collections", "hardware");
    assertThat(telemetry.toString()).contains("\"mine\"").doesNotContain("\"other\"");
    assertThat(get(TOKEN, "/telemetry").at("/collections/number_of_collections").asInt()).isOne();
  }

  @Test
  void issuesCoverOnlyTheCollectionsOfTheToken() throws IOException {
    assertThat(get(KEY, "/issues").findValuesAsText("related_collection")).hasSize(2);
    assertThat(get(TOKEN, "/issues").findValuesAsText("related_collection"))
        .containsExactly("mine");
  }

  private static String token(String claims) {
    return JWT.create().withPayload(claims.replace('\'', '"')).sign(Algorithm.HMAC256(KEY));
  }

  private static JsonNode get(String key, String path) throws IOException {
    return send(key, "GET", path, "");
  }

  private static JsonNode send(String key, String method, String path, String body)
      throws IOException {
    try (var http = new RawHttpClient(server.url())) {
      var headers = Map.of("api-key", key, "Content-Type", "application/json");
      var response = http.send(method, path, headers, Optional.of(body.replace('\'', '"')));
      assertThat(response.status()).as(response.text()).isEqualTo(200);
      return new ObjectMapper().readTree(response.body()).path("result");
    }
  }
}
