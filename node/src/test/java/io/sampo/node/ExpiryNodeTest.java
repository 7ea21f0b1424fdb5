package io.sampo.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that each kind of read on a standalone node responds as if an expired point had never been
 * written. In JSON, ' stands for a double quote.
 */
class ExpiryNodeTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String CREATE =
      "{'vectors': {'size': 2, 'distance': 'Dot'}, 'sparse_vectors': {'s': {}}, 'shard_number': 2,"
          + " 'metadata': {'sampo_expiry': {'field': 'at', 'after_sec': 3600}}}";

  /** Reads of the collection {@code $}, each a path below its points and a body. */
  private static final List<String> READS =
      List.of(
          " {'ids': [1, 2, 3, 4]}",
          "/scroll {}",
          "/scroll {'order_by': 'n'}",
          "/count {'exact': true}",
          "/count {'exact': false}",
          "/search {'vector': [1, 0], 'limit': 2}",
          "/recommend {'positive': [1], 'strategy': 'best_score', 'limit': 9}",
          "/discover {'target': 1, 'context': [{'positive': [1, 0], 'negative': [0, 1]}],"
              + " 'limit': 9}",
          "/query {'query': {'indices': [1], 'values': [1]}, 'using': 's'}",
          "/query {'prefetch': {'query': [1, 0], 'limit': 2}, 'query': {'formula': 'n'}}",
          "/query {'query': {'sample': 'random'}, 'filter': {'must': {'has_id': [2, 3]}}}",
          "/query/groups {'query': [1, 0], 'group_by': 'next', 'with_lookup': '$'}",
          "/search/matrix/offsets {'sample': 9, 'limit': 9}");

  @TempDir Path folder = Path.of(".");

  private static String call(StartedNode node, String route, String body, int status)
      throws IOException, InterruptedException {
    var response = node.send(route, body.replace('\'', '"'), "content-type", "application/json");
    assertThat(response.statusCode()).as(new String(response.body(), UTF_8)).isEqualTo(status);
    return JSON.readTree(response.body()).path("result").toString();
  }

  /** Returns a point, which has expired if its id is even. */
  private static String point(int id) {
    return ("{'id': %1$d, 'vector': {'': [%1$d, 1], 's': {'indices': [1], 'values': [%1$d]}},"
            + " 'payload': {'at': '%2$s', 'n': %1$d, 'next': %3$d}}")
        .formatted(id, id % 2 == 0 ? "2000-01-01" : "9999-01-01", id + 1);
  }

  private static void create(StartedNode node, String name, int... ids) throws Exception {
    var path = "PUT /collections/" + name;
    call(node, path, CREATE, 200);
    call(node, path + "/index?wait=true", "{'field_name': 'n', 'field_schema': 'integer'}", 200);
    var points = IntStream.of(ids).mapToObj(ExpiryNodeTest::point).toList();
    call(node, path + "/points?wait=true", "{'points': " + points + "}", 200);
  }

  private static String read(StartedNode node, String name, String read) throws Exception {
    var parts = read.replace("$", name).split(" ", 2);
    return call(node, "POST /collections/" + name + "/points" + parts[0], parts[1], 200)
        .replaceAll("\"version\":\\d+", "");
  }

  @Test
  void noReadSeesAnExpiredPoint() throws Exception {
    try (var node = StartedNode.start(folder, Map.of())) {
      create(node, "all", 1, 2, 3, 4, 5, 6);
      create(node, "live", 1, 3, 5);

      for (var read : READS) {
        assertThat(read(node, "all", read)).as(read).isEqualTo(read(node, "live", read));
      }
      assertThat(call(node, "POST /collections/all/facet", "{'key': 'n'}", 200))
          .isEqualTo(call(node, "POST /collections/live/facet", "{'key': 'n'}", 200));
      call(node, "GET /collections/all/points/2", "", 404);
      call(node, "POST /collections/all/points/query", "{'query': 2}", 404);
      var lookup = "{'query': %d, 'lookup_from': {'collection': 'all'}}";
      call(node, "POST /collections/live/points/query", lookup.formatted(1), 200);
      call(node, "POST /collections/live/points/query", lookup.formatted(2), 404);
      var misspelt = "{'query': %d, 'lookup_from': {'collection': 'all', 'vector': 'none'}}";
      call(node, "POST /collections/live/points/query", misspelt.formatted(1), 400);
      call(node, "POST /collections/live/points/query", misspelt.formatted(2), 404);
    }
  }
}
