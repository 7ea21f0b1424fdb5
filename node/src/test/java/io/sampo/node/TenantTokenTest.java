package io.sampo.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.auth0.jwt.JWT;
import com.auth0.jwt.algorithms.Algorithm;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.sampo.node.cli.CommandRun;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests tokens that are bound to shard keys on a peer. In {@code docs} and {@code authors}, tenant
 * "acme" has the points 1 to 3, and "rival" has 1 to 9.
 */
class TenantTokenTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String KEY = "geheim";
  private static final String DOCS = "/collections/docs";
  private static final String ACME =
      token(entry("docs", "kr", "'acme'"), entry("authors", "kr", "'acme'"));
  private static final String DENIED =
      "403 Forbidden: Access to shard key \"%s\" of collection %s is required";

  @TempDir private static Path folder;
  private static StartedNode node;

  @BeforeAll
  static void start() throws Exception {
    node =
        StartedNode.startPeer(
            folder,
            Map.of(
                "QDRANT__SERVICE__API_KEY", KEY,
                "QDRANT__SERVICE__JWT_RBAC", "true",
                "QDRANT__SERVICE__SLOW_QUERY_SECS", "0.000001"));
    for (var collection : List.of("docs", "authors")) {
      create(collection, "'rival'", "'acme'");
      upsert(collection, "rival", 9);
      upsert(collection, "acme", 3);
      ok(
          KEY,
          "PUT /collections/" + collection + "/index?wait=true",
          "{'field_name': 'owner', 'field_schema': 'keyword'}");
    }
    // A slow search on a field without an index becomes an issue.
    ok(
        KEY,
        "POST " + DOCS + "/points/count",
        "{'filter': {'must': {'key': 'rival_field', 'match': {'value': 1}}}}");
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  /** A request of every read route below the collection; {@code %s} takes more fields. */
  static List<String> reads() {
    var search = "'vector': [1, 0], 'limit': 20, 'with_payload': true%s";
    var recommend = "'positive': [1], 'limit': 20, 'with_payload': true%s";
    var discover = "'target': 1, 'limit': 20, 'with_payload': true%s";
    var groups = ", 'group_by': 'owner', 'group_size': 20}";
    return List.of(
        "/points {'ids': [1, 2, 9], 'with_payload': true%s}",
        "/points/scroll {'limit': 20%s}",
        "/points/query {'query': 1, 'with_payload': true%s}",
        "/points/query {'prefetch': {'query': [1, 0]}, 'query': {'fusion': 'rrf'}%s}",
        "/points/query/batch {'searches': [{'query': {'sample': 'random'}%s}]}",
        "/points/query/groups {'query': [1, 0]%s" + groups,
        "/points/search {" + search + "}",
        "/points/search/batch {'searches': [{" + search + "}]}",
        "/points/search/groups {" + search + groups,
        "/points/recommend {" + recommend + "}",
        "/points/recommend/batch {'searches': [{" + recommend + "}]}",
        "/points/recommend/groups {" + recommend + groups,
        "/points/discover {" + discover + "}",
        "/points/discover/batch {'searches': [{" + discover + "}]}",
        "/points/count {'exact': true%s}",
        "/facet {'key': 'owner'%s}",
        "/points/search/matrix/pairs {'sample': 20%s}",
        "/points/search/matrix/offsets {'sample': 20%s}");
  }

  @ParameterizedTest
  @MethodSource("reads")
  void aReadCoversOnlyTheKeysOfTheToken(String read) throws Exception {
    var parts = read.split(" ", 2);
    var route = "POST " + DOCS + parts[0];
    var unkeyed = parts[1].formatted("");
    var own = sortedText(ok(KEY, route, parts[1].formatted(", 'shard_key': 'acme'")));

    assertThat(sortedText(ok(KEY, route, unkeyed))).isNotEqualTo(own);
    assertThat(sortedText(ok(ACME, route, unkeyed))).isEqualTo(own);
    for (var other : List.of("rival", "absent")) {
      for (var selector :
          List.of(
              "'%s'",
              "['acme', '%s']",
              "{'target': 'acme', 'fallback': '%s'}",
              "{'target': '%s', 'fallback': 'acme'}")) {
        var body = parts[1].formatted(", 'shard_key': " + selector.replace("%s", other));
        assertThat(error(ACME, route, body)).isEqualTo(DENIED.formatted(other, "docs"));
      }
    }
  }

  @Test
  void theTokenCommandMakesATenantsTokenAndWarnsOfUnknownNames() throws Exception {
    var made = sampo(KEY, "token --read docs --read later --tenant acme --tenant 7".split(" "));
    var token = made.assertExit(0).out().strip();

    assertThat(made.err().lines().filter(line -> line.startsWith("warning")))
        .containsExactly(
            "warning: Collection 'docs' has no shard key 7 yet",
            "warning: There is no collection or alias 'later' yet");
    assertThat(ok(token, "POST " + DOCS + "/points/count", "{}").path("count").asInt())
        .isEqualTo(3);
    assertThat(error(token, "POST " + DOCS + "/points/delete", "{'points': [1]}"))
        .startsWith("403 ");
  }

  @Test
  void theTokenCommandWarnsOfACollectionThatCannotHaveTenants() throws Exception {
    ok(KEY, "PUT /collections/plain", "{'vectors': {}}");
    try {
      sampo(KEY, "token", "--read", "plain", "--tenant", "acme")
          .assertExit(0, "'plain' has no custom sharding");
    } finally {
      ok(KEY, "DELETE /collections/plain", "");
    }
  }

  @Test
  void aTokenLoadsAndExportsTheKeysThatItCovers(@TempDir Path files) throws Exception {
    create("loaded", "'rival'", "'acme'");
    upsert("loaded", "rival", 3);
    var tenant = token(entry("loaded", "krw", "'acme'"));
    var writer = token("{'collection': 'loaded', 'access': 'prw'}");

    load(tenant, files, "1,\"[1,2]\",acme").assertExit(0);
    load(writer, files, "4,\"[1,2]\",rival").assertExit(0);
    load(tenant, files, "5,\"[1,2]\",rival").assertExit(4, "shard key \"rival\"");

    assertThat(exportedKeys(tenant, files.resolve("own.jsonl"))).containsExactly("acme");
    assertThat(exportedKeys(writer, files.resolve("all.jsonl")))
        .containsExactlyInAnyOrder("acme", "rival", "rival", "rival", "rival");
    assertThat(Files.readString(files.resolve("own.jsonl"))).doesNotContain("rival");
    sampo(KEY, "load", files.resolve("own.jsonl").toString(), "--collection", "own").assertExit(0);
    assertThat(ok(KEY, "POST /collections/own/points/scroll", "{}").findValuesAsText("shard_key"))
        .containsExactly("acme");
  }

  @Test
  void aTokenForOneKeyLoadsAFileWithoutKeys(@TempDir Path files) throws Exception {
    create("unkeyed", "'rival'", "'acme'");
    upsert("unkeyed", "rival", 3);
    var file = Files.writeString(files.resolve("rows.csv"), "id,vector\n1,\"[1,2]\"\n");
    var load = new String[] {"load", file.toString(), "--collection", "unkeyed"};

    sampo(token(entry("unkeyed", "krw", "'acme', 'rival'")), load).assertExit(2, "--shard-key");
    sampo(token(entry("unkeyed", "krw", "'acme'")), load).assertExit(0);

    var points = ok(KEY, "POST /collections/unkeyed/points/scroll", "{}");
    assertThat(points.findValuesAsText("shard_key"))
        .containsExactlyInAnyOrder("acme", "rival", "rival", "rival");
  }

  @Test
  void aTokenForOneKeyPrunesOnlyThatKeyAndNeedsNoHashes(@TempDir Path files) throws Exception {
    create("pruned", "'rival'", "'acme'");
    upsert("pruned", "rival", 3);
    upsert("pruned", "acme", 2);
    var file = Files.writeString(files.resolve("rows.csv"), "id,text,tenant\n1,whale,acme\n");
    var load = "load " + file + " --collection pruned ";
    sampo(KEY, (load + "--text text --shard-key tenant").split(" ")).assertExit(0);
    ok(KEY, "DELETE /collections/pruned/vectors/sampo_hash_bm25?wait=true", "");

    sampo(token(entry("pruned", "krw", "'acme'")), (load + "--prune --yes").split(" "))
        .assertExit(0, "'sampo_hash_bm25' cannot be added", "1 changed, 0 unchanged, 1 removed");

    var points = ok(KEY, "POST /collections/pruned/points/scroll", "{}");
    assertThat(points.findValuesAsText("shard_key"))
        .containsExactlyInAnyOrder("acme", "rival", "rival", "rival");
  }

  private static CommandRun load(String token, Path files, String row) throws Exception {
    var file = Files.writeString(files.resolve("rows.csv"), "id,vector,tenant\n" + row + "\n");
    return sampo(token, "load", file.toString(), "--collection", "loaded", "--shard-key", "tenant");
  }

  private static List<String> exportedKeys(String token, Path file) throws Exception {
    sampo(token, "export", "loaded", file.toString()).assertExit(0);
    return JSON.readTree(Files.readAllLines(file).toString()).findValuesAsText("shard_key");
  }

  @Test
  void anotherTenantsPointIsNotFoundById() throws Exception {
    assertThat(ok(ACME, "GET " + DOCS + "/points/1", "").at("/payload/owner").asText())
        .isEqualTo("acme");
    assertThat(error(ACME, "GET " + DOCS + "/points/9", "")).startsWith("404");
    assertThat(error(ACME, "POST " + DOCS + "/points/query", "{'query': 9}")).startsWith("404");
  }

  @Test
  void lookupFromIsRestrictedInEveryStage() throws Exception {
    var route = "POST " + DOCS + "/points/query";
    var wholeDocs =
        token("{'collection': 'docs', 'access': 'r'}", entry("authors", "kr", "'acme'"));
    for (var query :
        List.of("%s", "{'prefetch': {'prefetch': %s, 'query': [1, 0]}, 'query': [1, 0]}")) {
      for (var collection : List.of("docs", "authors")) {
        var stage = "{'query': %d, 'lookup_from': {'collection': '" + collection + "'%s}}";
        ok(ACME, route, query.formatted(stage.formatted(1, "")));
        ok(KEY, route, query.formatted(stage.formatted(9, "")));
        assertThat(error(ACME, route, query.formatted(stage.formatted(9, "")))).startsWith("404");
        assertThat(
                error(ACME, route, query.formatted(stage.formatted(9, ", 'shard_key': 'rival'"))))
            .isEqualTo(DENIED.formatted("rival", collection));
      }
    }
    var author = "{'query': 9, 'lookup_from': {'collection': 'authors'}}";
    assertThat(error(wholeDocs, route, author)).startsWith("404");
    assertThat(error(token(entry("docs", "kr", "'acme'")), route, author))
        .isEqualTo("403 Forbidden: Access to collection authors is required");
  }

  @Test
  void withLookupFindsOnlyOwnPoints() throws Exception {
    var route = "POST " + DOCS + "/points/query/groups";
    var body = "{'query': [1, 0], 'group_by': 'author', 'with_lookup': 'authors'}";

    // The groups are 9, 6 and 3, and only author 3 is the tenant's.
    var groups = ok(ACME, route, body).path("groups");
    assertThat(groups).extracting(group -> group.path("id").asInt()).containsExactly(9, 6, 3);
    assertThat(groups)
        .extracting(group -> group.at("/lookup/payload/owner").asText())
        .containsExactly("", "", "acme");

    var allAuthors =
        token(entry("docs", "kr", "'acme'"), "{'collection': 'authors', 'access': 'r'}");
    assertThat(ok(allAuthors, route, body).findValues("lookup")).hasSize(3);
    assertThat(error(token(entry("docs", "kr", "'acme'")), route, body)).startsWith("403");
  }

  @Test
  void aReadWithoutAKeySkipsKeysThatAreMissingOrBeingFilled() throws Exception {
    create("tiers", "'shared'", "7");
    upsert("tiers", "shared", 2);
    ok(KEY, "PUT /collections/tiers/shards", "{'shard_key': 'big', 'initial_state': 'Partial'}");
    var tenant = token(entry("tiers", "krw", "'absent', 'big', 'shared', 7"));
    var upsert = "PUT /collections/tiers/points?wait=true";
    var point = "{'points': [{'id': 5, 'vector': [1, 0]}]%s}";
    var count = "POST /collections/tiers/points/count";

    ok(tenant, upsert, point.formatted(", 'shard_key': {'target': 'big', 'fallback': 'shared'}"));
    ok(tenant, upsert, point.formatted(", 'shard_key': 7"));
    assertThat(ok(tenant, count, "{}").path("count").asInt()).isEqualTo(4);
    assertThat(error(tenant, upsert, point.formatted(""))).startsWith("400").contains("several");
    assertThat(error(tenant, count, "{'shard_key': '7'}")).startsWith("403");
    assertThat(error(token(entry("tiers", "kr", "'absent', 8")), count, "{}"))
        .endsWith("Shard key \"absent\" not found");
  }

  @Test
  void writesChangeOnlyTheKeyOfTheToken() throws Exception {
    create("notes", "'rival'", "'acme'");
    upsert("notes", "rival", 3);
    var writer = token(entry("notes", "krw", "'acme'"));
    var points = "/collections/notes/points";
    var scroll = "{'with_vector': true, 'shard_key': '%s'}";
    var before = ok(KEY, "POST " + points + "/scroll", scroll.formatted("rival"));
    var own = ok(KEY, "POST " + points + "/scroll", scroll.formatted("acme"));

    for (var write :
        List.of(
            "PUT ? {'points': [{'id': 1, 'vector': [5, 5]}]%s}",
            "PUT /vectors? {'points': [{'id': 1, 'vector': [6, 6]}]%s}",
            "POST /payload? {'payload': {'a': 1}, 'filter': {}%s}",
            "PUT /payload? {'payload': {'b': 1, 'owner': 'x'}, 'points': [1]%s}",
            "POST /payload/delete? {'keys': ['owner'], 'filter': {}%s}",
            "POST /payload/clear? {'filter': {}%s}",
            "POST /vectors/delete? {'vector': [''], 'filter': {}%s}",
            "POST /delete? {'filter': {}%s}",
            "POST /batch? {'operations': [{'upsert': {'points': [{'id': 2, 'vector': [5, 5]}]}},"
                + " {'set_payload': {'payload': {'a': 1}, 'filter': {}%s}}]}")) {
      var parts = write.split(" ", 3);
      var route = parts[0] + " " + points + parts[1] + "wait=true";
      for (var other : List.of("'rival'", "{'target': 'acme', 'fallback': 'rival'}")) {
        assertThat(error(writer, route, parts[2].formatted(", 'shard_key': " + other)))
            .isEqualTo(DENIED.formatted("rival", "notes"));
      }
      assertThat(error(token(entry("notes", "kr", "'acme'")), route, parts[2].formatted("")))
          .isEqualTo("403 Forbidden: Write access to collection notes is required");
      assertThat(ok(KEY, "POST " + points + "/scroll", scroll.formatted("acme"))).isEqualTo(own);

      ok(writer, route, parts[2].formatted(""));
      var after = ok(KEY, "POST " + points + "/scroll", scroll.formatted("acme"));
      assertThat(after).as(write).isNotEqualTo(own);
      own = after;
    }
    assertThat(ok(KEY, "POST " + points + "/scroll", scroll.formatted("rival"))).isEqualTo(before);
  }

  @Test
  void tenantsDoNotShareIdempotencyKeys() throws Exception {
    create("orders", "1", "2");
    for (var tenant : List.of("1", "2", "1")) {
      var token = token(entry("orders", "krw", tenant));
      var body = "{'points': [{'id': %s, 'vector': [1, 0]}]}".formatted(tenant);
      ok(token, "PUT /collections/orders/points?wait=true", body, "idempotency-key", "same");
      assertThat(ok(token, "POST /collections/orders/points/scroll", "{}").findValuesAsText("id"))
          .containsExactly(tenant);
    }
  }

  @Test
  void statisticsAndListingsCoverOnlyOwnKeys() throws Exception {
    var info = ok(ACME, "GET " + DOCS, "");
    assertThat(info.path("points_count").asInt()).isEqualTo(3);
    assertThat(info.at("/payload_schema/owner/points").asInt()).isEqualTo(3);
    assertThat(ok(ACME, "GET " + DOCS + "/shards", "").findValuesAsText("key"))
        .containsExactly("acme");
    assertThat(ok(ACME, "GET /collections", "").findValuesAsText("name"))
        .containsExactly("authors", "docs");
    assertThat(ok(ACME, "GET /cluster/overview", "").findValuesAsText("points_count"))
        .containsExactly("3", "3");
    assertThat(ok(ACME, "GET /access", "").toString())
        .contains("\"docs\":\"kr\"", "\"docs\":[\"acme\"]");

    var whole = token("{'collection': 'docs', 'access': 'r'}");
    for (var path :
        List.of(
            "/issues",
            "/cluster/events",
            "/telemetry?details_level=10&per_collection=true",
            "/cluster/telemetry?details_level=10")) {
      assertThat(ok(whole, "GET " + path, "").toString()).as(path).contains("docs");
      assertThat(ok(ACME, "GET " + path, "").toString()).as(path).doesNotContain("docs", "rival");
    }
  }

  @Test
  void anAliasIsBoundByItsOwnEntry() throws Exception {
    ok(
        KEY,
        "POST /collections/aliases",
        "{'actions': [{'create_alias': {'collection_name': 'docs', 'alias_name': 'latest'}}]}");
    var tenant = token(entry("latest", "kr", "'acme', 'absent'"));

    assertThat(ok(tenant, "POST /collections/latest/points/count", "{}").path("count").asInt())
        .isEqualTo(3);
    assertThat(ok(tenant, "GET /collections/latest", "").path("points_count").asInt()).isEqualTo(3);
    var listed = ok(tenant, "GET /cluster/overview", "").path("collections");
    assertThat(listed.findValuesAsText("name")).containsExactly("latest");
    assertThat(listed.findValuesAsText("points_count")).containsExactly("3");
    assertThat(listed.toString()).doesNotContain("docs", "shard_id");
    assertThat(error(ACME, "POST /collections/latest/points/count", "{}")).startsWith("403");
  }

  @Test
  void theChangeStreamCoversOnlyTheKeysOfTheToken() throws Exception {
    create("streamed", "'rival'", "'acme'");
    ok(KEY, "PATCH /collections/streamed", "{'metadata': {'sampo_changes': {'retain_sec': 60}}}");
    upsert("streamed", "rival", 9);
    upsert("streamed", "acme", 3);
    var route = "POST /collections/streamed/changes";
    var tenant = token(entry("streamed", "kr", "'acme'"));
    var ofRival = ok(KEY, route, "{'shard_key': 'rival'}").path("cursor");

    assertThat(ok(tenant, route, "{'start': 'scan'}").findValuesAsText("shard_key"))
        .containsExactly("acme", "acme", "acme");
    assertThat(error(tenant, route, "{'shard_key': 'rival'}"))
        .isEqualTo(DENIED.formatted("rival", "streamed"));
    assertThat(error(tenant, route, "{'cursor': " + ofRival + "}"))
        .isEqualTo(DENIED.formatted("rival", "streamed"));
    assertThat(error(ACME, route, "{}")).startsWith("403 ");
    ok(KEY, "DELETE /collections/streamed", "");
  }

  private static void create(String collection, String... keys) throws Exception {
    var path = "PUT /collections/" + collection;
    ok(KEY, path, "{'vectors': {'size': 2, 'distance': 'Dot'}, 'sharding_method': 'custom'}");
    for (var key : keys) {
      ok(KEY, path + "/shards", "{'shard_key': " + key + "}");
    }
  }

  private static void upsert(String collection, String key, int count) throws Exception {
    var points = new ArrayList<String>();
    for (int id = 1; id <= count; id++) {
      points.add(
          "{'id': %d, 'vector': [%d, 1], 'payload': {'owner': '%s', 'author': %d}}"
              .formatted(id, id, key, 3 * id));
    }
    ok(
        KEY,
        "PUT /collections/" + collection + "/points?wait=true",
        "{'shard_key': '%s', 'points': %s}".formatted(key, points));
  }

  /** Returns the characters of a result in sorted order, because random samples have no order. */
  private static List<Integer> sortedText(JsonNode result) {
    return result.toString().chars().sorted().boxed().toList();
  }

  private static String entry(String collection, String access, String keys) {
    return "{'collection': '%s', 'access': '%s', 'shard_keys': [%s]}"
        .formatted(collection, access, keys);
  }

  private static String token(String... entries) {
    var claims = "{'access': " + List.of(entries) + "}";
    return JWT.create().withPayload(claims.replace('\'', '"')).sign(Algorithm.HMAC256(KEY));
  }

  private static CommandRun sampo(String key, String... arguments) throws InterruptedException {
    return CommandRun.of(
        Map.of("SAMPO_URL", "http://127.0.0.1:" + node.restPort(), "SAMPO_API_KEY", key),
        arguments);
  }

  private record Response(int status, JsonNode body) {}

  private static Response send(String key, String route, String body, String... more)
      throws Exception {
    var headers = new ArrayList<>(List.of("api-key", key, "content-type", "application/json"));
    headers.addAll(List.of(more));
    var response = node.send(route, body.replace('\'', '"'), headers.toArray(String[]::new));
    return new Response(response.statusCode(), JSON.readTree(new String(response.body(), UTF_8)));
  }

  private static JsonNode ok(String key, String route, String body, String... headers)
      throws Exception {
    var response = send(key, route, body, headers);
    assertThat(response.status()).as("%s %s: %s", route, body, response).isEqualTo(200);
    return response.body().path("result");
  }

  private static String error(String key, String route, String body) throws Exception {
    var response = send(key, route, body);
    return response.status() + " " + response.body().at("/status/error").asText();
  }
}
