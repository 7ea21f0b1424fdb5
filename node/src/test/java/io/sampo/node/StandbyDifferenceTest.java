package io.sampo.node;

import static io.sampo.node.StandbyTest.VECTORS;
import static io.sampo.node.StandbyTest.points;
import static io.sampo.node.StandbyTest.upsert;
import static io.sampo.node.TestSite.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What operators see and can do when two sites differ. In JSON, ' is a double quote. */
@Tag("long")
@Timeout(120)
class StandbyDifferenceTest {
  @TempDir Path folder = Path.of(".");
  private TestSite east = new TestSite(folder, 0);
  private TestSite west = new TestSite(folder, 0);

  @BeforeEach
  void start() throws Exception {
    east = new TestSite(folder.resolve("east"), 1);
    west = new TestSite(folder.resolve("west"), 1);
    west.addRemote("EAST", east, TestSite.KEY);
    east.addRemote("WEST", west, TestSite.KEY);
    east.start();
    west.start();
  }

  @AfterEach
  void stop() {
    west.close();
    east.close();
  }

  private static void create(TestSite site, String collection, int points) {
    site.call("PUT /collections/" + collection, "{" + VECTORS + "}");
    site.call("PUT /collections/" + collection + "/points?wait=true", points(0, points, ""));
  }

  private static void alias(TestSite site, String alias, String collection) {
    site.call(
        "POST /collections/aliases",
        "{'actions': [{'create_alias': {'collection_name': '%s', 'alias_name': '%s'}}]}"
            .formatted(collection, alias));
  }

  private static List<String> differences(TestSite site) {
    return site.call("GET /standby", "")
        .path("differences")
        .valueStream()
        .map(one -> one.path("kind").asText() + " " + one.path("name").asText())
        .toList();
  }

  private static void awaitAlias(TestSite standby, TestSite primary) {
    await(() -> standby.call("GET /aliases", "").equals(primary.call("GET /aliases", "")));
  }

  @Test
  void aSwitchoverWaitsUntilTheStandbyHasTheUndoneName() throws Exception {
    create(east, "cities", 1);
    create(east, "restored", 3);
    west.sampo("follow", "east").assertExit(0);
    east.call("DELETE /collections/cities", "");
    alias(east, "cities", "restored");

    west.sampo("switchover", "--yes").assertExit(1, "DELETE /collections/cities");
    await(() -> differences(west).equals(List.of("collection cities", "alias cities")));
    west.awaitState("cities", "stopped");
    assertThat(west.sampo("status").assertExit(7).out())
        .contains("a collection has its name here", "DELETE /collections/cities");
    assertThat(west.expect(200, "GET /metrics", ""))
        .contains("sampo_standby_differences{kind=\"alias\"} 1");
    assertThat(west.sampo("promote").assertExit(6).err())
        .contains("Revived", "'cities'", "Alias `cities` points at `restored`")
        .doesNotContain("would lose nothing");

    west.call("DELETE /collections/cities", "");
    west.sampo("switchover", "--yes").assertExit(0);
    east.awaitEqual("restored");
    assertThat(west.points("cities")).hasSize(3).isEqualTo(east.points("cities"));
    assertThat(differences(east)).isEmpty();
  }

  @Test
  void aFollowedAliasIsFollowedWhenItMovesAlsoAfterASwitchover() throws Exception {
    create(east, "v1", 1);
    create(east, "v2", 2);
    alias(east, "products", "v1");
    west.sampo("follow", "east", "products").assertExit(0);
    awaitAlias(west, east);
    west.expect(404, "GET /collections/v2", "");

    alias(east, "products", "v2");
    await(() -> west.points("products").size() == 2);
    west.sampo("follow", "east", "products").assertExit(0);
    assertThat(differences(west)).isEmpty();
    west.sampo("switchover", "--yes").assertExit(0);

    create(west, "v3", 3);
    alias(west, "products", "v3");
    await(() -> east.points("products").size() == 3);
    assertThat(east.call("GET /standby", "").path("selected")).hasToString("[\"products\"]");
  }

  @Test
  void aFailbackSavesEveryPointThatOnlyTheOldPrimaryHas() throws Exception {
    for (var name : List.of("kept", "recreated", "dropped")) {
      create(east, name, 1);
    }
    west.sampo("follow", "east").assertExit(0);
    west.sampo("promote", "--yes").assertExit(0, "would lose nothing");
    east.call("DELETE /collections/recreated", "");
    create(east, "recreated", 3);
    create(east, "late", 4);
    east.call("PUT /collections/kept/index", "{'field_name': 'n', 'field_schema': 'integer'}");
    alias(east, "a", "kept");
    west.call("DELETE /collections/dropped", "");

    east.sampo("follow", "west").assertExit(1, "'kept', 'recreated'", "--export");
    east.expect(403, "PUT /collections/late/points", points(0, 1, ""));
    east.expect(403, "PUT /collections/recreated/points", points(0, 1, ""));
    var saved = folder.resolve("saved");
    east.sampo("follow", "west", "--export", saved.toString())
        .assertExit(
            0,
            "payload index `n`",
            "Alias `a` points at `kept` only here",
            "Collection `late` exists here, but not on `west`");

    assertThat(Files.readAllLines(saved.resolve("recreated-1.jsonl"))).hasSize(3);
    assertThat(Files.readAllLines(saved.resolve("late-1.jsonl"))).hasSize(4);
    assertThat(Files.readAllLines(saved.resolve("dropped-1.jsonl"))).hasSize(1);
    assertThat(east.points("recreated")).hasSize(1);
    assertThat(east.points("late")).hasSize(4);
    east.sampo("switchover", "--yes").assertExit(1, "`dropped`", "`late`");

    east.sampo("follow", "west", "kept", "recreated").assertExit(0);
    await(() -> east.copy("late").isMissingNode());
    east.call("PUT /collections/late/points", points(0, 1, ""));
  }

  /** Lets a site follow, and returns the ids in its export. */
  private List<Integer> failBack(TestSite site, String remote) throws Exception {
    var saved = Files.createTempDirectory(folder, "saved");
    site.sampo("follow", remote, "--export", saved.toString()).assertExit(0);
    var ids = new ArrayList<Integer>();
    for (var line : Files.readAllLines(saved.resolve("c-1.jsonl"))) {
      ids.add(new ObjectMapper().readTree(line).path("id").asInt());
    }
    return ids;
  }

  @Test
  void aLaterFailbackExportsNothingThatWasDiscardedOrReceived() throws Exception {
    create(east, "c", 1);
    west.sampo("follow", "east").assertExit(0);
    west.sampo("promote", "--yes").assertExit(0);
    upsert(east, 1, 2);
    upsert(west, 2, 3);
    assertThat(failBack(east, "west")).containsExactly(1);

    east.sampo("promote", "--yes").assertExit(0);
    west.call("POST /collections/c/points/delete?wait=true", "{'points': [2]}");
    upsert(east, 3, 4);
    east.sampo("follow", "west").assertExit(1, "--export");
    east.sampo("promote", "--yes").assertExit(0); // point 3 is still unsent
    upsert(east, 4, 5);
    assertThat(failBack(east, "west")).containsExactly(3, 4);

    east.sampo("promote", "--yes").assertExit(0);
    upsert(west, 5, 6);
    assertThat(failBack(west, "east")).containsExactly(5);
  }

  @Test
  void aLaterFailbackExportsWhatTheRemoteHasLostSinceItSentIt() throws Exception {
    create(east, "c", 1);
    west.sampo("follow", "east").assertExit(0);
    west.sampo("promote", "--yes").assertExit(0);
    var volume = folder.resolve("west/peer-0/storage");
    west.stop(0);
    copy(volume, folder.resolve("older"));
    west.start(0);
    upsert(west, 1, 2);
    assertThat(failBack(east, "west")).isEmpty();

    east.sampo("promote", "--yes").assertExit(0);
    west.stop(0);
    Files.move(volume, folder.resolve("lost"));
    Files.move(folder.resolve("older"), volume);
    west.start(0);

    assertThat(failBack(east, "west")).containsExactly(1);
  }

  @Test
  void aConflictIsExportedBeforeItIsOverwritten() throws Exception {
    create(east, "c", 1);
    create(west, "c", 3);
    create(west, "own", 2);
    var saved = folder.resolve("saved");

    west.sampo("follow", "east", "--export", saved.toString(), "--overwrite", "--yes")
        .assertExit(0, "stay writable: 'own'");

    assertThat(Files.readAllLines(saved.resolve("c-1.jsonl"))).hasSize(3);
    assertThat(west.points("c")).hasSize(1);
    west.call("PUT /collections/own/points", points(0, 1, ""));
  }

  @Test
  void aStandbyFollowsAnUndoneDeletionButNoNewCollectionOfTheName() throws Exception {
    create(east, "c", 3);
    west.sampo("follow", "east").assertExit(0);

    for (int points = 4; points <= 5; points++) {
      east.call("DELETE /collections/c", "");
      east.sampo("restore", "c", "--deleted").assertExit(0);
      east.call("PUT /collections/c/points?wait=true", points(0, points, ""));
    }
    await(() -> west.points("c").equals(east.points("c")));

    east.call("DELETE /collections/c", "");
    create(east, "c", 1);
    await(() -> west.copy("c").path("error").asText().contains("another collection"));
    assertThat(west.points("c")).hasSize(5);
  }

  @Test
  void aFormerPrimaryFollowsADeletionThatWasUndoneBeforeItLearnedOfTheSwitchover()
      throws Exception {
    var mayLearn = new AtomicBoolean();
    var relay = relayToWest(() -> mayLearn.get() || west.call("GET /standby", "").has("remote"));
    try {
      east.stop(0);
      east.addRemote(
          "WEST", List.of("http://127.0.0.1:" + relay.getAddress().getPort()), TestSite.KEY);
      east.start();
      create(east, "c", 3);
      west.sampo("follow", "east").assertExit(0);
      west.call("POST /standby/switchover", "");
      west.call("DELETE /collections/c", "");
      west.sampo("restore", "c", "--deleted").assertExit(0);
      west.call("PUT /collections/c/points?wait=true", points(3, 4, ""));

      mayLearn.set(true);

      await(() -> east.points("c").equals(west.points("c")));
    } finally {
      relay.stop(0);
    }
  }

  /** Passes requests on to west, and drops each response after which {@code passes} is false. */
  private HttpServer relayToWest(BooleanSupplier passes) throws IOException {
    var relay = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    relay.setExecutor(Thread::startVirtualThread);
    relay.createContext(
        "/",
        exchange -> {
          try (exchange) {
            var url = URI.create(west.urls().getFirst() + exchange.getRequestURI()).toURL();
            var request = url.openConnection();
            request.setDoOutput(true);
            request.setRequestProperty("api-key", TestSite.KEY);
            request.setRequestProperty(
                "Content-Type", exchange.getRequestHeaders().getFirst("Content-Type"));
            exchange.getRequestBody().transferTo(request.getOutputStream());
            try (var response = request.getInputStream()) {
              if (passes.getAsBoolean()) {
                exchange.getResponseHeaders().set("Content-Type", request.getContentType());
                exchange.sendResponseHeaders(200, 0);
                response.transferTo(exchange.getResponseBody());
              }
            }
          }
        });
    relay.start();
    return relay;
  }

  /** Lets the standby return on older files, which lack a write that its position includes. */
  private void loseOnStandby(String route, String body) throws Exception {
    west.sampo("follow", "east").assertExit(0);
    var storage = folder.resolve("west/peer-0/storage");
    var data = List.of("collections", "journal");
    west.stop(0);
    for (var name : data) {
      copy(storage.resolve(name), folder.resolve(name));
    }
    east.call(route, body);
    west.start(0);
    west.awaitEqual("c");
    // Two switchovers store a position after this write.
    await(() -> !west.call("GET /standby", "").has("error"));
    west.sampo("switchover", "--yes").assertExit(0);
    east.awaitState("c", "following");
    east.sampo("switchover", "--yes").assertExit(0);
    west.awaitState("c", "following");
    west.stop(0);
    for (var name : data) {
      Files.move(storage.resolve(name), folder.resolve("newer-" + name));
      Files.move(folder.resolve(name), storage.resolve(name));
    }
    west.start(0);
  }

  private void assertOverwriteRepairs(String difference) throws Exception {
    west.sampo("switchover", "--yes").assertExit(1, difference, "/standby/overwrite");
    assertThat(differences(west)).containsExactly("points c");
    assertThat(east.call("GET /standby", "").has("remote")).isFalse();

    west.call("POST /collections/c/standby/overwrite", "");
    west.awaitEqual("c");
    assertThat(differences(west)).isEmpty();
  }

  @Test
  void pointsThatTheStandbyHasLostAreReportedAndPreventASwitchover() throws Exception {
    create(east, "c", 2);
    loseOnStandby("PUT /collections/c/points?wait=true", points(2, 5, ""));

    await(() -> west.expect(200, "GET /standby", "").contains("2 points here, but its source 5"));

    assertOverwriteRepairs("differs from its source in point 2");
  }

  @Test
  void aWrongPayloadIsReportedWhileOtherPointsAreWritten() throws Exception {
    east.call("PUT /collections/c", "{" + VECTORS + ", 'shard_number': 3}");
    east.call("PUT /collections/c/points?wait=true", points(0, 300, ""));
    loseOnStandby(
        "POST /collections/c/points/payload?wait=true", "{'points': [250], 'payload': {'n': 0}}");

    await(() -> {
      east.call("POST /collections/c/points/delete", "{'points': [1, 249]}");
      east.call("PUT /collections/c/points", points(0, 250, ""));
      return !differences(west).isEmpty();
    });

    assertThat(west.sampo("status").assertExit(7).out()).contains("in point 250");
    assertOverwriteRepairs("in point 250");
    west.sampo("switchover", "--yes").assertExit(0);
  }

  private static void copy(Path from, Path to) throws IOException {
    try (var files = Files.walk(from)) {
      for (var file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
  }
}
