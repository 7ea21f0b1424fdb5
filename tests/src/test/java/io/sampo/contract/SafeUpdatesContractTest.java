package io.sampo.contract;

import static io.qdrant.client.PointIdFactory.id;
import static io.qdrant.client.ValueFactory.value;
import static io.qdrant.client.VectorsFactory.namedVectors;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.qdrant.client.grpc.Points.PointStruct;
import io.qdrant.client.grpc.Points.UpdateMode;
import io.qdrant.client.grpc.Points.UpsertPoints;
import io.sampo.harness.GrpcClients;
import io.sampo.harness.Request;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests conditions and idempotency keys over REST and gRPC. In JSON, ' stands for ". */
class SafeUpdatesContractTest {
  private static final String KEY = "Idempotency-Key";
  private static final String REQUIRE = "Sampo-Require-Change";
  private static final int CHANGED_FIELD = 1000;

  @TempDir private static Path folder;
  @AutoClose private static SampoProcess server;

  @BeforeAll
  static void start() {
    server = SampoProcess.start(folder);
  }

  @Test
  void countsChangedPointsOfAllShards() {
    var collection = Collection.create("counted");
    for (int id = 0; id < 10; id++) {
      assertThat(collection.upsert(200, point(id, "upsert"), REQUIRE, "true").has("changed"))
          .isFalse();
    }

    for (var wait : List.of("true", "false")) {
      var all = "{'payload': {'a': 1}, 'filter': {}}";
      assertThat(
              collection.call(200, "POST /points/payload?wait=" + wait, all).at("/result/changed"))
          .hasToString("10");
    }
    assertThat(collection.upsert(200, point(1, "insert_only")).path("changed")).hasToString("0");
    collection.upsert(409, point(1, "insert_only"), REQUIRE, "true");
    collection.upsert(409, point(10, "update_only"), REQUIRE, "true");
  }

  @Test
  void listedPointThatDoesNotExistIsNotCounted() {
    var collection = new Collection("listed");
    collection.call(200, "PUT ", "{'sparse_vectors': {'s': {}}}");
    collection.upsert(200, point(1, "upsert"));
    var delete = "{'points': [1, 2], 'filter': {'must': [{'has_id': [1]}]}, 'vector': ['s']}";

    assertThat(collection.call(200, "POST /points/vectors/delete", delete).at("/result/changed"))
        .hasToString("1");
  }

  @Test
  void grpcReportsConditionsAndSharesKeysWithRest() throws Exception {
    var collection = Collection.create("both");
    assertThat(collection.insertOverGrpc(1, REQUIRE, "true", KEY, "k")).isEqualTo(1);
    assertThat(collection.insertOverGrpc(1)).isZero();
    assertThatThrownBy(() -> collection.insertOverGrpc(1, REQUIRE, "true"))
        .hasMessageStartingWith("FAILED_PRECONDITION: Condition not met");
    assertThatThrownBy(() -> collection.insertOverGrpc(2, KEY, "two words"))
        .hasMessageStartingWith("INVALID_ARGUMENT");
    collection.deleteAll();

    assertThat(collection.insertOverGrpc(1, REQUIRE, "true", KEY, "k")).isEqualTo(1);
    assertThat(collection.upsert(200, point(1, "insert_only"), KEY, "k").path("changed"))
        .hasToString("1");
    assertThat(collection.count()).isZero();
  }

  @Test
  void batchStopsAtAFailedConditionAndIsNotRepeated() {
    var collection = Collection.create("batch");
    var batch =
        "{'operations': [{'upsert': %s}, {'upsert': %s}, {'upsert': %s}]}"
            .formatted(point(1, "insert_only"), point(1, "insert_only"), point(2, "upsert"));

    var first = collection.call(409, "POST /points/batch", batch, REQUIRE, "true", KEY, "k");
    assertThat(first.at("/status/error").asText()).contains("operations[1]");
    collection.deleteAll();

    var again = collection.call(409, "POST /points/batch", batch, REQUIRE, "true", KEY, "k");
    assertThat(again.path("status")).isEqualTo(first.path("status"));
    assertThat(collection.count()).isZero();
  }

  @Test
  void keyBelongsToOneUpdateOfOneCollection() {
    var one = Collection.create("one");
    var other = Collection.create("other");
    var transfer = "{'points': [{'id': 1, 'vector': {}, 'payload': {%s}}]}";
    one.upsert(200, transfer.formatted("'from': 1, 'to': 2"), KEY, "k");

    one.upsert(200, transfer.formatted("'to': 2, 'from': 1"), KEY, "k");
    one.upsert(400, transfer.formatted("'from': 2, 'to': 1"), KEY, "k");
    one.call(400, "POST /points/delete", "{'points': [1]}", KEY, "k");
    other.upsert(200, point(1, "upsert"), KEY, "k");

    assertThat(one.count()).isEqualTo(1);
    assertThat(other.count()).isEqualTo(1);
  }

  @Test
  void keyBelongsToOneWholeBatch() {
    var collection = Collection.create("whole");
    var first = "{'upsert': %s}".formatted(point(1, "upsert"));
    var second = "{'upsert': %s}".formatted(point(2, "upsert"));
    var delete = "{'delete': {'points': [1, 2]}}";
    collection.batch(200, "batch", first, second);
    collection.upsert(200, point(1, "upsert"), KEY, "single");

    collection.batch(400, "batch", first, second, delete);
    collection.batch(400, "batch", first);
    collection.batch(400, "single", delete);
    collection.call(400, "POST /points/delete?wait=true", "{'points': [2]}", KEY, "batch");

    collection.batch(200, "batch", first, second);
    assertThat(collection.count()).isEqualTo(2);
  }

  @Test
  void limitsDoNotRejectTheRepetitionOfAStoredUpdate() {
    var collection = Collection.create("limited");
    var two = "{'points': [{'id': 1, 'vector': {}}, {'id': 2, 'vector': {}}]}";
    var operation = "{'upsert': %s}".formatted(two);
    collection.upsert(200, two, KEY, "single");
    collection.batch(200, "batch", operation, operation);

    var statuses = new TreeMap<String, Integer>();
    statuses.put("'max_points_count': 1", 400);
    statuses.put("'upsert_max_batchsize': 1", 400);
    statuses.put("'write_rate_limit': 1, 'upsert_max_batchsize': 2", 429);
    for (var limit : statuses.entrySet()) {
      collection.call(
          200, "PATCH ", "{'strict_mode_config': {'enabled': true, %s}}".formatted(limit.getKey()));
      int status = limit.getValue();

      collection.upsert(200, two, KEY, "single");
      collection.batch(200, "batch", operation, operation);

      collection.upsert(status, two);
      collection.upsert(status, two, KEY, "new");
      collection.upsert(status, two.replace('2', '3'), KEY, "single");
      collection.batch(status, "batch", operation, operation, operation);
    }
    assertThat(collection.count()).isEqualTo(2);
  }

  @Test
  void repeatsAStoredUpdateAfterItsVectorWasDeleted() {
    var collection = Collection.create("reshaped");
    collection.call(200, "PUT /vectors/v?wait=true", "{'dense': {'size': 1, 'distance': 'Dot'}}");
    var points = "{'points': [{'id': 1, 'vector': {'v': [1]}}]}";
    var operation = "{'upsert': %s}".formatted(points);
    collection.upsert(200, points, KEY, "single");
    collection.batch(200, "batch", operation, operation);
    collection.call(200, "DELETE /vectors/v?wait=true", "");
    collection.deleteAll();

    collection.upsert(200, points, KEY, "single");
    collection.batch(200, "batch", operation, operation);

    collection.upsert(400, points, KEY, "new");
    collection.batch(400, "newer", operation);
    assertThat(collection.count()).isZero();
  }

  @Test
  void forksAndRestoredCollectionsKnowNoKeys() {
    var source = Collection.create("template");
    source.upsert(200, point(1, "upsert"), KEY, "k");
    source.deleteAll();
    var file = source.snapshot();
    var fork = new Collection("fork");
    fork.call(200, "PUT ", "{'metadata': {'sampo_fork_of': 'template'}}");
    var restored = new Collection("restored");
    // The snapshot's files lack this index, so its points are written instead.
    var indexed = Collection.create("indexed");
    indexed.call(200, "PUT /index?wait=true", "{'field_name': 'a', 'field_schema': 'integer'}");
    indexed.upsert(200, point(1, "upsert"), KEY, "k");
    for (var target : List.of(restored, indexed)) {
      target.call(200, "PUT /snapshots/recover", "{'location': '%s'}".formatted(file.toUri()));
    }

    for (var copy : List.of(fork, restored, indexed)) {
      copy.upsert(200, point(1, "upsert"), KEY, "k");
      assertThat(copy.count()).as(copy.name()).isEqualTo(1);
    }
  }

  /** A payload index that the backup lacks makes the restore write its points. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void restoreBringsBackTheKeysOfTheBackup(boolean byWrites) {
    var collection = Collection.create("own-" + byWrites);
    collection.upsert(200, point(1, "upsert"), KEY, "before");
    collection.deleteAll();
    var file = collection.snapshot();
    collection.upsert(200, point(2, "upsert"), KEY, "after");
    if (byWrites) {
      collection.call(
          200, "PUT /index?wait=true", "{'field_name': 'a', 'field_schema': 'integer'}");
    }
    collection.call(200, "PUT /snapshots/recover", "{'location': '%s'}".formatted(file.toUri()));

    collection.upsert(200, point(1, "upsert"), KEY, "before");
    assertThat(collection.count()).isZero();
    collection.upsert(200, point(2, "upsert"), KEY, "after");
    assertThat(collection.count()).isOne();
  }

  @Test
  void deletionThatListsPointsChangesOnlyThoseThatMatchItsFilter() {
    var collection = Collection.create("filtered_list");
    collection.upsert(200, point(1, "upsert"));
    var both = "{'points': [1], 'filter': {'must': [{'has_id': [%d]}]}}";

    collection.call(409, "POST /points/delete?wait=true", both.formatted(2), REQUIRE, "true");
    assertThat(collection.count()).isEqualTo(1);

    var response =
        collection.call(200, "POST /points/delete?wait=true", both.formatted(1), REQUIRE, "true");
    assertThat(response.at("/result/changed")).hasToString("1");
    assertThat(collection.count()).isZero();
  }

  @Test
  @Tag("long")
  void repetitionAfterACrashGetsTheFirstOutcome() {
    var collection = Collection.create("crashed");
    collection.upsert(200, point(1, "insert_only"), KEY, "k");
    collection.deleteAll();

    server.kill();
    server.start();

    var again = collection.upsert(200, point(1, "insert_only"), KEY, "\"k\"", REQUIRE, "true");
    assertThat(again.path("changed")).hasToString("1");
    assertThat(collection.count()).isZero();
  }

  private static String point(int id, String mode) {
    return "{'points': [{'id': %d, 'vector': {}, 'payload': {'a': 0}}], 'update_mode': '%s'}"
        .formatted(id, mode);
  }

  /** Sends requests to one collection. Headers are given as names and values in turn. */
  private record Collection(String name) {
    static Collection create(String name) {
      var collection = new Collection(name);
      collection.call(200, "PUT ", "{'vectors': {}, 'shard_number': 2}");
      return collection;
    }

    JsonNode call(int status, String route, String body, String... headers) {
      var parts = route.split(" ", 2);
      var request = Request.of(parts[0], "/collections/" + name + parts[1], body);
      for (int i = 0; i < headers.length; i += 2) {
        request = request.header(headers[i], headers[i + 1]);
      }
      return server.send(request).require(status).json();
    }

    JsonNode upsert(int status, String body, String... headers) {
      return call(status, "PUT /points?wait=true", body, headers).path("result");
    }

    void batch(int status, String key, String... operations) {
      var body = "{'operations': [%s]}".formatted(String.join(", ", operations));
      call(status, "POST /points/batch?wait=true", body, KEY, key);
    }

    void deleteAll() {
      call(200, "POST /points/delete?wait=true", "{'filter': {}}");
    }

    /** Takes a snapshot, and returns its file. */
    Path snapshot() {
      var created = call(200, "POST /snapshots", "").at("/result/name").asText();
      return server.snapshots().resolve(name).resolve(created);
    }

    long count() {
      return call(200, "POST /points/count", "{'exact': true}").at("/result/count").asLong();
    }

    /** Returns {@code changed}, which is an unknown field in the official client's messages. */
    long insertOverGrpc(int id, String... headers) {
      var request =
          UpsertPoints.newBuilder()
              .setCollectionName(name)
              .setWait(true)
              .setUpdateMode(UpdateMode.InsertOnly)
              .addPoints(
                  PointStruct.newBuilder()
                      .setId(id(id))
                      .setVectors(namedVectors(Map.of()))
                      .putPayload("a", value(0)))
              .build();
      try (var client = GrpcClients.official(server.grpcPort(), GrpcClients.headers(headers))) {
        var result = GrpcClients.done(client.grpcClient().points().upsert(request)).getResult();
        return result.getUnknownFields().getField(CHANGED_FIELD).getVarintList().getFirst();
      }
    }
  }
}
