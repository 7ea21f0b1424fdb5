package io.sampo.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that copies of a collection equal it, whatever has changed since. In JSON, ' is a double
 * quote.
 */
@Timeout(300)
@Tag("extended")
class CopyFidelityTest {
  private static final List<String> DATATYPES =
      List.of("float32", "float16", "uint8", "turbo4", "turbo8", "turbo16");
  private static final String PLAIN = "{'size': 2, 'distance': 'Dot'}";

  @TempDir static Path folder = Path.of(".");
  private static TestSite site = new TestSite(folder, 0);

  private final SplittableRandom random = new SplittableRandom(1);

  @BeforeAll
  static void start() throws Exception {
    site = new TestSite(folder.resolve("site"), 1);
    site.enableCluster();
    site.start();
  }

  @AfterAll
  static void stop() {
    site.close();
  }

  @Test
  void everyCopyOfACosineVectorHasTheSameBits() throws Exception {
    var cosine = "{'size': 70, 'distance': 'Cosine', 'datatype': '%s'";
    site.call(
        "PUT /collections/bits",
        "{'shard_number': 1, 'vectors': "
            + eachDatatype(
                type -> cosine.formatted(type) + "}",
                type ->
                    cosine.formatted(type) + ", 'multivector_config': {'comparator': 'max_sim'}}")
            + "}");
    upsert(
        "bits",
        0,
        40,
        () -> eachDatatype(_ -> vector(70), _ -> "[" + vector(70) + ", " + vector(70) + "]"));
    var before = site.points("bits");
    var backup = backup("bits");

    site.call(
        "PUT /collections/bits/index?wait=true", "{'field_name': 'a', 'field_schema': 'bool'}");
    restore(backup);
    assertThat(site.points("bits")).as("restored by writes").isEqualTo(before);

    for (var format : List.of("jsonl", "parquet")) {
      var file = folder.resolve("bits." + format).toString();
      site.sampo("export", "bits", file).assertExit(0);
      site.sampo("load", file, "--collection", format).assertExit(0);
      assertThat(site.points(format)).as("loaded from " + format).isEqualTo(before);
    }

    var snapshot =
        folder.resolve("site/peer-0/snapshots/bits").resolve(snapshot("/collections/bits"));
    site.sampo("import", snapshot.toString(), "--as", "imported", "--yes").assertExit(0);
    assertThat(site.points("imported")).as("imported").isEqualTo(before);

    site.call("POST /collections/bits/cluster", "{'start_resharding': {'direction': 'up'}}");
    TestSite.await(() ->
        site.call("GET /collections/bits/cluster", "").path("resharding_operations").isEmpty());
    assertThat(site.points("bits")).as("resharded").isEqualTo(before);
  }

  private static String eachDatatype(UnaryOperator<String> single, UnaryOperator<String> multi) {
    return DATATYPES.stream()
        .map(type ->
            "'%s': %s, 'multi_%s': %s".formatted(type, single.apply(type), type, multi.apply(type)))
        .collect(Collectors.joining(", ", "{", "}"));
  }

  @Test
  void everyKindOfRestoreWorksAfterSettingsAndVectorsHaveChanged() {
    var at = "/collections/changed";
    site.call(
        "PUT " + at,
        "{'shard_number': 1, 'vectors': {'a': %s, 'b': %s}, 'sparse_vectors': {'s': {}}}"
            .formatted(PLAIN, PLAIN));
    site.call("PUT " + at + "/index?wait=true", "{'field_name': 'n', 'field_schema': 'integer'}");
    upsert(
        "changed",
        0,
        5,
        () ->
            "{'a': %s, 'b': %s, 's': {'indices': [1, 9], 'values': %s}}"
                .formatted(vector(2), vector(2), vector(2)));
    var before = site.points("changed");
    var backup = backup("changed");
    var whole = folder.resolve("site/peer-0/snapshots/changed").resolve(snapshot(at)).toUri();
    var shard = snapshot(at + "/shards/0");
    var options = "{'location': '%s', 'priority': 'snapshot'}";
    List<Runnable> restores =
        List.of(
            () -> restore(backup),
            () -> site.call("PUT " + at + "/snapshots/recover", options.formatted(whole)),
            () -> site.call("PUT " + at + "/shards/0/snapshots/recover", options.formatted(shard)));
    Runnable dropB = () -> site.call("DELETE " + at + "/vectors/b?wait=true", "");
    BiConsumer<String, String> add =
        (name, settings) ->
            site.call(
                "PUT " + at + "/vectors/" + name + "?wait=true", "{'dense': " + settings + "}");
    List<Runnable> changes =
        List.of(
            () -> site.call("PATCH " + at, "{'sparse_vectors': {'s': {'modifier': 'idf'}}}"),
            () ->
                site.call(
                    "PATCH " + at, "{'sparse_vectors': {'s': {'index': {'datatype': 'float16'}}}}"),
            () -> site.call("DELETE " + at + "/index/n?wait=true", ""),
            dropB,
            () -> {
              dropB.run();
              add.accept("b", PLAIN);
            },
            () -> {
              dropB.run();
              add.accept("b", "{'size': 2, 'distance': 'Dot', 'datatype': 'float32'}");
            },
            () -> add.accept("c", PLAIN));

    for (var change : changes) {
      for (var restore : restores) {
        site.call("POST " + at + "/points/delete?wait=true", "{'points': [1]}");
        change.run();
        restore.run();
        assertThat(site.points("changed"))
            .as("change %d", changes.indexOf(change))
            .isEqualTo(before);
      }
    }

    upsert("changed", 9, 10, () -> "{'b': [1, 2], 'c': [3, 4]}");
    dropB.run();
    add.accept("b", "{'size': 3, 'distance': 'Dot'}");
    assertThat(site.expect(400, "POST /backups/" + backup + "/restore", ""))
        .contains("its vectors differ: `b`");
  }

  @Test
  void aRestoreReturnsWhenItsPointsAreVisibleAndLeavesNoHiddenOnes() {
    var at = "/collections/deferred";
    site.call(
        "PUT " + at,
        "{'shard_number': 1, 'vectors': {'size': 64, 'distance': 'Dot'}, 'optimizers_config': {'indexing_threshold': 1, 'prevent_unoptimized': true}}");
    upsert("deferred", 0, 400, () -> vector(64));
    var before = site.points("deferred");
    var backup = backup("deferred");
    site.call("PUT " + at + "/index?wait=true", "{'field_name': 'a', 'field_schema': 'bool'}");

    upsert("deferred", 0, 400, () -> vector(64));
    restore(backup);
    assertThat(site.points("deferred")).isEqualTo(before);

    site.call("PATCH " + at, "{'optimizers_config': {'max_optimization_threads': 0}}");
    site.call("PUT " + at + "/points?wait=true&timeout=1", points(400, 500, () -> vector(64)));
    restore(backup);
    site.call("PATCH " + at, "{'optimizers_config': {'max_optimization_threads': 1}}");
    site.call("PUT /collections/deferred_fork", "{'metadata': {'sampo_fork_of': 'deferred'}}");
    assertThat(
            site.call("GET /collections/deferred_fork", "")
                .at("/update_queue/deferred_points")
                .asLong())
        .isZero();
    assertThat(site.points("deferred_fork")).isEqualTo(before);
  }

  @Test
  @Tag("long")
  void shardKeysKeepTheirReplicasShardsAndState() throws Exception {
    try (var east = new TestSite(folder.resolve("east"), 2);
        var west = new TestSite(folder.resolve("west"), 2)) {
      west.addRemote("EAST", east, TestSite.KEY);
      east.start();
      west.start();
      east.call(
          "PUT /collections/c",
          "{'vectors': " + PLAIN + ", 'sharding_method': 'custom', 'shard_number': 1}");
      for (var key :
          List.of(
              "'gold', 'replication_factor': 1",
              "'next', 'initial_state': 'Partial'",
              "'wide', 'shards_number': 3")) {
        east.call("PUT /collections/c/shards", "{'shard_key': " + key + "}");
      }
      east.call(
          "PUT /collections/c/points?wait=true",
          "{'shard_key': 'wide', 'points': [{'id': 1, 'vector': [1, 2]}]}");
      var all =
          Stream.concat(
                  Stream.of("gold Active", "next Partial"),
                  Stream.generate(() -> "wide Active").limit(3 * 2))
              .toList();
      assertThat(replicas(east, "c")).isEqualTo(all);
      var backup = east.call("POST /backups", "").path("name").asText();
      east.call("PATCH /collections/c", "{'metadata': {'sampo_changes': {'retain_sec': 600}}}");
      TestSite.await(() -> !east.call("GET /archives", "").at("/0/ranges").isEmpty());

      east.call("POST /restores", "{'collection': 'c', 'at': 'latest', 'as': 'moment'}");
      east.call("PUT /collections/fork", "{'metadata': {'sampo_fork_of': 'c'}}");
      east.call("PUT /collections/c/shards", "{'shard_key': 'late', 'replication_factor': 1}");
      var later = "{'collection': 'c', 'at': '" + Instant.now().plusMillis(1) + "', 'as': 'later'}";
      TestSite.await(() -> east.send("POST /restores", later, TestSite.KEY).statusCode() == 200);
      assertThat(replicas(east, "later")).filteredOn("late Active"::equals).hasSize(1);
      east.call("DELETE /collections/c", "");
      east.call("POST /backups/" + backup + "/restore", "");

      for (var copy : List.of("moment", "fork", "c")) {
        assertThat(replicas(east, copy)).as(copy).isEqualTo(all);
        assertThat(
                east.call(
                        "POST /collections/" + copy + "/points/count",
                        "{'shard_key': {'target': 'next', 'fallback': 'wide'}}")
                    .path("count")
                    .asInt())
            .isOne();
      }
      west.call("PUT /standby", "{'remote': 'east', 'collections': ['c']}");
      west.awaitEqual("c");
      assertThat(replicas(west, "c"))
          .isEqualTo(all.stream().filter(replica -> replica.endsWith("Active")).toList());
    }
  }

  private static List<String> replicas(TestSite cluster, String collection) {
    var info = cluster.call("GET /collections/" + collection + "/cluster", "");
    return Stream.concat(
            info.path("local_shards").valueStream(), info.path("remote_shards").valueStream())
        .map(replica -> replica.path("shard_key").asText() + " " + replica.path("state").asText())
        .sorted()
        .toList();
  }

  private String vector(int size) {
    return random.doubles(size, -3, 9).mapToObj(value -> (float) value).toList().toString();
  }

  private static String points(int from, int to, Supplier<String> vectors) {
    return IntStream.range(from, to)
        .mapToObj(
            id -> "{'id': %d, 'vector': %s, 'payload': {'n': %d}}".formatted(id, vectors.get(), id))
        .collect(Collectors.joining(", ", "{'points': [", "]}"));
  }

  private static void upsert(String collection, int from, int to, Supplier<String> vectors) {
    site.call("PUT /collections/" + collection + "/points?wait=true", points(from, to, vectors));
  }

  private static String backup(String collection) {
    return site.call("POST /backups", "{'collections': ['" + collection + "']}")
        .path("name")
        .asText();
  }

  private static String snapshot(String path) {
    return site.call("POST " + path + "/snapshots", "").path("name").asText();
  }

  private static void restore(String backup) {
    site.call("POST /backups/" + backup + "/restore", "");
  }
}
