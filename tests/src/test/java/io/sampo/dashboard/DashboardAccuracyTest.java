package io.sampo.dashboard;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.auth0.jwt.JWT;
import com.auth0.jwt.algorithms.Algorithm;
import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.harness.Json;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.openqa.selenium.Keys;

/**
 * Tests that the dashboard shows only what is so, and changes only what was meant. The server is a
 * cluster of one peer, in a time zone other than UTC.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("extended")
class DashboardAccuracyTest extends DashboardTestBase {
  private static final String KEY = "full-access-key";
  private static final String VECTORS = "'vectors': {'size': 2, 'distance': 'Euclid'}";
  private static final String CONFLICT = "The point has changed";

  @AutoClose private static LocalCluster cluster;
  private static Peer peer;

  @BeforeAll
  static void start() {
    cluster = LocalCluster.direct(folder, 1);
    peer = cluster.peer(0);
    peer.requireKey(KEY);
    peer.set("service.jwt_rbac", "true");
    peer.addJavaOption("-Duser.timezone=America/New_York");
    peer.launch();
    peer.process().awaitReady(Browser.STARTUP_TIMEOUT);
    browser.open(peer.process().url(), "");
    signIn(KEY);
    create("shop", 13);
    setPayload("shop", 5, "{'iccid': '89014103211118510720', 'url': 'https://a.example/b?c=1'}");
  }

  @Test
  void aBackupHasItsOwnAgeAndADamagedOneIsReported() throws IOException {
    var name = peer.call("POST", "/backups", "{'collections': ['shop']}").path("name").asText();
    var descriptor = descriptorOf(name);
    Files.setLastModifiedTime(descriptor, FileTime.from(Instant.EPOCH));
    var backup = peer.read("/backups").path(0);
    var captured = backup.path("captured_at").asText().substring(0, 19);
    assertThat(backup.path("creation_time").asText()).isEqualTo(captured);
    open("backups");
    browser.region("Backups").shows(name, " ago").lacks("h ago", "days ago");

    Files.delete(descriptor);
    Files.writeString(descriptor, "{");
    browser.poll();

    browser.region("Backups").shows(name + " cannot be used").lacks("No backups yet");
    open("health").shows("The list of backups is incomplete").lacks("Nothing needs attention");
    open("cluster").shows("1 issue");
    Files.delete(descriptor);
  }

  /** One peer never omits a shard, so the response is replaced. */
  @Test
  void theWarningsOfAnActionStayUntilTheyAreDismissed() {
    var page = open("backups?collection=shop").click("New snapshot");
    onNextRequest(
        "/snapshots",
        """
        return Response.json({result: {omitted_shards: [{collection: "shop", shard_id: 3}]}, warnings: ["Look out"]})
        """);

    browser.confirm("Create");

    page.shows("Look out", "lacks these shards of “shop”: 3");
    assertThat(browser.evaluate("document.querySelectorAll('#toasts .good').length")).isEqualTo(0L);
    page.click("Dismiss").click("Dismiss");
    page.lacks("Look out", "lacks these shards");
  }

  @Test
  void anEditOfAPointThatHasChangedIsRejected() {
    create("edited", 1);
    edit("edited", "{'price': 1, 'mine': true}");
    setPayload("edited", 1, "{'theirs': true}");

    browser.dialog().click("Save").shows(CONFLICT);

    assertThat(payloadOf("edited")).isEqualTo(Json.quoted("{'price': 1, 'theirs': true}"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          # stored        | edited           | written while saving
          {'a': 'x'}      | {'a': 'y'}       | {'a': 'z'}
          {'a': 1.5}      | {}               | {'a': 2.5}
          {}              | {'a': 1}         | {'a': 2}
          {'a': [1]}      | {'a': [1, 2]}    | {'a': [1, 3]}
          {'a': {'b': 1}} | {'a': null}      | {'a': {'b': 2}}
          """)
  void aChangeDuringASaveIsNotLost(String stored, String edited, String theirs) {
    create("raced", 1);
    overwritePayload("raced", stored);
    edit("raced", edited);
    writeBeforeTheSave("raced", theirs);

    browser.dialog().click("Save").shows(CONFLICT);

    assertThat(payloadOf("raced")).isEqualTo(Json.quoted(theirs));
  }

  @Test
  void aKeyThatIsAddedDuringASaveStays() {
    create("merged", 1);
    edit("merged", "{'cost': 1}");
    writeBeforeTheSave("merged", "{'theirs': 1}");

    browser.confirm("Save");

    assertThat(payloadOf("merged")).isEqualTo(Json.quoted("{'cost': 1, 'theirs': 1}"));
  }

  /** Each key holds a value of another type than its index has, or one that filters treat apart. */
  @ParameterizedTest
  @ValueSource(strings = {"keyword", "integer", "float", "text", "bool", "datetime", "uuid"})
  void anUnchangedPointIsSavedWhateverItsValuesAndIndexes(String index) {
    var values =
        List.of(
            "'Some text'",
            "''",
            "7",
            "0.1",
            "1.0",
            "1e300",
            "18446744073709551615",
            "true",
            "null",
            "[]",
            "{}",
            "[null]",
            "[[1, 2], 3]",
            "[{'a': 1}, 'b']",
            "'2026-01-01'",
            "{'a.b': {'': 1}}");
    create("typed", 1);
    for (int i = 0; i < values.size(); i++) {
      peer.index("/collections/typed", "k" + i, index);
    }
    overwritePayload(
        "typed",
        IntStream.range(0, values.size())
            .mapToObj(i -> "'k%d': %s".formatted(i, values.get(i)))
            .collect(joining(",", "{", "}")));
    edit("typed", "{'a b': 1}");

    browser.confirm("Save");

    assertThat(payloadOf("typed")).isEqualTo(Json.quoted("{'a b': 1}"));
  }

  @Test
  void strictModeDoesNotPreventAnEdit() {
    create("strict", 1);
    peer.patch(
        "/collections/strict",
        "{'strict_mode_config': {'enabled': true, 'unindexed_filtering_update': false}}");
    edit("strict", "{'price': null}");

    browser.confirm("Save");

    assertThat(payloadOf("strict")).isEqualTo(Json.quoted("{'price': null}"));
  }

  @Test
  void similarPointsAreNotFilteredByTheEarlierSearch() {
    var page = search("#5").shows("Point 5").click("Find similar");

    page.shows("Nearest to point 5", "Point 4", "Point 6");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          iccid:89014103211118510720 | Point 5
          https://a.example/b?c=1    | Point 5
          '#abc'                     | An id is a number from 0 or a UUID
          '#18446744073709551616'    | An id is a number from 0 or a UUID
          price<cheap                | write a number or a date
          price < 2                  | Point 1
          price: 3                   | Point 3
          price=4                    | Point 4
          """)
  void aSearchFindsItsPointOrGivesAHint(String search, String expected) {
    search(search).shows(expected).lacks("Loading", "Point 12", "Expected some form");
  }

  @Test
  void thePageIsKeptAndAnEmptyOneSaysNothingOfTheCollection() {
    create("paged", 13);
    var page = open("points?collection=paged").click("Next").shows("Point 13").lacks("Point 12");
    page.click("Find similar").shows("Nearest to point 13");
    browser.back();
    page.lacks("Nearest").shows("Page 2", "Point 13").click("Delete");
    browser.confirm("Delete point");

    page.shows("No more points").lacks("empty").click("Previous").shows("Point 12");
  }

  @Test
  void aPointIsItsIdAndItsShardKey() {
    peer.call(
        "PUT", "/collections/tenants", "{%s, 'sharding_method': 'custom'}".formatted(VECTORS));
    for (var key : List.of("'acme'", "7")) {
      peer.call("PUT", "/collections/tenants/shards", "{'shard_key': %s}".formatted(key));
      int scale = key.equals("7") ? 100 : 1;
      var points =
          Json.array(
              1,
              4,
              id ->
                  "{'id': %d, 'vector': [%d, 0], 'payload': {'owner': 'of %s'}}"
                      .formatted(id, scale * id, key.replace("'", "")));
      peer.upsert("/collections/tenants", "{'shard_key': %s, 'points': %s}".formatted(key, points));
    }
    var page = open("points?collection=tenants").shows("of acme", "of 7");
    page.fill("search", "#1 \"of 7\"" + Keys.ENTER).lacks("of acme").click("Find similar");
    page.shows("Nearest to point 1 of shard key 7", "Score 100.0").lacks("of acme");

    page.click("Map").shows("Map of 3 points", "of 7").lacks("of acme");
    open("points?collection=tenants&tab=map&key=%22acme%22").shows("Map of 3 points", "of acme");
    page.lacks("of 7").click("Delete");
    browser.dialog().shows("of shard key \"acme\"");
    open("points?collection=tenants&tab=recall").click("Measure").shows("6 of 6 neighbours");
  }

  @Test
  void theMapKeepsItsSelectedPointUntilThatIsDeleted() {
    create("mapped", 600);
    var page = open("points?collection=mapped&tab=map").shows("Map of 500 points");
    var selected =
        (String) browser.evaluate("document.querySelector('.with-panel > :last-child').ariaLabel");
    page.click("Edit");
    browser.dialog().paste("payload", "{\"note\": \"edited\"}");
    browser.confirm("Save");

    browser.region(selected).shows("edited").click("Delete");
    browser.confirm("Delete point");

    page.shows("Map of 499 points").lacks("Delete");
  }

  @Test
  void aTokenForAnAliasSeesItsCollectionUnderThatName() {
    peer.alias("store", "shop").require(200);
    var access = List.of(Map.of("collection", "store", "access", "rw"));
    var page = open("collections").click("Sign out");
    signIn(JWT.create().withClaim("access", access).sign(Algorithm.HMAC256(KEY)));

    page.click("store").shows("Payload indexes", "Point ids").lacks("shop", "Loading", "Cannot");
    page.click("Points").shows("Point 12");
    page.click("Backups").shows("No snapshots yet");

    page.click("Sign out");
    signIn(KEY);
  }

  @Test
  void aRestoreOffersTheMissingCollectionAndOtherwiseNone() {
    create("kept", 1);
    create("lost", 1);
    var backup =
        peer.call("POST", "/backups", "{'collections': ['kept', 'lost']}").path("name").asText();
    open("backups");
    browser.region("Backups").shows(backup).click("Restore");
    assertThat(browser.evaluate("document.querySelector('dialog form').checkValidity()"))
        .isEqualTo(false);
    setPayload("kept", 1, "{'later': true}");
    peer.call("DELETE", "/collections/lost", "");

    open("backups");
    browser.region("Backups").shows(backup).click("Restore");
    browser.confirm("Restore");

    assertThat(payloadOf("lost")).isEqualTo(Json.quoted("{'price': 1}"));
    assertThat(payloadOf("kept").has("later")).isTrue();
    peer.call("DELETE", "/backups/" + backup, "");
  }

  @Test
  void aBackupIsRestoredUnderAnotherName() {
    var backup = peer.call("POST", "/backups", "{'collections': ['shop']}").path("name").asText();
    open("backups");
    browser.region("Backups").shows(backup).click("Restore");
    browser.dialog().fill("as", "shop-copy");

    browser.confirm("Restore");

    assertThat(payloadOf("shop-copy")).isEqualTo(Json.quoted("{'price': 1}"));
    peer.call("DELETE", "/backups/" + backup, "");
  }

  @Test
  void aDeletedCollectionIsRestoredCopiedAndPurged() {
    create("undone", 1);
    purgeAll();
    var page = open("collections?collection=undone").click("Delete collection");
    browser.confirm("Delete collection");
    var deleted = browser.region("Recently deleted").shows("undone", "24 h").click("Restore");
    browser.dialog().fill("as", "a copy");
    browser.confirm("Restore");
    deleted.click("Restore");
    browser.confirm("Restore");
    assertThat(List.of(payloadOf("undone"), payloadOf("a%20copy")))
        .containsOnly(Json.quoted("{'price': 1}"));

    peer.call("DELETE", "/collections/a%20copy", "");
    deleted.shows("a copy").click("Purge");
    browser.confirm("Purge");

    page.lacks("Recently deleted");
    assertThat(peer.read("/deleted")).isEmpty();
  }

  @Test
  void aDeletedShardKeyIsRestored() {
    purgeAll();
    peer.call("PUT", "/collections/keyed", "{%s, 'sharding_method': 'custom'}".formatted(VECTORS));
    peer.call("PUT", "/collections/keyed/shards", "{'shard_key': 'acme'}");
    peer.upsert(
        "/collections/keyed",
        "{'shard_key': 'acme', 'points': [{'id': 1, 'vector': [1, 0], 'payload': {'a': 1}}]}");
    peer.call("POST", "/collections/keyed/shards/delete", "{'shard_key': 'acme'}");
    open("backups");

    browser.region("Recently deleted").shows("acme").click("Restore");
    browser.dialog().shows("shard key \"acme\" of “keyed”");
    browser.confirm("Restore");

    assertThat(payloadOf("keyed")).isEqualTo(Json.quoted("{'a': 1}"));
  }

  @Test
  void theSnapshotOfADeletedCollectionIsRestored() {
    create("gone", 1);
    var snapshot = peer.call("POST", "/collections/gone/snapshots", "").path("name").asText();
    peer.call("DELETE", "/collections/gone", "");
    open("backups");
    var snapshots = browser.region("Snapshots").click("gone (deleted)").shows(snapshot);
    purgeAll();
    open("backups");

    snapshots.click("Another deleted collection…");
    browser.dialog().fill("collection", "gone");
    browser.confirm("Show");
    snapshots.shows(snapshot).lacks("New snapshot").click("Restore");
    browser.dialog().fill("collection", "back").click("Continue").shows("This creates “back”");
    browser.confirm("Restore");

    assertThat(payloadOf("back")).isEqualTo(Json.quoted("{'price': 1}"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "PUT /collections/none/points/payload?wait=true\n{\"payload\": {}, \"filter\": {}}",
        "POST /collections/none/points/payload\n{\"payload\": {}, \"filter\": {}}",
        "POST /collections/none/points/batch\n{\"operations\": [{\"overwrite_payload\": {}}]}",
        "POST /collections/none/shards/0/replicas/promote"
      })
  void theConsoleAsksBeforeItReplacesData(String request) {
    open("console").paste("script", request).click("Run all");

    browser.dialog().shows("may permanently delete or replace data");
  }

  @Test
  void anIndexIsReplacedOnlyAfterAWarning() {
    create("indexed", 1);
    peer.index("/collections/indexed", "price", "float");
    var page = open("collections?collection=indexed").click("Add index");

    browser.dialog().fill("field", "price").click("Add").shows("has an index of type float");
    assertThat(peer.read("/collections/indexed").findValuesAsText("data_type"))
        .containsExactly("float");
    browser.confirm("Replace index");

    page.shows("keyword · ");
  }

  @Test
  void theErrorsOfAScheduleUseTheWordsOfItsForm() {
    open("backups").click("New schedule");

    var dialog = browser.dialog().fill("offset", "24").click("Create");
    dialog.shows("The offset must be less than the interval");
    dialog.fill("interval", "0").click("Create").shows("The interval must be");
  }

  @Test
  void aNewCollectionLeavesItsReplicationFactorToTheServer() {
    open("collections").click("New collection");
    browser.dialog().fill("name", "plain");
    onNextRequest("/collections/plain", "window.sent = options.body");

    browser.confirm("Create");

    assertThat((String) browser.evaluate("sent")).contains("vectors").doesNotContain("replication");
  }

  @Test
  @Order(Order.DEFAULT + 1)
  void aStoppedNodeIsNotShownAsServing() {
    var page = open("cluster").shows("All shards are serving");

    peer.kill();

    page.shows("State unknown", "This page shows the state of").lacks("are serving", "Live");
    page.click("Health").shows("Cannot check the issues").lacks("Nothing needs attention");
  }

  /** Opens a route on a new page, so that nothing of an earlier step is shown. */
  private static Browser.Region open(String route) {
    browser.open(peer.process().url(), route);
    browser.reload();
    return browser.page();
  }

  private static void signIn(String credential) {
    browser.page().fill("credential", credential + Keys.ENTER).shows("Sign out");
  }

  private static Browser.Region search(String text) {
    return open("points?collection=shop&search=" + URLEncoder.encode(text, StandardCharsets.UTF_8));
  }

  /** Types a payload for the collection's only point. */
  private static void edit(String collection, String payload) {
    open("points?collection=" + collection).click("Edit");
    browser.dialog().paste("payload", payload.replace('\'', '"'));
  }

  /** Lets another client write after the dashboard has read the point for the last time. */
  private static void writeBeforeTheSave(String collection, String payload) {
    onNextRequest(
        "/batch",
        "await real('/collections/%s/points/payload?wait=true', {...options, body: JSON.stringify({points: [1], payload: %s})})"
            .formatted(collection, payload));
  }

  /** Runs a script before the page's next change of a path. It may return the response. */
  private static void onNextRequest(String path, String script) {
    browser.evaluate(
        """
        (real => (window.fetch = async (target, options) => {
          if (options.method !== "GET" && target.includes("%s")) {
            window.fetch = real;
            %s;
          }
          return real(target, options);
        }) && true)(window.fetch)\
        """
            .formatted(path, script));
  }

  private static void purgeAll() {
    peer.read("/deleted").forEach(one -> peer.call("DELETE", "/deleted/" + one.path("id"), ""));
  }

  private static Path descriptorOf(String backup) throws IOException {
    try (var files = Files.walk(folder)) {
      return files.filter(file -> file.endsWith(backup + ".json")).findFirst().orElseThrow();
    }
  }

  /** Creates a collection anew, with points on a line. */
  private static void create(String collection, int points) {
    peer.call("DELETE", "/collections/" + collection, "");
    peer.call("PUT", "/collections/" + collection, "{%s}".formatted(VECTORS));
    peer.upsert(
        "/collections/" + collection,
        Json.points(
            1,
            points + 1,
            "{'id': %1$d, 'vector': [%1$d, 0], 'payload': {'price': %1$d}}"::formatted));
  }

  private static void setPayload(String collection, int id, String payload) {
    var body = "{'points': [%d], 'payload': %s}".formatted(id, payload);
    peer.call("POST", "/collections/" + collection + "/points/payload?wait=true", body);
  }

  private static void overwritePayload(String collection, String payload) {
    var body = "{'points': [1], 'payload': %s}".formatted(payload);
    peer.call("PUT", "/collections/" + collection + "/points/payload?wait=true", body);
  }

  private static JsonNode payloadOf(String collection) {
    return peer.read("/collections/" + collection + "/points/1").path("payload");
  }
}
