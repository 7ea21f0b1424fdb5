package io.sampo.node;

import static com.google.common.io.Files.fileTraverser;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.collect.Streams;
import io.sampo.node.cli.CommandRun;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Restores to moments by REST and by command. In JSON, ' stands for a double quote. */
@Timeout(120)
class RestoreToMomentTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String ARCHIVED = "'metadata': {'sampo_changes': {'retain_sec': 604800}}";
  private static final String KEY = "full-access-key";
  private static final String READ_KEY = "read-only-key";

  @TempDir Path folder = Path.of(".");

  private StartedNode node;

  @BeforeEach
  void start() throws Exception {
    node = start("first");
  }

  private StartedNode start(String name) throws Exception {
    return StartedNode.start(Files.createDirectories(folder.resolve(name)), settings());
  }

  private Map<String, String> settings() {
    return Map.of(
        "QDRANT__STORAGE__SNAPSHOTS_PATH", folder.resolve("store").toString(),
        "QDRANT__SERVICE__API_KEY", KEY,
        "QDRANT__SERVICE__READ_ONLY_API_KEY", READ_KEY);
  }

  @AfterEach
  void stop() {
    node.close();
  }

  /** Follows the drill of the manual. */
  @Test
  void undoesAMistakenDelete() throws Exception {
    call(
        "PUT /collections/cities",
        "{'vectors': {'size': 2, 'distance': 'Cosine'}, 'shard_number': 2}");
    call(
        "PUT /collections/cities/points?wait=true",
        "{'points': [{'id': 1, 'vector': [3, 4], 'payload': {'a': {'b': 1}}}, {'id': 2, 'vector': [1, 7]}]}");
    call("PATCH /collections/cities", "{" + ARCHIVED + "}");
    awaitRange("cities");
    call("PUT /collections/cities/points?wait=true", "{'points': [{'id': 3, 'vector': [5, 9]}]}");
    call(
        "POST /collections/cities/points/payload?wait=true",
        "{'points': [1], 'key': 'a', 'payload': {'c': 2}}");
    call("POST /collections/cities/points/delete?wait=true", "{'points': [2]}");
    var before = describe("cities");
    var moment = passMoment();
    call("POST /collections/cities/points/delete?wait=true", "{'filter': {}}");

    assertThat(sampo("restore", "--ranges").assertExit(0).out()).contains("cities", "growing");
    var typed = moment.atOffset(ZoneOffset.ofHours(2)).toString().replace('T', ' ');
    assertThat(sampo("restore", "--at", typed, "--as", "cities_restored").assertExit(0).out())
        .contains(moment.toString());
    call(
        "POST /collections/aliases",
        "{'actions': [{'create_alias': {'collection_name': 'cities_restored', 'alias_name': 'towns'}}]}");

    assertThat(describe("towns")).isEqualTo(before).contains("\"c\":2");
    assertThat(call("POST /collections/cities/points/count", "{}").path("count").asInt()).isZero();
    assertThat(call("GET /collections/cities_restored/restore", "").toString())
        .contains("\"source\":\"archive\"", "finished");
    sampo("restore", "--at", moment.toString(), "--as", "again").assertExit(0);
    var metrics = node.send("GET /metrics", "", "api-key", KEY).body();
    assertThat(new String(metrics, UTF_8))
        .contains("sampo_archive_age_seconds{collection=\"cities\"}");

    call("DELETE /collections/cities", "");
    call(
        "POST /collections/aliases",
        "{'actions': [{'create_alias': {'collection_name': 'cities_restored', 'alias_name': 'cities'}}]}");
    sampo("restore", "cities", "--at", moment.toString(), "--as", "by_old_name").assertExit(0);
    assertThat(describe("by_old_name")).isEqualTo(before);
    awaitRange("cities_restored");
    assertThat(sampo("restore", "cities", "--ranges").assertExit(0).out().lines().skip(1))
        .extracting(line -> line.split(" ")[0])
        .containsOnly("cities", "cities_restored");
  }

  @Test
  void aBadRequestChangesNothing() throws Exception {
    assertRejected("{'at': 'now', 'as': 'r'}", 404, "Only collections with sampo_changes");
    assertThat(folder.resolve("store/backups")).doesNotExist();
    for (var name : List.of("c", "d")) {
      call("PUT /collections/" + name, "{'vectors': {}, " + ARCHIVED + "}");
      awaitRange(name);
    }
    var from = call("GET /archives", "").at("/0/ranges/0/from").asText();

    assertRejected("{'at': 'now', 'as': 'r'}", 400, "Archived are: c, d");
    assertRejected("{'collection': '../c', 'at': 'now', 'as': 'r'}", 404, "has no archive");
    assertRejected("{'collection': 'c', 'at': '10 minutes ago', 'as': 'r'}", 400, from + " to ");
    assertRejected(
        "{'collection': 'c', 'at': 4102444800, 'as': 'r'}", 400, "to 2100-01-01T00:00:00Z");
    assertRejected(
        "{'collection': 'c', 'at': '2026-03-01 14:05', 'as': 'r'}", 400, "2026-03-01T14:05:00Z");
    assertRejected("{'collection': 'c', 'at': 'soon', 'as': 'r'}", 400, "Cannot read the time");
    assertRejected("{'collection': 'c', 'at': 'now', 'as': 'd'}", 409, "needs a new name");
    assertRejected("{'collection': 'c', 'at': 'now', 'as': 'a/b'}", 400, "collection_name");
    assertRejected("{'collection': 'c', 'at': 'now', 'as': ''}", 400, "collection_name");
    assertThat(
            sampo("restore", "c", "--at", "10 minutes ago", "--as", "r").assertExit(1, from).err())
        .doesNotContain("Restoring");
    assertThat(sampo("fork", "missing", "r").assertExit(1, "missing").err())
        .doesNotContain("Forking");
    sampo("restore", "c", "--at", "now").assertExit(2, "--as NAME");
    var base = call("GET /backups", "").at("/0/name").asText();
    assertThat(send("DELETE /backups/" + base, "", KEY, 400).toString())
        .contains("is a base of archive");
    assertThat(send("DELETE /archives/c", "", KEY, 400).toString()).contains("is being archived");
    send("GET /archives", "", READ_KEY, 200);
    send("POST /restores", "{'collection': 'c', 'at': 'now', 'as': 'r'}", READ_KEY, 403);
    send("DELETE /archives/c", "", READ_KEY, 403);

    assertThat(call("GET /collections", "").findValuesAsText("name")).containsExactly("c", "d");
    assertThat(call("GET /backups", "")).hasSize(2);
  }

  @Test
  @Tag("long")
  void restoresTheDefinitionOfEachMoment() throws Exception {
    node.close();
    node = StartedNode.startPeer(Files.createDirectories(folder.resolve("peer")), settings());
    call(
        "PUT /collections/c",
        "{'vectors': {'v': {'size': 1, 'distance': 'Dot'}}, 'sharding_method': 'custom'}");
    call("PUT /collections/c/shards", "{'shard_key': 'gone'}");
    call("PUT /collections/c/shards", "{'shard_key': 'a', 'shards_number': 2}");
    call("POST /collections/c/shards/delete", "{'shard_key': 'gone'}");
    call("PUT /collections/c/shards", "{'shard_key': 7}");
    upsert("'a'", 0, 8, "{'v': [1]}");
    upsert("7", 0, 3, "{'v': [2]}");
    call("PATCH /collections/c", "{" + ARCHIVED + "}");
    awaitRange("c");
    var states = new LinkedHashMap<Instant, String>();
    List<ThrowingCallable> changes =
        List.of(
            () -> upsert("'a'", 6, 10, "{'v': [3]}"),
            () -> {
              call(
                  "PUT /collections/c/index?wait=true",
                  "{'field_name': 'n', 'field_schema': 'integer'}");
              call(
                  "PUT /collections/c/vectors/w?wait=true",
                  "{'dense': {'size': 2, 'distance': 'Cosine'}}");
              call("PUT /collections/c/shards", "{'shard_key': 'b'}");
              call("PATCH /collections/c", "{'hnsw_config': {'m': 9}}");
              upsert("'b'", 0, 4, "{'v': [4], 'w': [3, 4]}");
            },
            () -> {
              call("DELETE /collections/c/vectors/v?wait=true", "");
              call(
                  "PUT /collections/c/vectors/v?wait=true",
                  "{'dense': {'size': 1, 'distance': 'Dot'}}");
              upsert("'a'", 0, 2, "{'v': [5]}");
            },
            () -> upsert("7", 3, 5, "{'w': [1, 1]}"),
            () -> {
              call("POST /collections/c/shards/delete", "{'shard_key': 7}");
              call("PUT /collections/c/shards", "{'shard_key': 7}");
              upsert("7", 9, 10, "{'v': [6]}");
            });
    for (var change : changes) {
      assertThatCode(change).doesNotThrowAnyException();
      states.put(passMoment(), describe("c"));
    }
    call("DELETE /collections/c", "");

    for (var state : states.entrySet()) {
      call(
          "POST /restores", "{'collection': 'c', 'at': '%s', 'as': 'r'}".formatted(state.getKey()));
      assertThat(describe("r")).isEqualTo(state.getValue());
      call("DELETE /collections/r", "");
    }
  }

  @Test
  @Tag("long")
  void anotherServerRestoresADeletedCollectionAndReportsDamage() throws Exception {
    call("PUT /collections/c", "{'vectors': {}, " + ARCHIVED + "}");
    awaitRange("c");
    upsert("null", 0, 5, "{}");
    var early = Map.entry(passMoment(), describe("c"));
    node.close();
    node = start("first");
    upsert("null", 3, 9, "{}");
    var last = describe("c");
    call("DELETE /collections/c", "");
    node.close();
    node = start("second");

    sampo("restore", "c", "--at", "latest", "--as", "last").assertExit(0);
    sampo("restore", "c", "--at", early.getKey().toString(), "--as", "early").assertExit(0);
    assertThat(describe("last")).isEqualTo(last);
    assertThat(describe("early")).isEqualTo(early.getValue());

    var archive = call("GET /archives", "").get(0);
    assertThat(archive.path("ranges")).hasSize(1);
    var chunk = firstChunkWithOperations(archive.path("id").asText());
    var bytes = Files.readAllBytes(chunk);
    bytes[bytes.length - 9]++;
    Files.write(chunk, bytes);
    var request = "{'collection': 'c', 'at': 'latest', 'as': 'broken'}";
    assertRejected(request, 400, "does not match its checksum");
    Files.delete(chunk);
    assertRejected(request, 400, "lacks its chunk");
    assertThat(call("GET /collections", "").findValuesAsText("name"))
        .containsExactly("early", "last");

    call("DELETE /archives/c", "");
    assertRejected(request, 404, "has no archive");
    assertThat(call("GET /backups", "").findValuesAsText("archive"))
        .doesNotContain(archive.path("id").asText());
  }

  @Test
  @Tag("long")
  void theStatusReportsALostChunk() throws Exception {
    call("PUT /collections/c", "{'vectors': {}, " + ARCHIVED + "}");
    awaitRange("c");
    upsert("null", 0, 5, "{}");
    call("POST /restores", "{'collection': 'c', 'at': 'latest', 'as': 'whole'}");
    call("DELETE /collections/whole", "");
    Files.delete(firstChunkWithOperations(call("GET /archives", "").get(0).path("id").asText()));

    var base = call("GET /backups", "").get(0).path("name").asText();
    assertThat(sampo("backup", "verify", base).err()).contains("lacks its chunk");

    assertThat(call("GET /archives/status", "").get(0).path("damage").asText()).contains("chunk");
    assertThat(sampo("status").out()).contains("The archive of 'c' was damaged");
  }

  /** {@link Files#walk} would fail if the archiver renamed a file meanwhile. */
  private Path firstChunkWithOperations(String archive) {
    return Streams.stream(fileTraverser().breadthFirst(folder.resolve("store").toFile()))
        .map(File::toPath)
        .filter(file -> file.toString().matches(".*" + archive + ".*_od?_\\w+\\.chunk"))
        .sorted()
        .findFirst()
        .orElseThrow();
  }

  private void upsert(String key, int from, int to, String vector) throws Exception {
    var points =
        IntStream.range(from, to)
            .mapToObj(
                id -> "{'id': %d, 'vector': %s, 'payload': {'n': %d}}".formatted(id, vector, to))
            .toList();
    call(
        "PUT /collections/c/points?wait=true",
        "{'shard_key': %s, 'points': %s}".formatted(key, points));
  }

  /** Returns a collection's settings, payload indexes and points. */
  private String describe(String name) throws Exception {
    var info = call("GET /collections/" + name, "");
    var points =
        call("POST /collections/" + name + "/points/scroll", "{'limit': 99, 'with_vector': true}");
    return Stream.concat(
            Stream.of(info.path("config"), info.path("payload_schema")).map(JsonNode::toString),
            points.path("points").valueStream().map(JsonNode::toString).sorted())
        .collect(Collectors.joining("\n"));
  }

  /** Returns the present millisecond once it is over. */
  private static Instant passMoment() {
    long now = System.currentTimeMillis();
    while (System.currentTimeMillis() <= now) {
      Thread.onSpinWait();
    }
    return Instant.ofEpochMilli(now);
  }

  private void awaitRange(String collection) throws Exception {
    while (call("GET /archives", "")
        .valueStream()
        .noneMatch(one ->
            one.path("collection").asText().equals(collection) && !one.path("ranges").isEmpty())) {
      LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
    }
  }

  private CommandRun sampo(String... arguments) throws InterruptedException {
    return CommandRun.of(
        Map.of("SAMPO_URL", "http://127.0.0.1:" + node.restPort(), "SAMPO_API_KEY", KEY),
        arguments);
  }

  private void assertRejected(String request, int status, String error) throws Exception {
    assertThat(send("POST /restores", request, KEY, status).toString()).contains(error);
  }

  private JsonNode call(String route, String body) throws Exception {
    return send(route, body, KEY, 200).path("result");
  }

  private JsonNode send(String route, String body, String key, int status) throws Exception {
    var response =
        node.send(
            route, body.replace('\'', '"'), "content-type", "application/json", "api-key", key);
    assertThat(response.statusCode()).as(new String(response.body(), UTF_8)).isEqualTo(status);
    return JSON.readTree(response.body());
  }
}
