package io.sampo.node;

import static io.sampo.node.StandbyTest.VECTORS;
import static io.sampo.node.StandbyTest.points;
import static io.sampo.node.StandbyTest.upsert;
import static io.sampo.node.TestSite.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.storage.io.CheckedFile;
import io.sampo.storage.io.LocalDisk;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A standby whose link stalls, or whose replicas are down. In JSON, ' is a double quote. */
@Tag("long")
@Timeout(300)
class StandbyFaultTest {
  @TempDir Path folder = Path.of(".");

  private TestSite site(String name, int peers) {
    return new TestSite(folder.resolve(name), peers);
  }

  @Test
  void aSwitchoverThatStallsIsAbortedAndThePrimaryAcceptsWritesAgain() throws Exception {
    try (var east = site("east", 1);
        var proxy = new StallingProxy(east, "fence");
        var west = site("west", 1)) {
      west.addRemote("EAST", List.of(proxy.url(), proxy.url(), proxy.url()), TestSite.KEY);
      east.addRemote("WEST", west, TestSite.KEY);
      east.start();
      west.start();
      east.call("PUT /collections/c", "{" + VECTORS + "}");
      west.sampo("follow", "east").assertExit(0);

      var switchover = new FutureTask<>(() -> west.sampo("switchover", "--yes"));
      Thread.ofVirtual().start(switchover);
      proxy.awaitStalled();
      assertThat(east.expect(403, "PUT /collections/c/points", points(0, 1, "")))
          .contains("during a switchover");
      east.expect(403, "PUT /collections/new", "{" + VECTORS + "}");

      switchover.get().assertExit(1, "aborted", "has not confirmed within 60 s");
      await(() -> !east.call("GET /standby", "").has("remote"));
      upsert(east, 0, 3);
      west.awaitEqual("c");
      west.expect(403, "PUT /collections/c/points", points(0, 1, ""));

      proxy.release();
      west.sampo("switchover", "--yes").assertExit(0);
      assertThat(west.points("c")).hasSize(3);
    }
  }

  @Test
  void theLagOfAFormerPrimaryCountsFromItsFence() throws Exception {
    try (var east = site("east", 1);
        var west = site("west", 1);
        var fence = new StallingProxy(east, "fence");
        var reads = new StallingProxy(west, "read")) {
      west.addRemote("EAST", List.of(fence.url()), TestSite.KEY);
      east.addRemote("WEST", List.of(reads.url()), TestSite.KEY);
      east.start();
      west.start();
      east.call("PUT /collections/c", "{" + VECTORS + "}");
      west.sampo("follow", "east").assertExit(0);
      var switchover = new FutureTask<>(() -> west.sampo("switchover", "--yes"));
      Thread.ofVirtual().start(switchover);
      fence.awaitStalled();
      long fencedMillis = System.currentTimeMillis();
      fence.release();
      reads.awaitStalled();

      long askedMillis = System.currentTimeMillis();
      double lag = east.call("GET /standby", "").at("/collections/0/lag_sec").asDouble();

      assertThat(Math.round(lag * 1000)).isGreaterThanOrEqualTo(askedMillis - fencedMillis);
      reads.release();
      switchover.get().assertExit(0);
    }
  }

  @Test
  void aStandbyTellsItsOwnStandbysWhatItLacks() throws Exception {
    try (var east = site("east", 1);
        var proxy = new StallingProxy(east, "compare");
        var west = site("west", 1)) {
      west.addRemote("EAST", List.of(proxy.url()), TestSite.READ_KEY);
      east.start();
      west.start();
      east.call("PUT /collections/c", "{" + VECTORS + "}");
      west.call("PUT /standby", "{'remote': 'east'}");
      proxy.awaitStalled();
      var id = feed(west, "{'kind': 'list'}").at("/collections/0/id").asText();

      assertThat(hasMore(west, id)).as("while it copies").isTrue();
      assertThat(
              west.expect(
                  400, "POST /standby/control", "{'kind': 'retain', 'collection': '" + id + "'}"))
          .contains("set sampo_changes on its primary");
      proxy.release();
      await(() -> !hasMore(west, id));
    }
  }

  private static JsonNode feed(TestSite source, String request) {
    return source.call("POST /standby/feed", request);
  }

  private static boolean hasMore(TestSite source, String id) {
    var cursor = feed(source, "{'kind': 'open', 'collection': '" + id + "'}").path("cursor");
    var read =
        "{'kind': 'read', 'knowsRollbacks': true, 'known': {'cursor': %s, 'definition': 'KNOWN'}}"
            .formatted(cursor);
    var definition = feed(source, read).path("fingerprint").asText();
    return feed(source, read.replace("KNOWN", definition)).at("/operations/more").asBoolean();
  }

  @Test
  void aReplicaThatMissesAComparisonIsRebuilt() throws Exception {
    try (var east = site("east", 1);
        var west = site("west", 3)) {
      west.addRemote("EAST", east, TestSite.KEY);
      east.start();
      west.start();
      east.call("PUT /collections/c", "{" + VECTORS + ", 'replication_factor': 3}");
      upsert(east, 0, 10);
      west.sampo("follow", "east").assertExit(0);
      var shard = folder.resolve("west/peer-2/storage/collections/c/0");
      assertThat(hasIncarnation(shard)).isFalse();

      int follower = west.call("GET /standby", "").path("peer_id").asInt();
      west.stop(2);
      await(() -> {
        var status = west.call("GET /standby", "");
        return !status.has("error") && (follower != 3 || status.path("peer_id").asInt() != 3);
      });
      east.call("POST /collections/c/points/delete?wait=true", "{'points': [1]}");
      west.awaitEqual("c");
      var changes =
          "{'cursor': " + west.call("POST /collections/c/changes", "{}").path("cursor") + "}";
      west.call("POST /collections/c/standby/overwrite", "");
      west.awaitEqual("c");
      west.expect(410, "POST /collections/c/changes", changes);
      west.start(2);

      await(() ->
          west.call("GET /collections/c/cluster", "")
                  .at("/local_shards/0/state")
                  .asText()
                  .equals("Active")
              && hasIncarnation(shard));
      west.awaitEqual("c");
      assertThat(west.points("c")).isEqualTo(east.points("c")).hasSize(9);
    }
  }

  /** Returns true if the files were created after the shard's first incarnation. */
  private static boolean hasIncarnation(Path shard) {
    var record = new CheckedFile(LocalDisk.INSTANCE, shard.resolve("copy")).read();
    return record.filter(json -> !json.contains("\"incarnation\":0,")).isPresent();
  }
}
