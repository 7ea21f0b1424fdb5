package io.sampo.node;

import static io.sampo.node.QdrantFixtures.JSON;
import static io.sampo.node.QdrantFixtures.assertSamePoints;
import static io.sampo.node.QdrantFixtures.bytes;
import static io.sampo.node.QdrantFixtures.expected;
import static io.sampo.node.QdrantFixtures.patched;
import static io.sampo.node.QdrantFixtures.tar;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.cluster.control.ring.HashRing;
import io.sampo.storage.hash.Sha256;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ShardId;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Restores Qdrant's snapshots over REST. */
class QdrantRestoreTest {
  @TempDir static Path folder;

  private static StartedNode node;

  @BeforeAll
  static void start() throws Exception {
    node = StartedNode.start(folder, Map.of());
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static JsonNode call(String route, String body) throws Exception {
    var response = node.send(route, body.replace('\'', '"'), "Content-Type", "application/json");
    assertThat(response.statusCode()).as(route).isLessThan(500);
    return JSON.readTree(response.body());
  }

  private static JsonNode result(String route, String body) throws Exception {
    return call(route, body).required("result");
  }

  /** Returns "ok" or the error. */
  private static String recover(String target, byte[] archive, String options) throws Exception {
    var file = Files.createDirectories(folder.resolve("snapshots")).resolve("given");
    var body = "{'location': '" + Files.write(file, archive).toUri() + "'" + options + "}";
    var status = call("PUT /collections/" + target + "/snapshots/recover", body).get("status");
    assertThat(folder.resolve("snapshots/tmp/restores")).isEmptyDirectory();
    return status.path("error").asText(status.asText());
  }

  private static void restore(String target, byte[] archive) throws Exception {
    assertThat(recover(target, archive, "")).isEqualTo("ok");
  }

  private static JsonNode points(String collection) throws Exception {
    var all = "{'limit': 9999, 'with_vector': true}";
    return result("POST /collections/" + collection + "/points/scroll", all).get("points");
  }

  private static void assertEquals(String collection, String fixture) throws Exception {
    var expected = expected(fixture);
    var info = result("GET /collections/" + collection, "");
    var indexes = JSON.createObjectNode();
    info.get("payload_schema").forEachEntry((field, it) -> indexes.set(field, it.get("data_type")));
    assertThat(indexes).isEqualTo(expected.get("indexes"));
    assertThat(info.at("/config/params/vectors")).isEqualTo(expected.get("vectors"));
    assertSamePoints(points(collection), expected.get("points"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"plain", "named", "keyed"})
  void restoresACollection(String name) throws Exception {
    restore(name, bytes(name + ".snapshot"));

    assertEquals(name, name);
  }

  @Test
  void aBadFileChangesNothingAndAGoodOneReplacesAllPoints() throws Exception {
    var archive = bytes("plain.snapshot");
    var damaged = patched(archive, "{\"text\":\"fox", "[");
    assertThat(recover("old", damaged, "")).contains("a payload is not valid JSON");
    assertThat(result("GET /collections/old/exists", "").get("exists").asBoolean()).isFalse();

    result("PUT /collections/old", "{'vectors': " + expected("plain").get("vectors") + "}");
    result("PUT /collections/old/points?wait=true", "{'points': [{'id': 1, 'vector': {}}]}");
    assertThat(recover("old", damaged, "")).contains("damaged");
    assertThat(recover("old", Arrays.copyOf(archive, 500_000), "")).contains("cut short");
    assertThat(recover("old", bytes("named.snapshot"), "")).contains("its vectors differ");
    assertThat(recover("old", archive, ", 'checksum': '" + "0".repeat(64) + "'"))
        .contains("checksum mismatch");
    assertThat(points("old")).hasSize(1);

    var checksum = Sha256.of(archive);
    assertThat(recover("old", archive, ", 'checksum': '" + checksum + "'")).isEqualTo("ok");
    assertEquals("old", "plain");
  }

  @Test
  void aShardSnapshotCompletesTheSnapshotOfAnotherPeer() throws Exception {
    var files = QdrantFixtures.files("named");
    var shard = tar(files, "1/");
    files.computeIfPresent(
        "1/replica_state.json", (_, it) -> patched(it, "\"Active\"", "\"Dead\""));
    restore("halves", tar(files, ""));
    var count = "POST /collections/halves/points/count";
    assertThat(node.send(count, "{}", "Content-Type", "application/json").statusCode())
        .isEqualTo(503);
    assertThat(result(count + "?allow_partial=true", "{}").get("count").asInt())
        .isBetween(300, 600);

    assertThat(recover("halves/shards/0", shard, "")).contains("belongs to shard 1");
    assertThat(recover("halves/shards/0", tar(new SyntheticShard().files(), ""), ""))
        .contains("its vectors differ");
    restore("halves/shards/1", shard);
    restore("halves", tar(files, ""));

    assertEquals("halves", "named");
  }

  @Test
  void theSnapshotOfOnePeerReplacesItsShareOfARenumberedKey() throws Exception {
    var ring = new HashRing(List.of(new ShardId(5), new ShardId(8)));
    var files = new TreeMap<String, byte[]>();
    new SyntheticShard().files().forEach((path, content) -> files.put("5/" + path, content));

    files.put("shard_key_mapping.json", SyntheticShard.json("{'k': [5, 8]}"));
    files.put(
        "config.json",
        SyntheticShard.json(
            "{'params': {'vectors': {'v': {'size': 1, 'distance': 'Dot'}}, 'sharding_method': 'custom'}}"));
    var whole = new TreeMap<>(files);
    new SyntheticShard().files().forEach((path, content) -> whole.put("8/" + path, content));
    restore("share", tar(whole, ""));
    var later = IntStream.range(0, 20).mapToObj(id -> "{'id': " + id + ", 'vector': {}}").toList();
    result(
        "PUT /collections/share/points?wait=true", "{'shard_key': 'k', 'points': " + later + "}");

    files.put("8/replica_state.json", SyntheticShard.json("{'is_local': false}"));
    restore("share", tar(files, ""));

    assertThat(points("share"))
        .map(point -> point.get("id").asInt())
        .containsExactlyElementsOf(
            IntStream.range(0, 20)
                .filter(id -> ring.owner(PointId.num(id)).value() == 8)
                .boxed()
                .toList());
  }

  /** Both shards hold all ids, as after resharding; Sampo numbers them 1 and 2. */
  @Test
  void keepsSettingsAndRoutesThePointsOfRenumberedShards() throws Exception {
    var files = new TreeMap<String, byte[]>();
    for (var id : List.of("5", "8")) {
      var shard = new SyntheticShard();
      shard.segment(id, new long[20]);
      shard.files().forEach((path, content) -> files.put(id + "/" + path, content));
    }
    files.put("shard_key_mapping.json", SyntheticShard.json("{'k': [8, 5]}"));
    files.put(
        "config.json",
        SyntheticShard.json(
            """
            {'params': {'vectors': {'v': {'size': 1, 'distance': 'Dot'}},
                        'sharding_method': 'custom', 'read_fan_out_factor': 2},
             'hnsw_config': {'m': 5}, 'optimizer_config': {'indexing_threshold': 7},
             'strict_mode_config': {'enabled': true, 'upsert_max_batchsize': 1},
             'metadata': {'owner': 'me'}, 'rescoring_strategy': 'by_segment'}\
            """));

    restore("moved", tar(files, ""));

    assertThat(result("GET /collections/moved", "").toString().replace("\"", ""))
        .contains("read_fan_out_factor:2", "m:5", "indexing_threshold:7", "owner:me")
        .contains("upsert_max_batchsize:1", "points_count:20", "rescoring_strategy:by_segment");
    var ring = new HashRing(List.of(new ShardId(5), new ShardId(8)));
    for (var point : points("moved")) {
      var owner = ring.owner(PointId.num(point.get("id").asLong()));
      assertThat(point.at("/payload/in").asInt()).isEqualTo(owner.value());
    }
    var ids = IntStream.range(0, 20).boxed().toList();
    result(
        "POST /collections/moved/points/delete?wait=true",
        "{'shard_key': 'k', 'points': " + ids + "}");
    assertThat(points("moved")).isEmpty();
  }
}
