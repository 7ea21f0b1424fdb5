package io.sampo.contract;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.harness.Json;
import io.sampo.harness.Waits;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.assertj.core.data.Offset;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests measured recall and its target on a poor graph, with samples that may use a whole core. */
@Tag("long")
@Timeout(600)
class MeasuredRecallTest {
  private static final String COLLECTION = "/collections/c";
  private static final int POINTS = 12_000;
  private static final int DIMENSION = 16;
  private static final int QUERIES = 200;
  private static final int SAMPLES = 300;

  private final Random random = new Random(1);
  private final List<List<Float>> queries = Stream.generate(this::vector).limit(QUERIES).toList();
  @AutoClose private SampoProcess server;

  @BeforeEach
  void start(@TempDir Path folder) {
    server = SampoProcess.start(folder, Map.of("SAMPO__SERVICE__RECALL_CPU_PERCENT", "100"));
    server.call(
        "PUT",
        COLLECTION,
        """
        {'vectors':{'size':16,'distance':'Euclid'},'shard_number':2,
         'hnsw_config':{'m':4,'ef_construct':10,'full_scan_threshold':10},
         'optimizers_config':{'indexing_threshold':10}}\
        """);
    server.upsert(
        COLLECTION, Json.points(0, POINTS, id -> "{'id':%d,'vector':%s}".formatted(id, vector())));
    Waits.untilTrue(
        "all points are indexed",
        () -> server.read(COLLECTION).path("indexed_vectors_count").asInt() >= POINTS);
  }

  private List<Float> vector() {
    return Stream.generate(() -> (float) random.nextGaussian()).limit(DIMENSION).toList();
  }

  private List<String> search(List<Float> query, String more) {
    return server
        .call("POST", COLLECTION + "/points/query", "{'query':" + query + more + "}")
        .findValuesAsText("id");
  }

  private double actualRecall(String more) {
    int found = 0;
    for (var query : queries) {
      var exact = new HashSet<>(search(query, ",'params':{'exact':true}"));
      exact.retainAll(search(query, more));
      found += exact.size();
    }
    return found / (10.0 * QUERIES);
  }

  /** Searches until the last entry of the report is complete, and returns that entry. */
  private JsonNode searchUntil(String more, Predicate<JsonNode> isComplete) {
    while (true) {
      for (int i = 0; i < 10; i++) {
        search(queries.get(random.nextInt(QUERIES)), more);
      }
      var report = server.read(COLLECTION + "/recall").path("searches");
      var entry = report.path(report.size() - 1);
      if (isComplete.test(entry)) {
        return entry;
      }
    }
  }

  @Test
  void reportsLowRecallAndThenMeetsATarget() {
    assertThat(server.read(COLLECTION + "/recall").path("searches")).isEmpty();
    var poor = searchUntil("", entry -> entry.path("samples").asInt() >= 3 * SAMPLES);
    double untuned = actualRecall("");
    assertThat(untuned).isLessThan(0.85);
    // Which searches become samples depends on timing, so the tolerance is five standard errors.
    assertThat(poor.path("recall").asDouble())
        .isCloseTo(untuned, Offset.offset(5 * poor.path("standard_error").asDouble()));
    assertThat(server.read("/issues").toString()).contains("LOW_RECALL/c//unfiltered");

    server.patch(COLLECTION, "{'metadata':{'sampo_recall':0.95}}");
    searchUntil(
        "", entry -> !entry.path("beams").isEmpty() && entry.path("samples").asInt() >= SAMPLES);
    assertThat(actualRecall("")).isGreaterThan(0.93);
    assertThat(server.read("/issues").toString()).doesNotContain("LOW_RECALL");
    assertThat(server.get("/metrics").text())
        .contains("sampo_search_recall{", "sampo_search_tuned_ef{");
    // Without a target, the beam in one of several shards is three quarters wider than the limit.
    assertThat(actualRecall(",'params':{'hnsw_ef':17}")).isEqualTo(untuned);

    server.patch(COLLECTION, "{'metadata':{'sampo_recall':null}}");
    assertThat(actualRecall("")).isEqualTo(untuned);
    searchUntil(
        ",'filter':{'must':{'is_empty':{'key':'k'}}}", entry -> entry.path("filtered").asBoolean());
    for (var invalid : List.of("1", "0.2", "-0.9", "'0.98'", "true")) {
      assertThat(
              server
                  .send("PATCH", COLLECTION, "{'metadata':{'sampo_recall':" + invalid + "}}")
                  .text())
          .contains("must be 0, or a number from 0.5 to 0.999");
    }
    assertThat(server.get("/collections/none/recall").status()).isEqualTo(404);
  }
}
