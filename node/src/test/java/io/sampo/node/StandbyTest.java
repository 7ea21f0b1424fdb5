package io.sampo.node;

import static io.sampo.node.TestSite.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Two sites in one process, driven by REST and by the commands. In JSON, ' is a double quote. */
@Timeout(300)
class StandbyTest {
  static final String VECTORS = "'vectors': {'v': {'size': 2, 'distance': 'Cosine'}}";

  @TempDir Path folder = Path.of(".");
  private TestSite east = new TestSite(folder, 0);
  private TestSite west = new TestSite(folder, 0);

  private void prepare(int eastPeers, int westPeers) {
    east = new TestSite(folder.resolve("east"), eastPeers);
    west = new TestSite(folder.resolve("west"), westPeers);
    west.addRemote("EAST", east, TestSite.KEY);
  }

  private void start(int eastPeers, int westPeers) throws Exception {
    prepare(eastPeers, westPeers);
    east.addRemote("WEST", west, TestSite.KEY);
    east.start();
    west.start();
  }

  @AfterEach
  void stop() {
    west.close();
    east.close();
  }

  static String points(int from, int to, String more) {
    return IntStream.range(from, to)
        .mapToObj(id ->
            "{'id': %d, 'vector': {'v': [%d, 7]}, 'payload': {'n': %d}}".formatted(id, id + 1, id))
        .collect(Collectors.joining(", ", "{'points': [", "]" + more + "}"));
  }

  static void upsert(TestSite site, int from, int to) {
    site.call("PUT /collections/c/points?wait=true", points(from, to, ""));
  }

  private void createAndFollow(String more, int points) throws InterruptedException {
    east.call("PUT /collections/c", "{" + VECTORS + more + "}");
    upsert(east, 0, points);
    west.sampo("follow", "east").assertExit(0);
  }

  private void awaitSame(TestSite standby, String collection) {
    standby.awaitEqual(collection);
    assertThat(west.points(collection)).isEqualTo(east.points(collection));
  }

  private static long copied(TestSite standby) {
    return standby.copy("c").path("copied_points").asLong();
  }

  @Test
  void followsEveryKindOfWriteAndRejectsItsOwn() throws Exception {
    start(1, 1);
    createAndFollow(", 'shard_number': 2", 40);
    assertThat(west.points("c")).isEqualTo(east.points("c"));

    upsert(east, 30, 50);
    east.call(
        "POST /collections/c/points/batch?wait=true",
        """
        {'operations': [
          {'delete': {'filter': {'must': {'key': 'n', 'range': {'lt': 5}}}}},
          {'set_payload': {'points': [5, 6], 'key': 'a', 'payload': {'b': 1}}},
          {'set_payload': {'points': [6], 'payload': {'n': null, 'm': 2}}},
          {'overwrite_payload': {'points': [7], 'payload': {'o': 3}}},
          {'delete_payload': {'points': [8], 'keys': ['n']}},
          {'clear_payload': {'points': [9]}},
          {'update_vectors': {'points': [{'id': 10, 'vector': {'v': [0.1, 0.7]}}]}},
          {'delete_vectors': {'points': [11], 'vector': ['v']}}]}\
        """);
    awaitSame(west, "c");
    assertThat(copied(west)).as("only the first points are copied").isEqualTo(40);

    for (var request :
        List.of(
            List.of("PUT /collections/c/points", points(0, 1, "")),
            List.of("POST /collections/c/points/delete", "{'filter': {}}"),
            List.of(
                "POST /collections/c/points/batch",
                "{'operations': [{'clear_payload': {'points': [5]}}]}"),
            List.of("PUT /collections/c/vectors/w", "{'dense': {'size': 1, 'distance': 'Dot'}}"),
            List.of("PUT /collections/c/index", "{'field_name': 'n', 'field_schema': 'integer'}"),
            List.of("DELETE /collections/c/vectors/v", ""),
            List.of("PATCH /collections/c", "{'hnsw_config': {'m': 4}}"),
            List.of(
                "POST /collections/aliases",
                "{'actions': [{'create_alias': {'collection_name': 'c', 'alias_name': 'a'}}]}"),
            List.of("DELETE /collections/c", ""))) {
      assertThat(west.expect(403, request.getFirst(), request.getLast()))
          .contains("is a standby of `east`");
    }
    west.call("PATCH /collections/c", "{'params': {'read_fan_out_factor': 1}}");
    west.call("PUT /collections/fork", "{'metadata': {'sampo_fork_of': 'c'}}");
    west.call("PUT /collections/fork/points?wait=true", points(0, 1, ""));
    assertThat(west.sampo("status").assertExit(0).out()).contains("Standby of 'east'", "following");
    assertThat(west.expect(200, "GET /metrics", ""))
        .contains(
            "sampo_standby_lag_seconds{collection=\"c\"}",
            "\nsampo_standby_connected",
            "\nsampo_standby_collections");
    assertThat(west.expect(200, "GET /standby", "") + west.expect(200, "GET /collections/c", ""))
        .doesNotContain(TestSite.KEY, "127.0.0.1");
  }

  @Test
  void badRequestsChangeNothing() throws Exception {
    prepare(1, 1);
    west.addRemote("SELF", west, TestSite.KEY);
    west.addRemote("LOCKED", east, "wrong-key");
    west.addRemote("DOWN", new TestSite(folder, 1), TestSite.KEY);
    east.start();
    west.start();
    east.call("PUT /collections/c", "{" + VECTORS + "}");
    west.call("PUT /collections/own", "{" + VECTORS + "}");

    west.sampo("follow", "north").assertExit(1, "remotes.north", "down, east, locked, self");
    west.sampo("follow", "self").assertExit(1, "is this cluster");
    west.sampo("follow", "east", "nothing").assertExit(1, "has no collection `nothing`");
    assertThat(west.sampo("follow", "locked").assertExit(1, "rejected the key").err())
        .doesNotContain("wrong-key");
    assertThat(west.sampo("follow", "down").assertExit(1, "refused the connection").err())
        .doesNotContain("127.0.0.1");
    west.sampo("promote", "--yes").assertExit(1, "not a standby");
    west.expect(400, "POST /standby/switchover", "");
    west.expect(400, "PUT /standby", "{'remote': 'east', 'collection': ['c']}");
    for (var body :
        List.of(
            "",
            "null",
            "{}",
            "{'kind': 'open'}",
            "{'kind': 'read', 'known': {'cursor': 'x', 'definition': ''}}",
            "{'kind': 'fetch', 'known': {'cursor': 'x', 'definition': ''}, 'ids': ['y']}",
            "{'kind': 'retain', 'collection': '00000000-0000-0000-0000-000000000000'}")) {
      east.expect(400, "POST /standby/feed", body);
    }
    assertThat(
            east.send("POST /standby/control", "{'kind': 'list'}", TestSite.READ_KEY).statusCode())
        .isEqualTo(403);
    assertThat(west.call("GET /standby", "").path("role").asText()).isEqualTo("primary");

    west.sampo("follow", "east").assertExit(0);
    west.sampo("switchover").assertExit(6, "--yes");
    west.sampo("switchover", "--yes").assertExit(1, "aborted", "none of the `remotes`");
    upsert(east, 0, 3);
    awaitSame(west, "c");
    west.call("PUT /collections/own/points", points(0, 1, ""));
  }

  @Test
  @Tag("long")
  void followsDefinitionsAliasesAndNewCollections() throws Exception {
    start(1, 1);
    createAndFollow("", 10);
    east.call(
        "PUT /collections/c/index?wait=true", "{'field_name': 'n', 'field_schema': 'integer'}");
    east.call(
        "PUT /collections/c/vectors/w?wait=true", "{'dense': {'size': 1, 'distance': 'Dot'}}");
    east.call(
        "PUT /collections/c/points/vectors?wait=true",
        "{'points': [{'id': 1, 'vector': {'w': [2]}}]}");
    east.call("PATCH /collections/c", "{'hnsw_config': {'m': 5}, 'metadata': {'owner': 'ü'}}");
    east.call("PUT /collections/later", "{" + VECTORS + "}");
    east.call("PUT /collections/later/points?wait=true", points(0, 3, ""));
    east.call(
        "POST /collections/aliases",
        "{'actions': [{'create_alias': {'collection_name': 'c', 'alias_name': 'a'}}]}");
    awaitSame(west, "c");
    awaitSame(west, "later");
    await(() -> west.call("GET /aliases", "").equals(east.call("GET /aliases", "")));
    await(() ->
        west.call("GET /collections/a", "")
            .path("config")
            .equals(east.call("GET /collections/a", "").path("config")));
    assertThat(west.call("GET /collections/c", "").at("/payload_schema/n/points").asInt())
        .isEqualTo(10);

    west.stop(0);
    east.call("DELETE /collections/c/vectors/w?wait=true", "");
    east.call(
        "PUT /collections/c/vectors/w?wait=true", "{'dense': {'size': 1, 'distance': 'Dot'}}");
    east.call("DELETE /collections/c/index/n?wait=true", "");
    east.call("POST /collections/aliases", "{'actions': [{'delete_alias': {'alias_name': 'a'}}]}");
    east.call("DELETE /collections/later", "");
    west.start(0);
    awaitSame(west, "c");
    west.awaitState("later", "stopped");
    await(() -> west.call("GET /aliases", "").path("aliases").isEmpty());
    assertThat(west.call("GET /collections/c", "").path("payload_schema")).isEmpty();
    assertThat(west.points("later")).hasSize(3);

    east.call("PUT /collections/later", "{" + VECTORS + "}");
    west.sampo("follow", "east").assertExit(1, "'later'", "--overwrite");
    assertThat(west.points("later")).hasSize(3);
    west.sampo("follow", "east", "--overwrite", "--yes").assertExit(0);
    assertThat(west.points("later")).isEmpty();
    west.sampo("follow", "east", "c").assertExit(0);
    west.awaitState("later", "stopped");
    west.call("DELETE /collections/later", "");
  }

  /** Starts two clusters of one peer, and creates collection {@code c} with custom sharding. */
  private void startWithShardKeys() throws Exception {
    prepare(1, 1);
    east.addRemote("WEST", west, TestSite.KEY);
    for (var site : List.of(east, west)) {
      site.enableCluster();
      site.start();
    }
    east.call("PUT /collections/c", "{" + VECTORS + ", 'sharding_method': 'custom'}");
  }

  @Test
  @Tag("long")
  void followsAPartialShardKeyOnceItHasItsPoints() throws Exception {
    startWithShardKeys();
    for (var key : List.of("shared", "again")) {
      east.call("PUT /collections/c/shards", "{'shard_key': '" + key + "'}");
      east.call(
          "PUT /collections/c/points?wait=true", points(0, 10, ", 'shard_key': '" + key + "'"));
    }
    east.call("PUT /collections/c/shards", "{'shard_key': 'big', 'initial_state': 'Partial'}");
    west.sampo("follow", "east").assertExit(0);
    awaitSame(west, "c");
    var tenant = "{'shard_key': {'target': 'big', 'fallback': 'shared'}}";
    assertThat(west.call("POST /collections/c/points/count", tenant).path("count").asInt())
        .isEqualTo(10);

    // The standby misses that a key of its own has become Partial, and must compare it.
    west.sampo("promote", "--yes").assertExit(0);
    east.call("POST /collections/c/shards/delete", "{'shard_key': 'again'}");
    east.call("PUT /collections/c/shards", "{'shard_key': 'again', 'initial_state': 'Partial'}");
    west.sampo("follow", "east", "--overwrite", "--yes").assertExit(0);
    awaitSame(west, "c");
    assertThat(west.points("c")).hasSize(10);

    east.call(
        "POST /collections/c/cluster",
        "{'replicate_points': {'from_shard_key': 'shared', 'to_shard_key': 'big', 'filter': {'must': {'has_id': [1, 2, 3]}}}}");
    await(() -> west.call("POST /collections/c/points/count", tenant).path("count").asInt() == 3);
    west.awaitEqual("c");
  }

  @Test
  @Tag("long")
  void followsAndSwitchesOverWithACursorThatIsTooLargeToCommit() throws Exception {
    startWithShardKeys();
    // A few long keys make a cursor as large as thousands of short ones do.
    var random = new Random(1);
    var keys = new ArrayList<String>();
    while (keys.size() < 5) {
      var name = new byte[30_000];
      random.nextBytes(name);
      keys.add("'shard_key': '" + Base64.getUrlEncoder().encodeToString(name) + "'");
      east.call("PUT /collections/c/shards", "{" + keys.getLast() + "}");
    }
    east.call("PUT /collections/c/points?wait=true", points(0, 10, ", " + keys.getFirst()));
    west.sampo("follow", "east").assertExit(0);
    east.call("PUT /collections/c/points?wait=true", points(10, 20, ", " + keys.getLast()));
    awaitSame(west, "c");

    west.stop(0);
    east.call(
        "POST /collections/c/points/delete?wait=true", "{'points': [1], " + keys.getFirst() + "}");
    west.start(0);
    awaitSame(west, "c");
    assertThat(copied(west)).as("the comparison copies only the difference").isEqualTo(1);

    await(() -> !west.call("GET /standby", "").has("error"));
    west.sampo("switchover", "--yes").assertExit(0);
    west.call("PUT /collections/c/points?wait=true", points(20, 22, ", " + keys.getFirst()));
    awaitSame(east, "c");
    assertThat(east.points("c")).hasSize(21);
  }

  @Test
  @Tag("long")
  void hidesExpiredPointsAndLeavesTheirDeletionToThePrimary() throws Exception {
    start(1, 1);
    var expiring =
        "{'vectors': {}, 'metadata': {'sampo_expiry': {'field': 'at', 'after_sec': 3600}}}";
    var point = "{'points': [{'id': %d, 'vector': {}, 'payload': {'at': '%s'}}]}";
    var expired = Instant.now().minus(Duration.ofHours(2));
    east.call("PUT /collections/c", expiring);
    east.call("PUT /collections/c/points?wait=true", point.formatted(1, Instant.now()));
    west.sampo("follow", "east").assertExit(0);
    west.call("PUT /collections/own", expiring);

    // Right after a round of deletions, the primary stores an expired point for some seconds.
    east.call("PUT /collections/c/points?wait=true", point.formatted(2, expired));
    await(() -> storedPoints(east, "c") == 1);
    west.awaitEqual("c");
    assertThat(storedPoints(west, "c")).isEqualTo(1);
    do {
      east.call("PUT /collections/c/points?wait=true", point.formatted(3, expired));
      west.awaitEqual("c");
      east.stop(0);
      await(() -> west.copy("c").has("error"));
      if (storedPoints(west, "c") == 1) {
        east.start(0);
      }
    } while (storedPoints(west, "c") == 1);

    // The second deletion in the standby's own collection follows a whole round.
    for (int round = 0; round < 2; round++) {
      west.call("PUT /collections/own/points?wait=true", point.formatted(round, expired));
      await(() -> storedPoints(west, "own") == 0);
    }
    assertThat(storedPoints(west, "c")).isEqualTo(2);
    assertThat(west.points("c")).hasSize(1);

    west.sampo("promote", "--yes").assertExit(0);
    await(() -> storedPoints(west, "c") == 1);
  }

  /** Counts the points in the shards, including expired ones. */
  private static int storedPoints(TestSite site, String collection) {
    return site.call("GET /collections/" + collection, "").path("points_count").asInt();
  }

  @Test
  @Tag("long")
  void rejectsRestoresBeforeTheyChangeAnything() throws Exception {
    start(1, 1);
    createAndFollow("", 3);
    west.call("PUT /collections/a", "{" + VECTORS + "}");
    var backup = west.call("POST /backups", "{}").path("name").asText();
    var snapshot = west.call("POST /collections/c/shards/0/snapshots", "").path("name").asText();
    west.call("PUT /collections/a/points?wait=true", points(0, 1, ""));

    assertThat(west.sampo("restore", backup, "--yes").err())
        .contains("is a standby of `east`")
        .doesNotContain("Restoring 2");
    west.expect(
        403, "PUT /collections/c/shards/0/snapshots/recover", "{'location': '" + snapshot + "'}");

    assertThat(west.points("a")).as("the standby's own collection").hasSize(1);
  }

  @Test
  @Tag("long")
  void aStandbyOfAStandbyFollowsThroughASwitchover() throws Exception {
    start(1, 1);
    createAndFollow(", 'shard_number': 2", 20);
    try (var north = new TestSite(folder.resolve("north"), 1)) {
      north.addRemote("WEST", west, TestSite.KEY);
      north.start();
      north.sampo("follow", "west").assertExit(0);
      east.call(
          "PUT /collections/c/vectors/w?wait=true", "{'dense': {'size': 1, 'distance': 'Dot'}}");
      east.call(
          "PUT /collections/c/points/vectors?wait=true",
          "{'points': [{'id': 1, 'vector': {'w': [2]}}]}");
      east.call("POST /collections/c/points/delete?wait=true", "{'points': [2]}");
      await(() -> north.points("c").equals(east.points("c")));
      north.awaitState("c", "following");
      north.sampo("switchover", "--yes").assertExit(1, "is itself a standby, of `east`");

      west.sampo("switchover", "--yes").assertExit(0);
      upsert(west, 15, 25);
      west.call("POST /collections/c/points/delete?wait=true", "{'points': [3]}");

      awaitSame(east, "c");
      await(() -> north.points("c").equals(west.points("c")));
      assertThat(north.points("c")).hasSize(23);
    }
  }

  @Test
  @Tag("long")
  void followsMoreCollectionsThanItHasConnections() throws Exception {
    start(1, 1);
    var names = IntStream.range(0, 34).mapToObj(number -> "c" + number).toList();
    names.forEach(name -> east.call("PUT /collections/" + name, "{" + VECTORS + "}"));
    west.sampo("follow", "east").assertExit(0);

    names.forEach(name -> east.call("PUT /collections/" + name + "/points", points(0, 2, "")));
    west.sampo("switchover", "--yes").assertExit(0);
    names.forEach(name -> assertThat(west.points(name)).as(name).hasSize(2));

    names.forEach(name -> west.call("PUT /collections/" + name + "/points", points(2, 3, "")));
    names.forEach(name -> await(() -> east.points(name).size() == 3));
  }

  @Test
  @Tag("long")
  void copiesOnlyTheDifferencesAfterAGap() throws Exception {
    start(1, 1);
    createAndFollow(", 'shard_number': 3", 1_000);
    east.call(
        "POST /collections/c/points/payload?wait=true", "{'points': [1], 'payload': {'k': 'old'}}");
    var backup = east.call("POST /backups", "{}").path("name").asText();
    upsert(east, 1_000, 1_005);
    east.call(
        "POST /collections/c/points/payload?wait=true", "{'points': [1], 'payload': {'k': 'new'}}");
    east.call("POST /collections/c/points/delete?wait=true", "{'points': [2, 3]}");
    awaitSame(west, "c");

    west.stop(0);
    east.sampo("restore", backup, "--yes").assertExit(0);
    east.call("POST /collections/c/points/delete?wait=true", "{'points': [4]}");
    west.start(0);

    awaitSame(west, "c");
    assertThat(copied(west)).isEqualTo(5 + 1 + 2 + 1);
  }

  @Test
  @Tag("long")
  void oldPrimaryExportsItsLastWritesAndFollows() throws Exception {
    start(1, 1);
    createAndFollow("", 100);
    west.stop(0);
    upsert(east, 100, 102);
    east.call("POST /collections/c/points/delete?wait=true", "{'points': [1]}");
    east.stop(0);
    west.start(0);
    await(() -> west.call("GET /standby", "").path("error").asText().contains("refused"));
    west.sampo("status").assertExit(7);

    west.sampo("promote", "--yes").assertExit(0, "Keep clients away");
    upsert(west, 200, 203);
    west.call("POST /collections/c/points/delete?wait=true", "{'points': [2]}");
    east.start(0);
    east.sampo("follow", "west").assertExit(1, "--export");
    east.expect(403, "PUT /collections/c/points", points(0, 1, ""));
    assertThat(east.points("c")).hasSize(101);
    east.sampo("follow", "west", "--export", folder.resolve("unsent").toString())
        .assertExit(0, "3 changes");

    try (var files = Files.list(folder.resolve("unsent"))) {
      assertThat(Files.readString(files.findFirst().orElseThrow()))
          .contains("\"id\":100,", "\"id\":101,", "\"id\":1")
          .hasLineCount(3);
    }
    awaitSame(east, "c");
    assertThat(copied(east)).isEqualTo(2 + 1 + 3 + 1);
    west.sampo("follow", "east").assertExit(1, "is a standby of this cluster");
  }

  @Test
  @Tag("long")
  void switchoversLoseNoAcknowledgedWrite() throws Exception {
    start(2, 1);
    createAndFollow(
        ", 'shard_number': 2, 'replication_factor': 2, 'write_consistency_factor': 2", 10);
    var acknowledged = new ConcurrentLinkedQueue<Integer>();
    var stopped = new AtomicBoolean();
    var writer =
        CompletableFuture.runAsync(
            () -> {
              for (int id = 10; !stopped.get(); id++) {
                if ((id % 2 == 0 ? east : west)
                        .send("PUT /collections/c/points", points(id, id + 1, ""), TestSite.KEY)
                        .statusCode()
                    == 200) {
                  acknowledged.add(id);
                }
                LockSupport.parkNanos(2_000_000);
              }
            },
            task -> Thread.ofVirtual().start(task));

    for (var standby : List.of(west, east, west, east)) {
      int before = acknowledged.size();
      standby.awaitState("c", "following");
      await(
          () -> acknowledged.size() > before + 5 && !standby.call("GET /standby", "").has("error"));
      var written = List.copyOf(acknowledged);
      standby.sampo("switchover", "--yes").assertExit(0);
      assertThat(standby.points("c").valueStream().map(point -> point.path("id").asInt()))
          .containsAll(written);
    }
    stopped.set(true);
    writer.join();

    awaitSame(west, "c");
    assertThat(east.points("c")).hasSize(10 + acknowledged.size());
    assertThat(east.call("GET /collections/c", "").at("/config/params/replication_factor").asInt())
        .isEqualTo(2);
    west.expect(403, "PUT /collections/c/points", points(0, 1, ""));
  }

  @Test
  @Tag("long")
  void anInterruptedSwitchoverLeavesOnePrimary() throws Exception {
    start(1, 1);
    createAndFollow("", 10);

    // The standby has usually not listed this collection yet, and so aborts after the fence.
    east.call("PUT /collections/new", "{" + VECTORS + "}");
    west.send("POST /standby/switchover", "", TestSite.KEY);
    var primary = awaitOnePrimary();
    var standby = primary.equals(east) ? west : east;
    upsert(primary, 10, 20);
    standby.awaitState("new", "following");

    var request =
        CompletableFuture.runAsync(
            () -> standby.send("POST /standby/switchover", "", TestSite.KEY),
            task -> Thread.ofVirtual().start(task));
    await(() -> request.isDone() || standby.call("GET /standby", "").path("switching").asBoolean());
    primary.stop(0);
    standby.stop(0);
    standby.start(0);
    primary.start(0);

    var last = awaitOnePrimary();
    upsert(last, 20, 30);
    awaitSame(last.equals(east) ? west : east, "c");
    assertThat(last.points("c")).hasSize(30);
  }

  private TestSite awaitOnePrimary() {
    await(() -> {
      var states = Stream.of(east, west).map(site -> site.call("GET /standby", "")).toList();
      return states.stream().noneMatch(state -> state.path("switching").asBoolean())
          && states.stream().filter(state -> state.has("remote")).count() == 1;
    });
    return east.call("GET /standby", "").has("remote") ? west : east;
  }

  @Test
  @Tag("long")
  void followsReshardingsShardKeysAndFailovers() throws Exception {
    start(3, 3);
    east.call(
        "PUT /collections/k",
        "{"
            + VECTORS
            + ", 'sharding_method': 'custom', 'replication_factor': 2,"
            + " 'metadata': {'sampo_consistency': 'linearizable'}}");
    east.call("PUT /collections/k/shards", "{'shard_key': 'a'}");
    east.call("PUT /collections/k/points?wait=true", points(0, 30, ", 'shard_key': 'a'"));
    createAndFollow(", 'shard_number': 2, 'replication_factor': 2", 300);

    for (var shards : List.of("3", "1")) {
      east.sampo("reshard", "c", "--shards", shards).assertExit(0);
      east.call(
          "POST /collections/c/points/payload?wait=true",
          "{'filter': {}, 'payload': {'shards': " + shards + "}}");
    }
    east.call("PUT /collections/k/shards", "{'shard_key': 7}");
    east.call("PUT /collections/k/points?wait=true", points(100, 110, ", 'shard_key': 7"));
    east.call("POST /collections/k/shards/delete", "{'shard_key': 'a'}");
    east.call("PUT /collections/k/shards", "{'shard_key': 'a'}");
    east.call("PUT /collections/k/points?wait=true", points(50, 55, ", 'shard_key': 'a'"));
    awaitSame(west, "c");
    awaitSame(west, "k");
    assertThat(copied(west)).as("reshardings need no copy").isEqualTo(300);
    assertThat(
            west.expect(
                403, "POST /collections/c/cluster", "{'start_resharding': {'direction': 'up'}}"))
        .contains("read-only");

    int follower = west.call("GET /standby", "").path("peer_id").asInt();
    west.stop(follower - 1);
    east.stop(0);
    upsert(east, 300, 320);
    east.call("POST /collections/c/points/delete?wait=true", "{'points': [1, 2, 301]}");

    awaitSame(west, "c");
    assertThat(west.call("GET /standby", "").path("peer_id").asInt()).isNotEqualTo(follower);
    await(() -> !west.call("GET /standby", "").has("error"));
    west.sampo("switchover", "--yes").assertExit(1, "is not active");
    // The primary may have raised its fence before it noticed the lost peer.
    await(() -> !east.call("GET /standby", "").has("remote"));
    upsert(east, 320, 321);
  }

  @Test
  @Tag("long")
  void aShardKeyGetsItsReplicasAndSurvivesTheirRenewalOnThePrimary() throws Exception {
    start(2, 2);
    east.call(
        "PUT /collections/c", "{" + VECTORS + ", 'sharding_method': 'custom', 'shard_number': 1}");
    east.call("PUT /collections/c/shards", "{'shard_key': 'a', 'placement': [1]}");
    east.call("PUT /collections/c/points?wait=true", points(0, 30, ", 'shard_key': 'a'"));
    west.sampo("follow", "east").assertExit(0);
    var replicate = "{'replicate_shard': {'shard_id': 1, 'from_peer_id': %d, 'to_peer_id': %d}}";

    east.call("POST /collections/c/cluster", replicate.formatted(1, 2));
    await(() -> activeReplicas(east) == 2 && activeReplicas(west) == 2);
    east.call("POST /collections/c/cluster", "{'drop_replica': {'shard_id': 1, 'peer_id': 1}}");
    east.call("PUT /collections/c/points?wait=true", points(30, 40, ", 'shard_key': 'a'"));
    east.call("POST /collections/c/cluster", replicate.formatted(2, 1));
    await(() -> activeReplicas(east) == 2);

    awaitSame(west, "c");
    assertThat(west.call("GET /standby", "").path("differences")).isEmpty();
    west.sampo("switchover", "--yes").assertExit(0);
  }

  private static long activeReplicas(TestSite site) {
    return site.call("GET /collections/c/cluster", "").findValuesAsText("state").stream()
        .filter("Active"::equals)
        .count();
  }
}
