package io.sampo.http.json.response;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.sampo.cluster.api.monitoring.TelemetryAnonymizationMode;
import io.sampo.http.TelemetryFixture;
import io.sampo.http.json.JsonValueWriter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class TelemetryWriterTest {
  private static final ObjectMapper JSON = new ObjectMapper();

  @Test
  void tellsLittleAtLevelZero() throws IOException {
    var all = written(0, TelemetryAnonymizationMode.NONE, false);
    assertThat(names(all))
        .containsExactly("id", "app", "collections", "cluster", "requests", "quota");
    assertThat(names(all.get("app"))).containsExactly("name", "version", "jwt_rbac", "startup");
    assertThat(names(all.get("collections")))
        .containsExactly("number_of_collections", "max_collections");
    assertThat(names(all.get("cluster"))).containsExactly("enabled", "resharding_enabled");
    assertThat(names(upserts(all))).containsExactly("count", "avg_duration_micros");
    assertThat(upserts(all).get("avg_duration_micros").asDouble()).isEqualTo(500_000);
  }

  @Test
  void addsMembersLevelByLevel() throws IOException {
    var one = written(1, TelemetryAnonymizationMode.NONE, false);
    assertThat(names(one)).contains("memory", "hardware", "search_pool");
    assertThat(names(collection(one))).containsExactly("vectors", "optimizers_status", "params");
    assertThat(one.at("/cluster/status/number_of_peers").asInt()).isEqualTo(3);
    assertThat(names(upserts(one))).contains("min_duration_micros", "last_responded");

    var two = written(2, TelemetryAnonymizationMode.NONE, false);
    assertThat(names(collection(two))).containsExactly("id", "init_time_ms", "config");
    assertThat(names(two.get("cluster"))).contains("config", "peers");

    var three = written(3, TelemetryAnonymizationMode.NONE, false);
    assertThat(names(collection(three))).contains("shards", "transfers", "resharding");
    assertThat(three.at("/cluster/peer_metadata/33/version").asText()).isEqualTo("1.18.0");
    assertThat(names(three.at("/collections/collections/0/shards/0/local")))
        .contains("update_queue")
        .doesNotContain("segments");

    var four = written(4, TelemetryAnonymizationMode.NONE, false);
    assertThat(names(four.at("/collections/collections/0/shards/0/local")))
        .contains("segments", "indexed_only_excluded_vectors");
  }

  @Test
  void tellsTheStateOfEveryReplicaAndMoreOfThoseHere() throws IOException {
    var shards = collection(written(4, TelemetryAnonymizationMode.NONE, false)).get("shards");
    assertThat(shards.at("/0/replicate_states").toString())
        .isEqualTo("{\"11\":\"Active\",\"22\":\"Active\",\"33\":\"Partial\"}");
    assertThat(shards.at("/1/replicate_states/22").asText()).isEqualTo("Dead");
    assertThat(shards.at("/1/local").isNull()).isTrue();
    assertThat(shards.at("/0/local/num_points").asInt()).isEqualTo(42);
    assertThat(shards.at("/0/local/num_vectors_by_name/body").asInt()).isEqualTo(40);
    assertThat(shards.at("/0/local/vectors_size_bytes").asInt()).isEqualTo(696);
    assertThat(shards.at("/0/local/indexed_only_excluded_vectors").toString())
        .isEqualTo("{\"body\":0,\"title\":7}");
    assertThat(shards.at("/0/local/update_queue/deferred_points").asInt()).isEqualTo(5);
    assertThat(shards.at("/0/local/update_queue/op_num").asInt()).isEqualTo(77);
    var segment = shards.at("/0/local/segments/0");
    assertThat(segment.at("/info/num_deferred_points").asInt()).isEqualTo(5);
    assertThat(segment.at("/info/num_deleted_deferred_points").asInt()).isEqualTo(2);
    assertThat(segment.at("/info/num_indexed_vectors").asInt()).isEqualTo(38);
    assertThat(segment.at("/config/vector_data/body/index").toString())
        .isEqualTo("{\"type\":\"hnsw\",\"options\":{\"m\":16,\"ef_construct\":100}}");
    assertThat(shards.at("/0/local/segments/0/info/index_schema/color/points").asInt())
        .isEqualTo(30);
    assertThat(shards.at("/0/remote/0/updates/count").asInt()).isEqualTo(2);
    assertThat(shards.at("/0/remote/0/updates/fail_count").asInt()).isEqualTo(1);
    assertThat(shards.at("/0/remote/0/searches").toString()).isEqualTo("{\"count\":0}");
  }

  @Test
  void tellsCollectionsApartOnlyIfAsked() throws IOException {
    assertThat(
            written(1, TelemetryAnonymizationMode.NONE, false)
                .at("/requests/rest")
                .has("per_collection_responses"))
        .isFalse();
    var split =
        written(1, TelemetryAnonymizationMode.NONE, true)
            .at("/requests/rest/per_collection_responses/things");
    assertThat(names(split)).contains("PUT /collections/{collection_name}/points");
  }

  @Test
  void givesNoNameAndNoAddressAwayIfAsked() throws IOException {
    var text = written(10, TelemetryAnonymizationMode.FULL, true).toString();
    assertThat(text).doesNotContain("things", "body", "color", "http://");
  }

  private static JsonNode written(
      int level, TelemetryAnonymizationMode anonymity, boolean perCollection) throws IOException {
    var writer = new TelemetryWriter(TelemetryFixture.view(), level, anonymity, perCollection);
    JsonValueWriter body = out -> JsonObjectWriter.object(out, writer::write);
    return JSON.readTree(body.toBytes());
  }

  private static JsonNode collection(JsonNode telemetry) {
    return telemetry.at("/collections/collections/0");
  }

  private static JsonNode upserts(JsonNode telemetry) {
    return telemetry
        .at("/requests/rest/responses")
        .get("PUT /collections/{collection_name}/points")
        .get("200");
  }

  private static List<String> names(JsonNode object) {
    var names = new ArrayList<String>();
    object.fieldNames().forEachRemaining(names::add);
    return names;
  }
}
