package io.sampo.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.auth0.jwt.JWT;
import com.auth0.jwt.algorithms.Algorithm;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests requests over several shard keys that use the same ids. In {@code docs}, the keys "a" and
 * "b" both have the points 1 to 3, and "b" also has 4. Points are written as key and id, such as
 * {@code a1}. In JSON, ' stands for a double quote.
 */
class RepeatedIdsTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String KEY = "secret";
  private static final String DOCS = "POST /collections/docs/points";
  private static final List<String> ALL = List.of("a1", "b1", "a2", "b2", "a3", "b3", "b4");

  @TempDir private static Path folder;
  private static StartedNode node;

  @BeforeAll
  static void start() throws Exception {
    node =
        StartedNode.startPeer(
            folder, Map.of("QDRANT__SERVICE__API_KEY", KEY, "QDRANT__SERVICE__JWT_RBAC", "true"));
    create("docs");
    upsert("docs", "a", 1, 3);
    upsert("docs", "b", 1, 4);
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "'query': [1, 0]",
        "'filter': {}",
        "'query': {'order_by': 'n'}",
        "'query': {'sample': 'random'}",
        "'query': {'nearest': [1, 0], 'mmr': {}}",
        "'query': {'recommend': {'positive': [[1, 0]], 'strategy': 'best_score'}}",
        "'prefetch': {'query': [1, 0]}, 'query': [0, 1]",
        "'prefetch': {'query': [1, 0]}, 'query': {'sample': 'random'}",
        "'prefetch': [{'query': [1, 0]}, {'query': [0, 1]}], 'query': {'fusion': 'rrf'}",
        "'prefetch': [{'query': [1, 0]}, {'query': [0, 1]}], 'query': {'fusion': 'dbsf'}",
        "'prefetch': [{'query': [1, 0]}, {'query': [0, 1]}], 'query': {'formula': 'n'}"
      })
  void aQueryFindsThePointOfEachKeyWithItsOwnPayload(String query) throws Exception {
    var body = "{'with_payload': true, " + query + "%s}";
    var hits = ok(DOCS + "/query", body.formatted("")).path("points");
    var groups = ok(DOCS + "/query/groups", body.formatted(", 'group_by': 'n'")).path("groups");

    assertThat(names(hits)).containsExactlyInAnyOrderElementsOf(ALL);
    assertThat(hits).map(hit -> hit.at("/payload/name").asText()).isEqualTo(names(hits));
    assertThat(groups)
        .flatMap(group -> names(group.path("hits")))
        .containsExactlyInAnyOrderElementsOf(ALL);
  }

  @Test
  void scoresOfEqualIdsStayApart() throws Exception {
    var body =
        "{'prefetch': {'query': [1, 0]}, 'query': {'formula': '$score'},"
            + " 'with_prefetch_scores': true}";
    var hits = ok(DOCS + "/query", body).path("points");

    assertThat(hits).map(hit -> hit.path("score").asInt()).containsExactly(14, 13, 12, 11, 3, 2, 1);
    assertThat(hits)
        .map(hit -> hit.at("/prefetch/0/score").asInt())
        .containsExactly(14, 13, 12, 11, 3, 2, 1);
  }

  @Test
  void offsetsOfAQueryPageThroughEqualIds() throws Exception {
    var found = new ArrayList<String>();
    for (int offset = 0; offset <= ALL.size(); offset++) {
      found.addAll(
          names(ok(DOCS + "/query", "{'limit': 1, 'offset': " + offset + "}").path("points")));
    }
    assertThat(found).isEqualTo(ALL);
  }

  /** The chance that 200 samples miss one of 7 points is below 10^-12. */
  @Test
  void aSampleFavorsNoKey() throws Exception {
    for (var prefetch : List.of("[]", "{}")) {
      var query = "{'prefetch': " + prefetch + ", 'query': {'sample': 'random'}, 'limit': 1}";
      var batch = IntStream.range(0, 200).mapToObj(_ -> query).toList();
      var drawn = new HashSet<String>();
      ok(DOCS + "/query/batch", "{'searches': " + batch + "}")
          .forEach(result -> drawn.addAll(names(result.path("points"))));

      assertThat(drawn).containsExactlyInAnyOrderElementsOf(ALL);
    }
  }

  @Test
  void laterRoundsOfGroupsExcludeOnlyThePointsThatWereSeen() throws Exception {
    var body =
        "{'prefetch': {'query': [1, 0], 'limit': 1}, 'query': [1, 0], 'group_by': 'n',"
            + " 'group_size': 2}";

    assertThat(ok(DOCS + "/query/groups", body).path("groups"))
        .flatMap(group -> names(group.path("hits")))
        .containsExactlyInAnyOrderElementsOf(ALL);
  }

  @Test
  void retrieveOrdersByIdAndThenByKey() throws Exception {
    assertThat(names(ok(DOCS, "{'ids': [4, 1, 9, 1]}"))).containsExactly("b4", "a1", "b1");
    assertThat(names(ok(DOCS, "{'ids': [1], 'shard_key': ['b', 'a']}")))
        .containsExactly("b1", "a1");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8})
  void aScrollPageEndsOnlyBetweenIds(int limit) throws Exception {
    assertThat(scroll("docs", limit)).isEqualTo(ALL);
  }

  /**
   * REST reads a long page in steps of 500 points, and point 0 makes the first end inside an id.
   */
  @Test
  void aLongScrollPageEndsAtTheIdOfItsLimit() throws Exception {
    create("long");
    upsert("long", "a", 0, 600);
    upsert("long", "b", 1, 600);

    var page = ok("POST /collections/long/points/scroll", "{'limit': 1001}");
    assertThat(page.path("points")).hasSize(1001);
    assertThat(page.path("next_page_offset").asInt()).isEqualTo(501);
    assertThat(scroll("long", 502)).hasSize(1201).doesNotHaveDuplicates();
  }

  @Test
  void anInputIdIsThePointOfTheFirstKeyAndOnlyThatIsExcluded() throws Exception {
    var byFirst = ok(DOCS + "/query", "{'query': 1}").path("points");
    var byNamed = ok(DOCS + "/query", "{'query': 1, 'shard_key': ['b', 'a']}").path("points");
    var lookup = "'lookup_from': {'collection': 'docs', 'shard_key': 'b'}";
    var inOther = ok(DOCS + "/query", "{'query': 1, 'shard_key': 'a', " + lookup + "}");

    assertThat(names(byFirst)).containsExactly("b4", "b3", "b2", "b1", "a3", "a2");
    assertThat(byFirst.at("/0/score").asInt()).isEqualTo(14);
    assertThat(names(byNamed)).containsExactly("b4", "b3", "b2", "a3", "a2", "a1");
    assertThat(byNamed.at("/0/score").asInt()).isEqualTo(11 * 14);
    assertThat(names(inOther.path("points"))).containsExactly("a3", "a2", "a1");
  }

  @Test
  void aLookupPrefersTheKeyOfTheBestHitAlsoWithATenantToken() throws Exception {
    var access = "{'access': [{'collection': 'docs', 'access': 'kr', 'shard_keys': ['a', 'b']}]}";
    var token = JWT.create().withPayload(access.replace('\'', '"')).sign(Algorithm.HMAC256(KEY));
    var body = "{'query': [%d, 0], 'group_by': 'n', 'limit': 2, 'with_lookup': 'docs'}";

    for (var key : List.of(KEY, token)) {
      assertThat(send(key, DOCS + "/query/groups", body.formatted(1)).at("/result/groups"))
          .map(group -> group.at("/lookup/payload/name").asText())
          .containsExactly("b4", "b3");
      assertThat(send(key, DOCS + "/query/groups", body.formatted(-1)).at("/result/groups"))
          .map(group -> group.at("/lookup/payload/name").asText())
          .containsExactly("a1", "a2");
    }
  }

  @Test
  void aMatrixHasARowForEachPoint() throws Exception {
    assertThat(ok(DOCS + "/search/matrix/offsets", "{'sample': 9, 'limit': 1}").path("ids"))
        .map(JsonNode::asInt)
        .containsExactly(1, 1, 2, 2, 3, 3, 4);
  }

  @Test
  void anEditByIdFailsOnlyForAnIdThatNoNamedKeyHas() throws Exception {
    create("edited");
    var points = "/collections/edited/points";
    for (var edit :
        List.of(
            "POST /payload {'payload': {'x': 1}, 'points': [1, 2, #]%s}",
            "POST /payload {'payload': {'x': 1}, 'key': 'in', 'points': [1, 2, #]%s}",
            "PUT /payload {'payload': {'x': 1}, 'points': [1, 2, #]%s}",
            "POST /payload/delete {'keys': ['n'], 'points': [1, 2, #]%s}",
            "POST /payload/clear {'points': [1, 2, #]%s}",
            "POST /vectors/delete {'vector': [''], 'points': [1, 2, #]%s}",
            "PUT /vectors {'points': [{'id': 1, 'vector': [0, 7]}, {'id': 2, 'vector': [0, 7]},"
                + " {'id': #, 'vector': [0, 7]}]%s}",
            "POST /batch {'operations': [{'clear_payload': {'points': [1, 2, #]%s}}]}")) {
      var parts = edit.formatted(", 'shard_key': ['a', 'b']").split(" ", 3);
      var route = parts[0] + " " + points + parts[1] + "?wait=true";
      upsert("edited", "a", 1, 2);
      upsert("edited", "b", 2, 3);
      var before = ok("POST " + points + "/scroll", "{'with_vector': true}").path("points");

      ok(route, parts[2].replace("#", "3"));

      assertThat(ok("POST " + points + "/scroll", "{'with_vector': true}").path("points"))
          .as(edit)
          .hasSize(4)
          .doesNotContainAnyElementsOf(before);
      assertThat(send(KEY, route, parts[2].replace("#", "9")).at("/status/error").asText())
          .isEqualTo("Not found: No point with id 9 found");
    }
  }

  @Test
  void aConditionalEditCountsThePointsOfAllKeys() throws Exception {
    create("counted");
    upsert("counted", "a", 1, 1);
    upsert("counted", "b", 2, 2);
    var body =
        "{'points': [{'id': 1, 'vector': [0, 7]}, {'id': 2, 'vector': [0, 7]}],"
            + " 'update_filter': {}, 'shard_key': ['a', 'b']}";

    assertThat(
            ok("PUT /collections/counted/points/vectors?wait=true", body).path("changed").asInt())
        .isEqualTo(2);
  }

  private static List<String> scroll(String collection, int limit) throws Exception {
    var found = new ArrayList<String>();
    var offset = "null";
    do {
      var body = "{'limit': %d, 'offset': %s}".formatted(limit, offset);
      var page = ok("POST /collections/" + collection + "/points/scroll", body);
      found.addAll(names(page.path("points")));
      offset = page.path("next_page_offset").toString();
      assertThat(page.path("points").size())
          .isBetween(offset.equals("null") ? 1 : limit, limit + 1);
    } while (!offset.equals("null"));
    return found;
  }

  private static List<String> names(JsonNode points) {
    var names = new ArrayList<String>();
    points.forEach(point -> names.add(point.path("shard_key").asText() + point.path("id")));
    return names;
  }

  private static void create(String collection) throws Exception {
    var path = "PUT /collections/" + collection;
    ok(path, "{'vectors': {'size': 2, 'distance': 'Dot'}, 'sharding_method': 'custom'}");
    ok(path + "/shards", "{'shard_key': 'a'}");
    ok(path + "/shards", "{'shard_key': 'b', 'shards_number': 2}");
    ok(path + "/index?wait=true", "{'field_name': 'n', 'field_schema': 'integer'}");
  }

  /** Writes points whose vector has the length of their id, plus 10 in "b". */
  private static void upsert(String collection, String key, int first, int last) throws Exception {
    var points =
        IntStream.rangeClosed(first, last)
            .mapToObj(id ->
                "{'id': %1$d, 'vector': [%2$d, 0], 'payload': {'n': %1$d, 'name': '%3$s%1$d'}}"
                    .formatted(id, key.equals("b") ? id + 10 : id, key))
            .toList();
    ok(
        "PUT /collections/" + collection + "/points?wait=true",
        "{'shard_key': '%s', 'points': %s}".formatted(key, points));
  }

  private static JsonNode send(String key, String route, String body) throws Exception {
    var response =
        node.send(
            route, body.replace('\'', '"'), "api-key", key, "content-type", "application/json");
    return JSON.readTree(new String(response.body(), UTF_8));
  }

  private static JsonNode ok(String route, String body) throws Exception {
    var response = send(KEY, route, body);
    assertThat(response.path("status").toString()).as("%s %s", route, body).isEqualTo("\"ok\"");
    return response.path("result");
  }
}
