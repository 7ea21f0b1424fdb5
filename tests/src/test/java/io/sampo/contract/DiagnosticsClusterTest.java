package io.sampo.contract;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.grpc.Metadata;
import io.qdrant.client.PointIdFactory;
import io.qdrant.client.QueryFactory;
import io.qdrant.client.VectorsFactory;
import io.qdrant.client.grpc.Points.PointStruct;
import io.qdrant.client.grpc.Points.QueryPoints;
import io.sampo.harness.GrpcClients;
import io.sampo.harness.Json;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the diagnostic endpoints on two peers, each with one shard, against the OpenAPI schemas.
 */
@Timeout(300)
class DiagnosticsClusterTest {
  private static final String COLLECTION = "/collections/c";
  private static final int POINTS = 300;
  private static final int DIMENSION = 2;

  /** Very short vectors are not quantized, because that would save no space. */
  private static final int QUANTIZED_DIMENSION = 64;

  @AutoClose private static LocalCluster cluster;
  private static Peer peer;
  private static OpenApiValidator schemas;

  @BeforeAll
  static void start(@TempDir Path folder) {
    cluster = LocalCluster.direct(folder, 2);
    cluster.set("audit.enabled", "true").set("service.slow_query_secs", "0").start();
    peer = cluster.peer(0);
    schemas = new OpenApiValidator(peer.get("/openapi.json").json());
    ok(
        "PUT",
        COLLECTION,
        "{'vectors':{'size':2,'distance':'Dot','on_disk':true},'sparse_vectors':{'s':{}},'shard_number':2,'replication_factor':1}");
    ok("PUT", COLLECTION + "/index?wait=true", "{'field_name':'k','field_schema':'keyword'}");
    ok("PUT", COLLECTION + "/points?wait=true", points(DIMENSION));
  }

  private static String points(int dimension) {
    var random = new Random(1);
    return Json.points(
        0,
        POINTS,
        id ->
            "{'id':%d,'vector':%s,'payload':{'k':'private'}}"
                .formatted(id, random.ints(dimension, 0, 10).boxed().toList()));
  }

  @Test
  void localReadsSeeOneReplica() {
    var local = ok("GET", COLLECTION + "/cluster", "").at("/local_shards/0");
    int shard = local.path("shard_id").asInt();
    int stored = local.path("points_count").asInt();
    var path = COLLECTION + "/shards/" + shard + "/points";

    assertThat(stored).isStrictlyBetween(0, POINTS);
    assertThat(ok("POST", path, "{'ids':" + IntStream.range(0, POINTS).boxed().toList() + "}"))
        .hasSize(stored);
    assertThat(ok("POST", path + "/scroll", "{'limit':5000}").path("points")).hasSize(stored);
    assertThat(ok("POST", path + "/count", ownedBy(shard)).path("count").asInt()).isEqualTo(stored);
    assertThat(ok("POST", path + "/scroll", ownedBy(1 - shard)).path("points")).isEmpty();
    assertThat(peer.post(path + "/count", ownedBy(2)).status()).isEqualTo(400);
    assertThat(peer.post(COLLECTION + "/shards/2/points/count", "{}").status()).isEqualTo(404);
    assertThat(cluster.peer(1).post(path + "/count", "{}").status()).isEqualTo(500);
  }

  private static String ownedBy(int shard) {
    return "{'hash_ring_filter':{'expected_shard_id':" + shard + "}}";
  }

  @Test
  void theOverviewCoversAllPeers() {
    var overview =
        cluster.await(
            "both reports and the coordinator",
            () ->
                Optional.of(ok("GET", "/cluster/overview", ""))
                    .filter(all -> all.at("/collections/0/points_count").asInt() == POINTS)
                    .filter(all -> all.hasNonNull("coordinator")));
    var host = cluster.coordinatorsHost().get("/cluster").result();
    assertThat(overview.path("coordinator")).isEqualTo(host.path("peer_id"));
    assertThat(overview.findValues("disk_total_bytes"))
        .hasSize(2)
        .allMatch(bytes -> bytes.asLong() > 0);
    assertThat(ok("GET", "/cluster/events", "").findValuesAsText("message"))
        .contains("Collection c was created");
    assertThat(ok("GET", "/cluster/events?limit=1", "").path("events")).hasSize(1);
    assertThat(ok("GET", "/access", "").path("auth_required").asBoolean(true)).isFalse();
  }

  @Test
  void theHistoryIncludesTheRequestsOfOtherPeers() {
    cluster.peer(1).put("/collections/none/points", "{}");
    cluster.awaitTrue(
        "the failed write",
        () ->
            ok("GET", "/telemetry/history", "").findValues("write").stream()
                .anyMatch(rates -> rates.path("errors_per_sec").asDouble() > 0));
  }

  @Test
  void memoryIsSummedOverAllPeers() {
    var report = ok("GET", COLLECTION + "/memory", "");

    var vectors = report.at("/vectors/0/storage");
    int bytes = POINTS * DIMENSION * Float.BYTES;
    assertThat(vectors.path("disk_bytes").asInt()).isEqualTo(bytes);
    assertThat(vectors.path("cached_bytes").asInt()).isBetween(1, bytes);
    assertThat(vectors.path("expected_cache_bytes").asInt()).isZero();
    assertThat(report.findValuesAsText("name")).containsExactly("", "s", "k");
    assertThat(report.at("/payload_index/0/usage/ram_bytes").asInt()).isPositive();
    assertThat(peer.get("/collections/none/memory").status()).isEqualTo(404);
  }

  @Test
  void memoryOfAnIndexedCollectionAddsUpToItsFiles() {
    var path = "/collections/indexed";
    ok(
        "PUT",
        path,
        """
        {'vectors': {'size': %d, 'distance': 'Dot', 'on_disk': true}, 'shard_number': 1,
         'replication_factor': 1,
         'optimizers_config': {'indexing_threshold': 1}, 'hnsw_config': {'m': 4, 'ef_construct': 8},
         'quantization_config': {'scalar': {'type': 'int8'}}}
        """
            .formatted(QUANTIZED_DIMENSION));
    ok("PUT", path + "/index?wait=true", "{'field_name':'k','field_schema':'keyword'}");
    ok("PUT", path + "/points?wait=true", points(QUANTIZED_DIMENSION));
    cluster.awaitTrue(
        "an index", () -> ok("GET", path, "").path("indexed_vectors_count").asInt() == POINTS);

    var report = ok("GET", path + "/memory", "");

    assertThat(List.of("/vectors/0/index", "/vectors/0/quantized", "/payload_index/0/usage"))
        .allMatch(part -> report.at(part + "/disk_bytes").asInt() > 0);
    // A flush or a merge may change the files between the two requests.
    cluster.awaitTrue(
        "the same size in the metrics",
        () -> {
          var line =
              "sampo_collection_disk_bytes{id=\"indexed\"} %s.0"
                  .formatted(ok("GET", path + "/memory", "").at("/total/disk_bytes"));
          return cluster.peers().stream()
              .flatMap(each -> each.get("/metrics").text().lines())
              .anyMatch(line::equals);
        });
  }

  @Test
  void slowRequestsCoverRestAndGrpcWithoutStoredData() throws Exception {
    ok("PUT", "/collections/g", "{'vectors':{'size':2,'distance':'Dot'}}");
    try (var client = GrpcClients.official(peer.process().grpcPort())) {
      var point =
          PointStruct.newBuilder()
              .setId(PointIdFactory.id(1))
              .setVectors(VectorsFactory.vectors(1f, 2f));
      client.upsertAsync("g", List.of(point.build())).get();
      for (int i = 0; i < 2; i++) {
        ok("POST", COLLECTION + "/points/query", "{'query':[1," + i + "],'limit':7}");
        var query = QueryPoints.newBuilder().setCollectionName("c").setLimit(7);
        client.queryAsync(query.setQuery(QueryFactory.nearest(1f, (float) i)).build()).get();
      }
    }

    assertThat(ok("GET", "/profiler/slow_requests?request=query&limit=100", "").path("requests"))
        .filteredOn(entry -> entry.path("request_body").path("limit").asInt() == 7)
        .hasSize(2)
        .allSatisfy(entry -> {
          assertThat(entry.path("approx_count").asInt()).isEqualTo(2);
          assertThat(entry.path("request_body").toString()).contains("<2 numbers>");
          assertThat(peersOf(entry.path("explain"), "segment")).hasSize(2);
        });
    assertThat(ok("GET", "/profiler/slow_requests?request=update", "").toString())
        .contains("<292 more>", "<1 points>")
        .doesNotContain("private");
  }

  private static List<JsonNode> steps(JsonNode profile, String name) {
    var all = new ArrayList<>(List.of(profile.path("root")));
    for (int i = 0; i < all.size(); i++) {
      all.get(i).path("steps").forEach(all::add);
    }
    return all.stream().filter(step -> step.path("name").asText().equals(name)).toList();
  }

  private static Set<Long> peersOf(JsonNode profile, String name) {
    return steps(profile, name).stream()
        .map(step -> step.path("peer").asLong())
        .collect(Collectors.toSet());
  }

  private static JsonNode explain(String path, String body) {
    var target = COLLECTION + path + "?wait=true&explain=true";
    ok("POST", target, body);
    return peer.post(target, body).json().path("explain");
  }

  @Test
  void explainsTheStagesAndSegmentsOfBothPeers() {
    var filter =
        "{'must_not':{'key':'other','match':{'value':'hidden'}},'must':{'key':'k','match':{'value':'private'}}}";
    var profile =
        explain(
            "/points/query",
            "{'prefetch':[{'query':[1,2],'filter':"
                + filter
                + "},{'query':[2,1]}],'query':{'fusion':'rrf'},'with_payload':true}");

    var fusion = steps(profile, "fusion").getFirst();
    assertThat(fusion.path("steps"))
        .extracting(step -> step.path("name").asText())
        .containsExactly("nearest", "nearest");
    assertThat(peersOf(profile, "segment")).hasSize(2);
    assertThat(
            steps(profile, "segment").stream()
                .mapToLong(step -> step.at("/details/actual_rows").asLong())
                .sum())
        .isEqualTo(2 * POINTS);
    assertThat(profile.path("advice"))
        .filteredOn(advice -> advice.path("code").asText().equals("missing_index"))
        .singleElement()
        .asString()
        .contains("`other`", "keyword");
    assertThat(profile.toString()).doesNotContain("private", "hidden");
    assertThat(peer.post(COLLECTION + "/points/query", "{}").text()).doesNotContain("explain");
    assertThat(peer.post(COLLECTION + "/points/query?explain=1", "{}").status()).isEqualTo(400);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          /points/search | {'vector':[1,2],'limit':3} | replica
          /points/query/batch | {'searches':[{'query':[1,2]},{'query':{'sample':'random'}}]} | segment
          /points/query/groups | {'query':[1,2],'group_by':'k','limit':1} | segment
          /points/query | {'query':{'recommend':{'positive':[1],'strategy':'best_score'}}} | segment
          /points/search/matrix/pairs | {'sample':20} | replica
          /points/scroll | {'limit':2000,'with_vector':true} | segment
          /points/count | {} | segment
          /facet | {'key':'k'} | segment
          /points | {'ids':[1,2,3,4,5,6,7,8,9]} | replica
          /points/payload/delete | {'keys':['absent'],'filter':{}} | store
          """)
  void explainsEveryKindOfRequestOnBothPeers(String path, String body, String step) {
    assertThat(peersOf(explain(path, body), step)).hasSize(2);
  }

  @Test
  void eachPeerMeasuresTheRecallOfItsOwnShard() {
    cluster.awaitTrue(
        "a sample on each peer",
        () -> {
          ok("POST", COLLECTION + "/points/query", "{'query':[1,2]}");
          return !ok("GET", COLLECTION + "/recall", "").path("searches").isEmpty()
              && cluster.peer(1).get(COLLECTION + "/recall").text().contains("\"recall\":1.0");
        });
  }

  @Test
  void explainsAGrpcCallInItsTrailer() throws Exception {
    var trailers = new AtomicReference<Metadata>();
    var explain = GrpcClients.headers("x-sampo-explain", "true");
    try (var client =
        GrpcClients.official(
            peer.process().grpcPort(), explain, GrpcClients.keepTrailers(trailers))) {
      var query =
          QueryPoints.newBuilder().setCollectionName("c").setQuery(QueryFactory.nearest(1f, 2f));
      assertThat(client.queryAsync(query.build()).get()).hasSize(10);
    }

    var profile =
        Json.MAPPER.readTree(
            Objects.requireNonNull(trailers.get()).get(GrpcClients.key("x-sampo-explain")));
    assertThat(peersOf(profile, "segment")).hasSize(2);
  }

  @Test
  void auditEntriesOfAllPeersAreMergedNewestFirst() {
    peer.get("/collections/audited");
    cluster.peer(1).get("/collections/audited/exists");
    var query =
        "{'time_from':'2020-01-01T00:00:00+02:00','time_to':null,'filters':{'collection':'audited'}}";

    cluster.awaitTrue(
        "both entries", () -> ok("POST", "/audit/logs", query).path("entries").size() == 2);
    assertThat(ok("POST", "/audit/logs", query).findValuesAsText("status"))
        .containsExactly("200", "404");
    assertThat(ok("POST", "/audit/logs", "{'limit':1}").path("entries")).hasSize(1);
    assertThat(peer.post("/audit/logs", "{'limit':10001}").status()).isEqualTo(422);
    assertThat(peer.post("/audit/logs", "{'filters':{'x':'y'}}").status()).isEqualTo(400);
  }

  @Test
  void loggingChangesButItsFileDoesNot(@TempDir Path other) {
    var before = ok("GET", "/logger", "");
    peer.post("/logger", "{'format':'json','on_disk':{'log_level':'loud'}}").require(400);
    assertThat(ok("GET", "/logger", "")).isEqualTo(before);

    ok(
        "POST",
        "/logger",
        "{'log_level':'info,x=debug','on_disk':{'enabled':true,'format':'json','log_file':'%s'}}"
            .formatted(other.resolve("log")));

    assertThat(peer.logs("console INFO,x=DEBUG")).isTrue();
    assertThat(Path.of(before.at("/on_disk/log_file").asText()))
        .content()
        .contains("\"message\":\"Logging changed");
    assertThat(other).isEmptyDirectory();
    ok("POST", "/logger", before.toString());
    assertThat(ok("GET", "/logger", "")).isEqualTo(before);
  }

  @Test
  void stackTracesAreServedAndTheNativeProfilerIsNot() {
    assertThat(ok("GET", "/stacktrace", "").toString())
        .contains("sampo-flushes-0", "DiagnosticRoutes.java:");
    assertThat(peer.send("PATCH", "/debugger", "{}").status()).isEqualTo(501);
  }

  private static JsonNode ok(String method, String path, String body) {
    var response = peer.send(method, path, body).require(200);
    assertThat(
            schemas.violation(method, path, new OracleResponse("200", response.json(), Map.of())))
        .isEmpty();
    return response.result();
  }
}
