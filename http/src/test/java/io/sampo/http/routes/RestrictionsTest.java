package io.sampo.http.routes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sampo.cluster.api.collections.CollectionsApi;
import io.sampo.cluster.api.points.PointsApi;
import io.sampo.cluster.api.points.RequestContext;
import io.sampo.http.error.ErrorResponse;
import io.sampo.http.error.RequestErrorException;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.UpdateRequest;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A request's restriction is applied or rejected, never dropped. In JSON, ' stands for ". */
class RestrictionsTest {
  private static final String ACCEPTED = "accepted";
  private static final String FILTER = "{'must': [{'has_vector': 'v'}]}";

  private final List<Object[]> calls = new ArrayList<>();
  private final Router router =
      new Router(
          Stream.of(
                  new PointRoutes(recording(PointsApi.class)).routes(),
                  new CollectionRoutes(recording(CollectionsApi.class)).routes())
              .flatMap(List::stream)
              .toList());

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          POST /points/query | {'query_filter': FILTER} | `query_filter`; did you mean `filter`?
          POST /points/query | {'filters': {'owner': 'ann'}} | did you mean `filter`?
          POST /points/query | {'fitler': {'owner': 'ann'}} | did you mean `filter`?
          POST /points/query | {'where': 'owner = 1'} | did you mean `filter`?
          POST /points/query | {'only': FILTER} | did you mean `filter`?
          POST /points/query | {'conditions': [{'key': 'a', 'range': {'lt': 1}}]} | did you mean `filter`?
          POST /points/query | {'must': []} | did you mean `filter`?
          POST /points/query | {'filter': FILTER, 'filter': {}} | duplicate field `filter`
          POST /points/query | {'filter': {'must': [], 'must': []}} | duplicate field `must`
          POST /points/query | {'params': {'filter': FILTER}} | no effect here at `params`
          POST /points/query | {'query': {'nearest': [1], 'filter': FILTER}} | at `query`
          POST /points/query | {'query': {'formula': {'key': 'a', 'range': {'le': 1}}}} | `le`
          POST /points/query | {'prefetch': [{}, {'Filter': FILTER}]} | `filter`? at `prefetch[1]`
          POST /points/query | {'prefetch': {'shard_key': 'a'}} | `shard_key`; it looks like
          POST /points/query | {'shard_key_selector': 'a'} | did you mean `shard_key`?
          POST /points/query | {'scoreThreshold': 0.5} | did you mean `score_threshold`?
          POST /points/query?filter=a | {} | query parameters: unknown field `filter`
          POST /points/query/batch | {'searches': [{'query_filter': FILTER}]} | at `searches[0]`
          POST /points/query/batch | {'searches': [], 'shard_key': 'a'} | each of the `searches`
          POST /points/search/batch | {'searches': [], 'filter': FILTER} | each of the `searches`
          POST /points/query/groups | {'group_by': 'a', 'shardKey': 1} | did you mean `shard_key`?
          POST /points/scroll | {'scroll_filter': FILTER} | did you mean `filter`?
          POST /points/scroll | {'ids': [1]} | `ids`; it looks like
          POST /points/count | {'count_filter': FILTER} | did you mean `filter`?
          POST /points/count | {'key': 'a', 'match': {'value': 1}} | `match`; did you mean `filter`?
          POST /points/count | {'key': 'a', 'is_empty': true} | did you mean `filter`?
          POST /points/count | {'has_vector': 'v'} | did you mean `filter`?
          POST /points/scroll | {'key': 'a', 'range': {'lt': 1}} | did you mean `filter`?
          POST /points/scroll | {'is_null': {'key': 'a'}} | did you mean `filter`?
          POST /points/scroll | {'slice': {'index': 0, 'total': 2}} | did you mean `filter`?
          POST /points/query | {'key': 'a', 'geo_radius': {'radius': 1}} | did you mean `filter`?
          POST /points/query | {'prefetch': {'key': 'a', 'values_count': {'gt': 1}}} | at `prefetch`
          POST /facet | {'key': 'a', 'match': 'ann'} | did you mean `filter`?
          PUT /points | {'points': [], 'key': 'a', 'match': {'value': 1}} | did you mean `update_filter`?
          POST /facet | {'key': 'a', 'facet_filter': FILTER} | did you mean `filter`?
          POST /points | {'ids': [1], 'filter': FILTER} | `filter`; it looks like
          GET /points/1?shard_key=a | "" | unknown field `shard_key`
          PUT /points | {'points': [], 'filter': FILTER} | did you mean `update_filter`?
          PUT /points | {'points': [], 'updateMode': 'insert_only'} | did you mean `update_mode`?
          PUT /points | {'points': [], 'shard_key': 1, 'shard_key': 2} | duplicate field
          PUT /points | {'points': [{'id': 1, 'vector': {}, 'update_filter': FILTER}]} | at `points[0]`
          PUT /points | {'points': [], 'mode': 'insert_only'} | did you mean `update_mode`?
          PUT /points | {'points': [], 'insert_only': true} | did you mean `update_mode`?
          PUT /points | {'points': [{'id': 1, 'vector': {}, 'update_mode': 'insert_only'}]} | at `points[0]`
          POST /points/delete | {'filter': {}, 'point': [1]} | did you mean `points`?
          POST /points/delete | {'filter': {}, 'id': 1} | did you mean `points`?
          PUT /points/vectors | {'points': [], 'update_mode': 'insert_only'} | `update_mode`
          PUT /points/payload | {'points': [1], 'payload': {}, 'key': 'a'} | `key`; it looks like
          POST /points/payload | {'filter': {}, 'payload': {}, 'ids': [1]} | did you mean `points`?
          POST /points/payload/clear | {'points': [1], 'keys': ['a']} | `keys`; it looks like
          POST /points/delete | {'filter': {}, 'limit': 1} | `limit`; it looks like
          POST /points/delete?limit=1 | {'filter': {}} | unknown field `limit`
          POST /points/delete | {'filter': {'must': {'key': 'a', 'range': {'$lt': 1}}}} | did you mean `lt`?
          POST /points/batch | {'operations': [], 'shard_key': 'a'} | each of the `operations`
          POST /points/batch | {'operations': [{'delete': {'points': [1]}, 'filter': FILTER}]} | at `operations[0]`
          DELETE / | {'filter': FILTER} | `filter`; it looks like
          DELETE /vectors/v | {'points': [1]} | `points`; it looks like
          DELETE /vectors/v | {'id': 1} | `id`; it looks like
          DELETE /index/a | {'shard_key': 'a'} | `shard_key`; it looks like
          POST /points/delete | {'filter': {}, 'offset': 10} | `offset`; it looks like
          POST /points/scroll | {'order_by': 'a', 'start_from': 5} | `start_from`; it looks like
          POST /points/scroll | {'order_by': {'key': 'a', 'startFrom': 5}} | did you mean `start_from`?
          POST /points/count | {'filter': {'must': {'key': 'a', 'match': {'value': 1, 'except': [2]}}}} | `value` and `except`
          POST /points/count | {'filter': {'must': {'has_id': [1], 'has_vector': 'v'}}} | `has_id` and `has_vector`
          POST /points/count | {'filter': {'must': {'has_id': [1], 'must': []}}} | unknown field `must`
          POST /points/count | {'filter': {'must': {'key': 'a', 'range': {}, 'is_empty': false}}} | `range` and `is_empty`
          POST /points/count | {'filter': {'must': {'has_id': null}}} | unknown field `has_id`
          POST /points/count | {'filter': {'must': {'kye': 'a', 'match': {'value': 1}}}} | unknown field `kye`
          """)
  void rejectsARestrictionThatWouldHaveNoEffect(String request, String body, String error) {
    assertThat(send(request, body)).startsWith("400 ").contains(error);
    assertThat(calls).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          PUT /points | {'points': [{'id': 1, 'vector': {}}], 'batch': {'ids': [], 'vectors': []}} | `points` or `batch`
          POST /points/batch | {'operations': [{'delete': {'points': [1]}, 'upsert': {'points': []}}]} | `upsert` is a second operation
          POST /points/batch | {'operations': [{'delete': {'points': [1]}, 'delete': {'points': [2]}}]} | `delete` is a second operation
          """)
  void rejectsAWriteThatWouldBeDropped(String request, String body, String error) {
    assertThat(send(request, body)).startsWith("400 ").contains(error);
    assertThat(calls).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          POST /points/query?newer=1 | {'newer': {'range': [1, 2]}, 'filter_first': true, 'folder': 'a'}
          POST /points/query | {'query_filter': null, 'prefetch': {'shard_key': null}}
          POST /points/query | {'query': {'formula': {'geo_distance': {'to': 'a', 'origin': {'lon': 0, 'lat': 0, 'name': 'x'}}}}}
          POST /points/count | {'limit': 1, 'filter': {'must': {'key': 'a', 'range': null, 'match': {'value': null, 'any': [1]}}}}
          PUT /points | {'points': [{'id': 1, 'vector': {}, 'shard_key': 'a', 'payload': {'filter': FILTER}}]}
          PUT /points/payload | {'points': [1], 'payload': {'filter': FILTER, 'a': 1, 'a': 2}, 'key': null}
          POST /points/vectors/delete | {'points': [1], 'vectors': ['v']}
          POST /points/query | {'range': true, 'match': null}
          PUT /points | {'points': [{'id': 1, 'vector': {}, 'range': [1, 2]}]}
          PUT / | {'vectors': {'filter': {'size': 1, 'distance': 'Dot'}}, 'metadata': {'filter': FILTER}, 'strict_mode_config': {'max_filter_depth': 3}}
          DELETE / | no JSON
          DELETE /vectors/v | ""
          """)
  void acceptsOtherUnknownMembers(String request, String body) {
    assertThat(send(request, body)).isEqualTo(ACCEPTED);
  }

  @Test
  void rejectsAnUnknownMemberAtEveryLevelOfAFilter() throws IOException {
    var point = "{'lon': 0, 'lat': 0}";
    var text =
        """
        {'must': [{'key': 'a', 'match': {'value': 1}}, {'key': 'a', 'range': {'lt': 1}},
                  {'key': 'a', 'range': {'lt': '2020-01-01'}}, {'key': 'a', 'values_count': {'lt': 1}},
                  {'key': 'a', 'geo_radius': {'center': POINT, 'radius': 1}},
                  {'key': 'a', 'geo_bounding_box': {'top_left': POINT, 'bottom_right': POINT}},
                  {'key': 'a', 'geo_polygon': {'exterior': {'points': [POINT, POINT, POINT, POINT]}}}],
         'should': [{'is_empty': {'key': 'a'}}, {'is_null': {'key': 'a'}}, {'has_id': [1]}],
         'must_not': [{'slice': {'total': 2, 'index': 0}}, {'must': [{'has_vector': 'v'}]}],
         'min_should': {'min_count': 1, 'conditions': [{'nested': {'key': 'a', 'filter': {}}}]}}
        """;
    var filter = new ObjectMapper().readTree(text.replace("POINT", point).replace('\'', '"'));
    assertThat(send("POST /points/delete", "{'filter': " + filter + "}")).isEqualTo(ACCEPTED);

    assertThat(objects(filter))
        .hasSizeGreaterThan(30)
        .allSatisfy(object -> {
          object.put("newer", 1);
          var response = send("POST /points/delete", "{'filter': " + filter + "}");
          object.remove("newer");
          assertThat(response).contains("unknown field `newer`");
        });
  }

  @ParameterizedTest
  @CsvSource({
    "POST /points/delete",
    "POST /points/payload/clear",
    "POST /points/payload",
    "PUT /points/payload",
    "POST /points/payload/delete",
    "POST /points/vectors/delete"
  })
  void changesOnlyTheListedPointsThatMatch(String request) {
    var what =
        request.endsWith("payload/delete")
            ? "'keys': ['a']"
            : request.contains("vectors") ? "'vector': ['v']" : "'payload': {}";

    assertThat(send(request, "{'points': [7], 'filter': FILTER, " + what + "}"))
        .isEqualTo(ACCEPTED);

    assertThat(((UpdateRequest) calls.getFirst()[1]).filter())
        .isEqualTo(
            Filter.must(
                new Condition.HasId(Set.of(PointId.num(7))),
                new Condition.Sub(Filter.must(new Condition.HasVector("v")))));
  }

  @Test
  void namesTheLimitsOfPathsAndOfNesting() {
    var path = "a" + ".a".repeat(2048);

    assertThat(
            send(
                "POST /points/delete",
                "{'filter': {'must': {'is_null': {'key': '" + path + "'}}}}"))
        .contains("limit of 2048 steps");
    assertThat(send("POST /points/count", "[".repeat(129))).contains("128 levels");
  }

  private static List<ObjectNode> objects(JsonNode json) {
    var objects = new ArrayList<ObjectNode>();
    if (json instanceof ObjectNode object) {
      objects.add(object);
    }
    json.forEach(part -> objects.addAll(objects(part)));
    return objects;
  }

  /** Returns the status and text of the error, or {@link #ACCEPTED} if the API was called. */
  private String send(String request, String body) {
    int blank = request.indexOf(' ');
    var target = ParsedRequestUri.parse("/collections/c" + request.substring(blank + 1));
    var match = router.find(request.substring(0, blank), target.segments()).orElseThrow();
    var json = body.replace("FILTER", FILTER).replace('\'', '"');
    int before = calls.size();
    try {
      var _ =
          match
              .route()
              .endpoint()
              .handle(
                  RestCalls.of(
                      match.variables(),
                      target.query(),
                      "application/json",
                      json,
                      RequestContext.INTERNAL));
    } catch (RequestErrorException e) {
      var error = ErrorResponse.of(e);
      return error.status() + " " + error.text();
    }
    return calls.size() > before ? ACCEPTED : "no call";
  }

  private <T> T recording(Class<T> api) {
    return api.cast(
        Proxy.newProxyInstance(
            api.getClassLoader(),
            new Class<?>[] {api},
            (_, _, arguments) -> {
              calls.add(arguments);
              return new CompletableFuture<>();
            }));
  }
}
