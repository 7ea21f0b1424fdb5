package io.sampo.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.harness.Json;
import io.sampo.peers.SharedClusterTestBase;
import java.util.HashSet;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * Tests optional query features and collection settings over REST and gRPC, with shards on three
 * peers. JSON is written with single quotes.
 */
class QueryOptionsClusterTest extends SharedClusterTestBase {
  private static final String COLLECTION = "/collections/c";
  private static final String QUERY = COLLECTION + "/points/query";

  @TestFactory
  Stream<DynamicTest> options() {
    ok(
        "PUT",
        COLLECTION,
        """
        {'vectors':{'size':1,'distance':'Euclid'},'sparse_vectors':{'s':{'modifier':'idf'},'t':{}},
         'shard_number':3}\
        """);
    var point =
        """
        {'id':#,'payload':{'user':'u#'},'vector':{'':[#],
         's':{'indices':[0,#],'values':[1,1]},'t':{'indices':[0,#],'values':[1,1]}}}\
        """;
    var points = Json.points(1, 10, id -> point.replace("#", Integer.toString(id)));
    cluster.peer(0).upsert(COLLECTION, points);
    return Stream.of(
        dynamicTest("prefetch scores", this::prefetchScoresMirrorTheRequest),
        dynamicTest("batch errors", this::onlyTheFaultyQueriesOfABatchFail),
        dynamicTest("sparse dimensions", this::theHeaviestDimensionsAreSearched),
        dynamicTest("thresholds", this::customScoresMustExceedTheThreshold),
        dynamicTest("index settings", this::indexSettingsAreReportedWithWarnings),
        dynamicTest("tenants", this::readsMustSelectTenants),
        dynamicTest("history", this::equalReplicasShareAGeneration),
        dynamicTest("snapshots", this::snapshotCallsNeedNotWait));
  }

  private void prefetchScoresMirrorTheRequest() {
    var request =
        """
        {'prefetch':[{'prefetch':{'limit':2},'query':[0],'limit':1},{'query':[12],'limit':1}],
         'query':{'dbsf':{'weights':%s}},'with_prefetch_scores':true,'with_payload':true}\
        """;
    for (int peer = 0; peer < 2; peer++) {
      var hits = cluster.peer(peer).call("POST", QUERY, request.formatted("[1,4]")).path("points");
      assertThat(hits).map(hit -> hit.path("score").asDouble()).containsExactly(2.0, 0.5);
      assertThat(hits)
          .map(hit -> hit.path("prefetch"))
          .containsExactly(
              Json.quoted("[null,{'score':3.0}]"),
              Json.quoted("[{'score':1.0,'prefetch':[{'score':null}]},null]"));
    }
    assertThat(status("POST", QUERY, request.formatted("[1]"))).isEqualTo(400);
    assertThat(status("POST", QUERY, request.formatted("[1,-1]"))).isEqualTo(400);

    var fused =
        """
        'prefetch':[{'limit':1},{'limit':2}],'query':{'dbsf':{'weights':[1,4]}},
        'with_prefetch_scores':{'enable':true}\
        """;
    var hit = grpc("Points/Query", fused).at("/result/1");
    assertThat(hit.path("score").asDouble()).isEqualTo(2);
    assertThat(hit.path("prefetch")).isEqualTo(Json.quoted("[{},{'unscored':{}}]"));
  }

  private void onlyTheFaultyQueriesOfABatchFail() {
    var batch =
        """
        {'on_error':'%s','searches':[{'query':77},{'query':[1,2]},{'limit':2,'with_payload':true},
         {'query':1,'lookup_from':{'collection':'none'}},
         {'prefetch':{},'query':{'formula':'user'}}]}\
        """;
    var results = ok("POST", QUERY + "/batch", batch.formatted("fail_query"));

    assertThat(results)
        .map(one -> one.at("/error/code").asText())
        .containsExactly("point_not_found", "bad_request", "", "not_found", "bad_request");
    assertThat(results).map(one -> one.path("points").size()).containsExactly(0, 0, 2, 0, 0);
    assertThat(results.at("/0/error/point_id").asInt()).isEqualTo(77);
    assertThat(status("POST", QUERY + "/batch", batch.formatted("fail_batch"))).isEqualTo(404);
    var faulty = "'on_error':'FailQuery','query_points':[{'query':{'nearest':{'id':{'num':77}}}}]";
    var error = grpc("Points/QueryBatch", faulty).at("/result/0/error");
    assertThat(error.path("code").asText()).isEqualTo("PointNotFound");
    assertThat(error.at("/point_id/num").asInt()).isEqualTo(77);
  }

  private void theHeaviestDimensionsAreSearched() {
    var request =
        "{'query':{'indices':[0,3],'values':%s},'using':'%s','params':{'max_sparse_dims':%s}}";
    assertThat(ids(request.formatted("[1,-2]", "t", 1))).containsExactly(3);
    assertThat(ids(request.formatted("[1,1]", "t", 1))).hasSize(9);
    assertThat(ids(request.formatted("[1,1]", "s", 1))).as("after IDF").containsExactly(3);
    assertThat(status("POST", QUERY, request.formatted("[1,1]", "t", 0))).isEqualTo(422);
    assertThat(status("POST", QUERY, request.formatted("[1,1]", "t", "1,'exact':true")))
        .isEqualTo(422);
    assertThat(grpc("Points/Query", "'params':{'max_sparse_dims':1,'exact':true}").toString())
        .contains("together with `exact`");
  }

  private void customScoresMustExceedTheThreshold() {
    var query = "{'recommend':{'positive':[[0]],'strategy':'sum_scores'}}";
    assertThat(ids("{'query':%s,'score_threshold':-5}".formatted(query))).containsExactly(1, 2);
  }

  private void indexSettingsAreReportedWithWarnings() {
    grpc(
        "Collections/Update",
        """
        'rescoring_strategy':'RescoringByShard','hnsw_config':
        {'indexing_effort':'IndexingEffortHigh','indexing_algorithm':'IndexingAlgorithmHnsw'}\
        """);
    var info = ok("GET", COLLECTION, "");
    assertThat(info.at("/config/hnsw_config/ef_construct").asInt()).isEqualTo(200);
    assertThat(info.at("/config/hnsw_config/indexing_algorithm").asText()).isEqualTo("hnsw");
    assertThat(info.at("/config/rescoring_strategy").asText()).isEqualTo("by_shard");
    assertThat(info.path("warnings")).singleElement().asString().contains("rescoring_strategy");

    ok("PATCH", COLLECTION, "{'hnsw_config':{'ef_construct':77},'rescoring_strategy':'auto'}");
    ok("PATCH", COLLECTION, "{'hnsw_config':{'indexing_effort':'low'}}");
    info = grpc("Collections/Get", "").path("result");
    assertThat(info.at("/config/hnsw_config/ef_construct").asInt()).isEqualTo(77);
    assertThat(info.at("/config/hnsw_config/indexing_effort").asText()).endsWith("Low");
    assertThat(info.path("config").has("rescoring_strategy")).isFalse();
    assertThat(info.path("warnings")).singleElement().asString().contains("indexing_effort");
    assertThat(status("PUT", "/cluster/settings/shared_indexing", "{'enabled':true}"))
        .isEqualTo(501);
  }

  private void readsMustSelectTenants() {
    grpc(
        "Collections/Update", "'strict_mode_config':{'enabled':true,'require_tenant_filter':true}");
    assertThat(ids("{}")).as("without a tenant index").hasSize(9);
    ok(
        "PUT",
        COLLECTION + "/index?wait=true",
        "{'field_name':'user','field_schema':{'type':'keyword','is_tenant':true}}");

    var request = "{'key':'user','group_by':'user','filter':%s}";
    for (var read :
        List.of(
            "/facet",
            "/points/scroll",
            "/points/count",
            "/points/query",
            "/points/query/groups",
            "/points/search/matrix/pairs")) {
      var selecting = "{'must':{'key':'user','match':{'any':['u1']}}}";
      ok("POST", COLLECTION + read, request.formatted(selecting));
      for (var filter :
          List.of(
              "null",
              "{'should':{'key':'user','match':{'value':'u1'}}}",
              "{'must':{'key':'other','match':{'value':'u1'}}}",
              "{'must':{'key':'user','match':{'except':['u1']}}}",
              "{'must':{'key':'user','match':{'value':'u1'},'range':{'gte':0}}}")) {
        assertThat(cluster.peer(0).post(COLLECTION + read, request.formatted(filter)).text())
            .as("%s %s", read, filter)
            .contains("Tenant filter required");
      }
    }
    assertThat(status("POST", QUERY + "/batch", "{'on_error':'fail_query','searches':[{}]}"))
        .isEqualTo(400);
    assertThat(ok("POST", COLLECTION + "/points", "{'ids':[1,2]}")).hasSize(2);
  }

  private void equalReplicasShareAGeneration() {
    ok(
        "PUT",
        "/collections/r",
        "{'shard_number':1,'replication_factor':3,'write_consistency_factor':3}");
    var generations = new HashSet<JsonNode>();
    for (int writes = 1; writes <= 2; writes++) {
      ok("PUT", "/collections/r/points?wait=true", "{'points':[{'id':1,'vector':{}}]}");
      var local = ok("GET", "/telemetry?details_level=3", "").at("/collections/collections/1");
      var history = local.at("/shards/0/local/history");

      assertThat(local.at("/config/rescoring_strategy").asText()).isEqualTo("auto");
      assertThat(history.path("version").asInt()).isEqualTo(writes);
      var replicas = ok("GET", "/cluster/telemetry?details_level=3", "").at("/collections/r");
      assertThat(replicas.findValues("history")).containsExactly(history, history, history);
      generations.add(history.at("/generations/0/id"));
    }
    assertThat(generations).hasSize(2);
  }

  private void snapshotCallsNeedNotWait() {
    assertThat(grpc("Snapshots/Create", "'wait':false").fieldNames())
        .toIterable()
        .containsExactly("time");
    var name = awaitSnapshots(1).at("/0/name").asText();
    grpc("Snapshots/Delete", "'wait':false,'snapshot_name':'" + name + "'");
    awaitSnapshots(0);
  }

  private JsonNode awaitSnapshots(int count) {
    return cluster.await(
        count + " snapshots",
        () -> ok("GET", COLLECTION + "/snapshots", ""),
        all -> all.size() == count);
  }

  private List<Integer> ids(String query) {
    return ok("POST", QUERY, query).findValues("id").stream().map(JsonNode::asInt).toList();
  }

  private JsonNode grpc(String method, String fields) {
    var names = method.split("/", 2);
    try (var target = new GrpcTarget(cluster.peer(0).process().grpcPort())) {
      var request =
          Json.quoted("{'collection_name':'c'" + (fields.isEmpty() ? "" : ",") + fields + "}");
      return target.call("qdrant." + names[0], names[1], request).body();
    }
  }

  private JsonNode ok(String method, String path, String body) {
    return cluster.peer(0).call(method, path, body);
  }

  private int status(String method, String path, String body) {
    return cluster.peer(0).send(method, path, body).status();
  }
}
