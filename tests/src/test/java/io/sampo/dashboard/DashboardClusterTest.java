package io.sampo.dashboard;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import java.net.URI;
import java.net.URLEncoder;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.openqa.selenium.Keys;

/** Drives each view against three peers. The tests that disturb the cluster run last. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("extended")
class DashboardClusterTest extends DashboardTestBase {
  private static final int POINTS = 60;

  @AutoClose private static LocalCluster cluster;
  private static Peer first;

  @BeforeAll
  static void start() {
    cluster = LocalCluster.direct(folder, 3);
    first = cluster.set("service.slow_query_secs", "0.000001").start().peer(0);
    create("items", 1, 3);
  }

  @Test
  void aCollectionIsCreatedChangedAndDeleted() {
    var page = open("collections").click("New collection");
    browser.dialog().fill("name", "items").click("Create").shows("already exists");
    browser.dialog().fill("name", "books").fill("size", "7").fill("shards", "1");
    browser.confirm("Create");
    page.click("books").shows("7 dimensions", "Point ids").click("Change");
    browser.dialog().fill("indexing_threshold", "1234");
    browser.confirm("Save");
    page.shows("1234").click("Add index");
    browser.dialog().fill("field", "year").click("integer");
    browser.confirm("Add");
    page.click("Add alias");
    browser.dialog().fill("alias", "shelf");
    browser.confirm("Add");
    assertThat(first.read("/collections/shelf").at("/payload_schema/year/data_type").asText())
        .isEqualTo("integer");

    page.click("Delete collection");
    browser.dialog().shows("“books”");
    browser.press(Keys.ENTER); // The focus starts on Cancel.
    page.click("Delete collection");
    assertThat(first.lists("books")).isTrue();
    browser.confirm("Delete collection");
    assertThat(first.lists("books")).isFalse();
  }

  @Test
  void pointsArePagedSearchedMappedAndCheckedForRecall() {
    var page = open("points?collection=items");
    page.click("Next").shows("Point 13").lacks("Point 12");
    page.fill("search", "odd rank>=57" + Keys.ENTER)
        .shows("Point 57", "Point 59")
        .lacks("Point 58");
    page.fill("search", "{broken" + Keys.ENTER).shows("Cannot load points");
    page.fill("search", "parity:even" + Keys.ENTER).shows("Point 24");
    browser.region("Point 24").click("Find similar");
    browser.region("Point 25").shows("Score 1.000");
    page.fill("search", "parity:even" + Keys.ENTER).shows("among those that match “parity:even”");
    browser.region("Point 26").shows("Score 2.000");

    page.click("Map");
    browser.region("Map of 30 points").click("parity").shows("even").lacks("odd");
    page.click("Recall").click("Measure").shows("100%", "200 of 200 neighbours");
  }

  @Test
  void editingKeepsLargeIdsAndTheTypesOfNumbers() {
    create("numbers", 1, 1);
    var id = "18446744073709551615";
    var payload = "{'big':9007199254740993,'whole':1.0}";
    upsert("numbers", "{'id': %s, 'vector': [0, 0], 'payload': %s}".formatted(id, payload));
    var page = open("points?collection=numbers&search=%23" + id);
    browser.region("Point " + id).shows("9007199254740993").click("Edit");
    browser.dialog().shows("Payload");
    browser.press(Keys.chord(Keys.CONTROL, Keys.HOME), Keys.RIGHT, "\"added\": true,");
    browser.confirm("Save");
    assertThat(first.read("/collections/numbers/points/" + id).path("payload").toString())
        .contains("\"added\":true", ":9007199254740993", ":1.0");

    page.click("Delete");
    browser.confirm("Delete point");
    page.shows("No points");
    assertThat(first.count("/collections/numbers")).isEqualTo(POINTS);
  }

  @Test
  void markupInNamesAndPayloadsStaysText() {
    var markup = "<img id=injected src=x onerror=alert(1)>";
    var name = "a&lt;b #1 100%"; // The server allows no angle brackets here.
    var encoded = URLEncoder.encode(name, UTF_8).replace("+", "%20");
    var path = "/collections/" + encoded;
    first.call(
        "PUT",
        path,
        "{'vectors': {'%s': {'size': 1, 'distance': 'Dot'}}, 'sharding_method': 'custom'}"
            .formatted(name));
    first.call(
        "PUT", path + "/shards", "{'shard_key': '%s', 'shards_number': 1}".formatted(markup));
    first.call(
        "PUT",
        path + "/index?wait=true",
        "{'field_name': '\\'%s\\'', 'field_schema': 'keyword'}".formatted(markup));
    var point =
        "'vector': {'%s': [1]}, 'payload': {'%2$s': '%2$s', 'list': ['%2$s']}"
            .formatted(name, markup);
    first.upsert(
        path,
        "{'shard_key': '%s', 'points': [{'id': 1, %2$s}, {'id': 2, %2$s}]}"
            .formatted(markup, point));

    var page = open("collections");
    var steps =
        List.<Runnable>of(
            () -> page.click(name).shows("Payload indexes", markup),
            () -> page.click("Browse points").shows("Point 2", markup),
            () -> page.click("Map").shows("Map of 2 points", markup),
            () -> page.click("JSON").shows("\"shard_key\": \"" + markup),
            () -> open("points?collection=" + markup).shows("“" + markup + "” does not exist"));
    for (var step : steps) {
      step.run();
      assertThat(browser.evaluate("document.querySelectorAll('#injected').length")).isEqualTo(0L);
    }
  }

  @Test
  void aCollectionWithExpiryIsForked() {
    create("origin", 1, 2);
    first.patch(
        "/collections/origin", "{'metadata': {'sampo_expiry': {'field': 'at', 'after_sec': 90}}}");

    open("collections?collection=origin")
        .shows("Points expire 90 seconds after the time in “at”")
        .click("Fork");
    browser.dialog().fill("name", "trial");
    browser.confirm("Fork");

    assertThat(first.count("/collections/trial")).isEqualTo(POINTS);
    first.call("DELETE", "/collections/origin", "");
    first.call("DELETE", "/collections/trial", "");
  }

  /** A real restore of this size ends too soon, so the page's requests for it are intercepted. */
  @Test
  void aRunningRestoreIsShownAndAborted() {
    open("backups").shows("Snapshots").lacks("Restores and forks");
    browser.evaluate(
        """
        (() => {
          const real = window.fetch;
          let running = [{collection: "big", source: "backup", name: "monday", stage: "copying",
                          shards_done: 3, shards_total: 8, creates_collection: true}];
          window.fetch = async (target, options) => {
            if (String(target).endsWith("/collections/big/restore") && options.method === "DELETE") {
              running = [];
              window.fetch = real;
            } else if (!String(target).endsWith("/restores")) {
              return real(target, options);
            }
            return Response.json({result: running});
          };
            return true;
        })()\
        """);

    browser.region("Restores and forks").shows("backup monday", "copying", "3 / 8").click("Abort");
    browser.dialog().shows("deletes “big”");
    browser.confirm("Abort");

    browser.page().lacks("Restores and forks");
  }

  @Test
  void aBackupIsRestored() {
    create("saved", 3, 1);
    open("backups").shows("saved").click("New backup");
    browser.dialog().click("saved");
    browser.confirm("Back up");
    first.call("DELETE", "/collections/saved", "");

    var backups = browser.region("Backups").click("Restore");
    browser.dialog().shows("holds saved.");
    browser.confirm("Restore");
    assertThat(first.count("/collections/saved")).isEqualTo(POINTS);

    backups.click("Delete");
    browser.confirm("Delete backup");
    backups.shows("No backups yet");
  }

  @Test
  void theShardsThatASnapshotLacksAreNamedUntilTheyAreGivenUp() {
    create("split", 3, 1);
    first.call("POST", "/collections/split/snapshots", "");
    var page = open("backups?collection=split");
    browser.region("Snapshots").click("split").shows("split-").click("Restore");
    browser.dialog().fill("collection", "part").click("Continue").shows("This creates “part”");

    browser.confirm("Restore");

    page.shows("The restore is partial").click("Dismiss");
    open("collections?collection=part").shows("part lacks shards", "Failing");
    open("health").shows("part lacks shards");
    open("backups");
    browser.region("Restores and forks").shows("partial", "Lacks shards").click("Give up");
    browser.confirm("Give up");
    page.lacks("Restores and forks");
    assertThat(first.count("/collections/part")).isBetween(1, POINTS - 1);
    first.call("DELETE", "/collections/split", "");
    first.call("DELETE", "/collections/part", "");
  }

  @Test
  @Tag("long")
  @Order(Order.DEFAULT + 1) // It leaves backups behind.
  void aScheduleMakesABackupThatIsVerified() {
    open("backups").shows("items").click("New schedule");
    browser
        .dialog()
        .fill("name", "often")
        .click("items")
        .fill("interval", "0.0025")
        .fill("keep", "50");
    browser.confirm("Create");
    var schedules = browser.region("Schedules").shows("often", "9 s", " ago").click("Change");
    browser.dialog().fill("interval", "24").fill("offset", "3");
    browser.confirm("Save");
    assertThat(first.read("/backups/schedules").toString())
        .contains(
            "[\"items\"]", "\"interval_sec\":86400", "\"offset_sec\":10800", "\"keep_last\":50");
    schedules.click("New schedule");
    browser.dialog().fill("name", "often").click("Create").shows("already exists").click("Cancel");

    browser.region("Backups").click("Verify");
    browser.confirm("Verify");
    browser.page().shows("The backup can be restored: 1 shard");

    schedules.click("Delete");
    browser.confirm("Delete schedule");
    schedules.shows("No schedules yet");
  }

  @Test
  void healthShowsTrafficAndFixesAnIssue() {
    first.call("DELETE", "/issues", "");
    first.call(
        "POST",
        "/collections/items/points/count",
        "{'filter': {'must': {'key': 'city', 'match': {'value': 'Oulu'}}}}");
    open("health").shows("Requests per second", "Read p99");
    browser.region("Issues").shows("city").click("Fix");
    browser.confirm("Apply");
    browser.await(() ->
        assertThat(first.read("/collections/items").path("payload_schema").has("city")).isTrue());
  }

  /** No other test sends point requests to this peer, so its log has only this one. */
  @Test
  void aSlowRequestShowsItsSteps() {
    var peer = cluster.peer(1);
    peer.call("POST", "/collections/items/points/count", "{}");
    browser.open(peer.process().url(), "health");
    browser.region("Slow requests").shows("items", "count").click("Details");
    browser.region("Steps").shows("request", "shard · 0");
    browser.dialog().click("Close");
  }

  @Test
  void theConsoleDrawsTheProfileOfAnExplainedRequest() {
    open("console")
        .paste(
            "script",
            """
            POST /collections/items/points/count?explain=true
            {"filter": {"must": {"key": "unknown", "match": {"value": 1}}}}
            """)
        .click("Run");

    browser.region("Responses").shows("reads `unknown`", "shard · 0 · count", "actual rows 0");
  }

  @Test
  void aClusterOpensOnItsPeers() {
    open("").shows("Peers up");
  }

  @Test
  void everyViewFitsANarrowScreen() {
    var views =
        List.of(
            Map.entry("cluster", "Recent events"),
            Map.entry("collections", "Browse"),
            Map.entry("collections?collection=items", "Point ids"),
            Map.entry("points?collection=items", "Point 12"),
            Map.entry("backups", "Snapshots"),
            Map.entry("health", "Read p99"),
            Map.entry("console", "Endpoints"),
            Map.entry("tokens", "Tokens are off"));
    browser.resize(360);
    try {
      for (var view : views) {
        open(view.getKey()).shows(view.getValue()).lacks("Loading");
        assertThat((Long) browser.evaluate("document.documentElement.scrollWidth"))
            .as(view.getKey())
            .isLessThanOrEqualTo(360);
      }
    } finally {
      browser.resize(1440);
    }
  }

  @Test
  void aReplicaIsDroppedMovedAndCopied() {
    create("moved", 1, 3);
    var shards = shardsOf("moved").click(replica("moved", 0, "Active"));
    browser.dialog().click("Drop").shows("“moved” from " + name(0));
    browser.confirm("Drop replica");

    shards.shows("–").click(replica("moved", 1, "Active"));
    browser.dialog().click("Move").shows("To peer");
    browser.confirm("Move");
    browser.region(replica("moved", 0, "Active")).shows("0");
    assertThat(first.read("/collections/moved/cluster").at("/local_shards/0/points_count").asInt())
        .isEqualTo(POINTS);

    shards.shows("–").click(replica("moved", 0, "Active"));
    browser.dialog().click("Copy").shows("To peer");
    browser.confirm("Copy");
    browser.region(replica("moved", 1, "Active")).shows("0");
  }

  /** The last stage of resharding waits for the killed peer, so the page cannot miss it. */
  @Test
  @Order(Order.DEFAULT + 2)
  void aKilledPeerAndAReshardingAreFollowedUntilAllReplicasAreActive() {
    var shards = shardsOf("items");
    cluster.peer(2).kill();
    var peer = browser.region("Peer " + name(2)).shows("Down");
    open("backups").shows("the list lacks its backups").lacks("No backups yet");
    open("health").shows("The list of backups is incomplete");
    shardsOf("items");
    browser.await(() -> upsert("items", point(1))); // It may fail until there is a new leader.
    browser.region(replica("items", 2, "Dead")).shows("Dead");

    shards.click("Reshard");
    browser.confirm("Start resharding");
    var activity = browser.region("Transfers and resharding");
    activity.shows("Resharding items", "Adding shard 1", "step 4 of 4").lacks(" left");

    cluster.peer(2).start();
    peer.shows("Heap").lacks("Down");
    browser.region(replica("items", 2, "Active")).shows("0");
    browser.region("Shard 1 of items on " + name(2) + ": Active").shows("1");
    activity.shows("No data is moving");
    assertThat(first.read("/collections/items").at("/config/params/shard_number").asInt())
        .isEqualTo(2);
    assertThat(first.count("/collections/items")).isEqualTo(POINTS);
  }

  @Test
  @Order(Order.DEFAULT + 3)
  void balancingIsSwitchedAndAPeerIsDrained() {
    var page = open("cluster");
    browser.region("Balancing").click("Off");
    browser.confirm("Switch");
    assertThat(first.read("/cluster/plan").path("auto").asText()).isEqualTo("off");

    browser.region("Peer " + name(2)).click("Drain");
    browser.confirm("Drain and remove");
    page.shows("Peers up\n2 / 2", "Voter");
    browser.region("Recent events").shows("removed");
    assertThat(first.read("/cluster").path("peers")).hasSize(2);
  }

  @Test
  @Order(Order.DEFAULT + 4)
  void aPeerThatIsDrainedFromItsOwnDashboardPointsToTheOthers() {
    var leaving = cluster.peer(1);
    browser.open(leaving.process().url(), "cluster");
    browser.region("Peer " + name(1)).click("Drain");
    browser.dialog().shows("serves the dashboard that you are using");

    browser.confirm("Drain and remove");

    var page = browser.page().shows("This peer has left the cluster").lacks("Down", "Peers up");
    browser.region("Remaining peers").shows(name(0)).lacks(name(1));
    page.click("Health").shows("This peer has left the cluster");
    var issues = leaving.read("/issues");
    assertThat(issues.findValuesAsText("cause")).containsExactly("PEER_REMOVED");
    assertThat(issues.toString()).contains(name(0));
    browser.await(() ->
        assertThat(leaving.read("/cluster/events").at("/events/0/message").asText())
            .endsWith("left the cluster"));
    assertThat(cluster.peers()).noneMatch(peer -> peer.logs("InterruptedException"));
  }

  private static Browser.Region open(String route) {
    return browser.open(first.process().url(), route);
  }

  /** Opens the shard map with only this collection. */
  private static Browser.Region shardsOf(String collection) {
    open("cluster");
    return browser
        .region("Shards")
        .fill("find", collection)
        .shows(POINTS + " points")
        .lacks("Initializing");
  }

  private static String name(int peer) {
    return URI.create(cluster.peer(peer).uri()).getAuthority();
  }

  private static String replica(String collection, int peer, String state) {
    return "Shard 0 of %s on %s: %s".formatted(collection, name(peer), state);
  }

  private static void create(String collection, int shards, int replicas) {
    first.call(
        "PUT",
        "/collections/" + collection + "?timeout=" + Browser.TIMEOUT.toSeconds(),
        "{'vectors': {'size': 2, 'distance': 'Euclid'}, 'shard_number': %d, 'replication_factor': %d}"
            .formatted(shards, replicas));
    upsert(
        collection,
        IntStream.rangeClosed(1, POINTS)
            .mapToObj(DashboardClusterTest::point)
            .collect(joining(",")));
  }

  private static String point(int id) {
    return "{'id': %1$d, 'vector': [%1$d, 0], 'payload': {'rank': %1$d, 'parity': '%2$s'}}"
        .formatted(id, id % 2 == 0 ? "even" : "odd");
  }

  private static void upsert(String collection, String points) {
    first.upsert("/collections/" + collection, "{'points': [" + points + "]}");
  }
}
