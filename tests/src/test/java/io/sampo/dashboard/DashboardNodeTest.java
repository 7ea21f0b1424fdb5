package io.sampo.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import com.auth0.jwt.JWT;
import com.auth0.jwt.algorithms.Algorithm;
import io.sampo.contract.SampoProcess;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.Keys;

/**
 * Tests the dashboard of a single node with keys and tokens. The browser reaches it below a proxy's
 * path prefix, and over plain HTTP on a host other than localhost.
 */
class DashboardNodeTest extends DashboardTestBase {
  private static final String KEY = "full-access-key";
  private static final String READ_ONLY_KEY = "reader";
  private static final String SAMPLE = "sample-coffee";

  @AutoClose private static SampoProcess server;
  @AutoClose private static PrefixProxy proxy;

  @BeforeAll
  static void startAndAddTheSample() throws IOException {
    server =
        SampoProcess.launched(
            folder,
            Map.of(
                "QDRANT__SERVICE__API_KEY", KEY,
                "QDRANT__SERVICE__READ_ONLY_API_KEY", READ_ONLY_KEY,
                "QDRANT__SERVICE__JWT_RBAC", "true"));
    server.awaitReady(Browser.STARTUP_TIMEOUT);
    proxy = new PrefixProxy(server.url());
    browser.open(proxy.url(Chromium.REMOTE_HOST), "");
    signIn(KEY).click("Add a sample collection");
    browser.confirm("Add sample");
  }

  @BeforeEach
  void startSignedOut() {
    browser.open(proxy.url(Chromium.REMOTE_HOST), "");
    browser.restartSession();
  }

  @Test
  void onlyAValidKeyOpensTheFirstPageWhichIsSmall() {
    signIn("wrong").shows("Invalid").lacks(SAMPLE);
    signIn(KEY).shows("Full access", "1 collection", "600").lacks("Peers up");
    var bytes =
        browser.evaluate(
            "performance.getEntries().reduce((sum, each) => sum + (each.encodedBodySize ?? 0), 0)");
    assertThat((Long) bytes).isBetween(30_000L, 300_000L);
    browser.page().click("Sign out").shows("API key or token");
  }

  @Test
  @Tag("extended")
  void nothingTypedSurvivesAChangeOfUser() {
    var page = signIn(KEY).click("Console").paste("script", "GET /access\napi-key: typed-secret");
    page.click("Points").fill("search", "typed-secret" + Keys.ENTER).shows("Nothing matches");
    page.fill("search", "#1" + Keys.ENTER).shows("Point 1").click("Edit");
    browser.dialog().shows("Payload");
    var expired = JWT.create().withExpiresAt(Instant.EPOCH).sign(Algorithm.HMAC256(KEY));
    browser.evaluate(
        "import('./api/client.js').then(client => client.setCredential('%s') ?? true)"
            .formatted(expired));

    browser.poll();

    page.shows("The token has expired").lacks("Payload");
    assertThat(browser.evaluate("location.hash")).isEqualTo("#/points");
    signIn(READ_ONLY_KEY).click("Console").shows("Requests");
    assertThat((String) browser.evaluate("document.querySelector('textarea').value"))
        .contains(SAMPLE)
        .doesNotContain("typed-secret");
  }

  @Test
  @Tag("extended")
  void aReadOnlyKeyIsOfferedNoChanges() {
    var page = signIn(READ_ONLY_KEY);
    page.click("Collections").shows("1 collection").lacks("New collection", "Tokens");
    page.click(SAMPLE).shows("Payload indexes").lacks("Change", "Add index", "Delete collection");
    page.click("Points").shows("Find similar").lacks("Edit", "Delete");
    page.click("Backups").shows("No backups yet").lacks("New backup", "New snapshot", "Upload");
    page.click("Health").shows("Issues").lacks("Slow requests", "Loading", "Cannot");
  }

  @Test
  @Tag("extended")
  void aTokenForPointsIsOfferedOnlyThose() {
    var access = List.of(Map.of("collection", SAMPLE, "access", "prw"));
    var page = signIn(JWT.create().withClaim("access", access).sign(Algorithm.HMAC256(KEY)));
    page.click(SAMPLE).shows("Payload indexes").lacks("Cluster", "Add index", "Loading", "Cannot");
    page.click("Points").shows("Edit", "Delete");
    page.click("Backups").shows("No access");
  }

  @Test
  @Tag("extended")
  void aTenantTokenSeesNoStatisticsOfTheWholeCollection() {
    var entry = Map.of("collection", SAMPLE, "access", "krw", "shard_keys", List.of("acme"));
    var page =
        signIn(JWT.create().withClaim("access", List.of(entry)).sign(Algorithm.HMAC256(KEY)));
    page.shows("Tenant access: acme").click(SAMPLE).shows("Payload indexes");
    page.lacks("600", "Memory and disk", "Add index", "Loading", "Cannot");
    page.click("Backups").shows("No access");
  }

  @Test
  @Tag("extended")
  void aSnapshotIsDownloadedWithTheKeyAndUploadedAgain() {
    // From another host, Chromium holds a plain HTTP download back until the user keeps it.
    browser.open(proxy.url("localhost"), "");
    var page = signIn(KEY).click("Backups").click("New snapshot");
    browser.confirm("Create");
    page.click("Download");
    var name = browser.evaluate("document.body.innerText.match(/\\S+\\.snapshot/)[0]");
    var file = folder.resolve((String) name);
    browser.await(() -> assertThat(file).isNotEmptyFile());

    page.click("Upload");
    browser.dialog().attach("snapshot", file).fill("collection", "copy").click("Continue");
    browser.confirm("Restore");

    page.click("Collections").click("copy").shows("600").click("Delete collection");
    browser.dialog().shows("“copy” and its 600 points");
    browser.confirm("Delete collection");
    page.shows("1 collection");
  }

  @Test
  void aTokenIsMadeCopiedAndSignedInWith() {
    var page = signIn(KEY).click("Tokens");
    assertThat(browser.evaluate("isSecureContext")).isEqualTo(false);
    page.fill("collection-0", SAMPLE).click("Write points").click("Add a collection");
    page.fill("collection-1", SAMPLE).click("Make token").shows("is named twice");
    page.fill("collection-1", "later").fill("tenant-1", "18446744073709551615");
    page.paste("subject", "José").click("In 1 day");

    var earliest = Instant.now().plus(Duration.ofDays(1)).minusSeconds(1);
    page.click("Make token").shows("There is no collection or alias “later” yet");

    var token = JWT.decode((String) browser.evaluate("document.getElementById('token').value"));
    assertThat(token.getSubject()).isEqualTo("José");
    assertThat(token.getExpiresAtAsInstant())
        .isBetween(earliest, Instant.now().plus(Duration.ofDays(1)));
    var requested = "performance.getEntries().map(each => each.name).join() + location";
    assertThat((String) browser.evaluate(requested)).doesNotContain(KEY, token.getSignature());

    // Only a real key press may write to the clipboard.
    browser.evaluate("document.getElementById('token').focus() ?? true");
    browser.press(Keys.chord(Keys.SHIFT, Keys.TAB), Keys.ENTER);
    page.shows("The token was copied").fill("subject", "other").lacks("Copy");
    page.click("Sign out").fill("credential", Keys.chord(Keys.CONTROL, "v") + Keys.ENTER);
    page.shows("Tenant access: 18446744073709551615").lacks("Tokens");
    page.click("Points").shows("Edit", "Delete");
  }

  @Test
  @Tag("extended")
  void tokensThatCannotWorkAreExplained() {
    signIn(JWT.create().withExpiresAt(Instant.EPOCH).sign(Algorithm.HMAC256(KEY)))
        .shows("The token has expired");
    signIn(JWT.create().sign(Algorithm.HMAC256("other"))).shows("signed with another key");

    var page = signIn(KEY).click("Tokens").fill("collection-0", SAMPLE).fill("tenant-0", "acme");

    page.click("Make token").shows("has no custom sharding");
  }

  @Test
  @Tag("extended")
  void aTokenWithFullAccessCannotMakeAnother() {
    var page = signIn(KEY).click("Tokens").click("Manage all").click("Never");
    page.click("Make token").shows("It never expires");
    var token = (String) browser.evaluate("document.getElementById('token').value");

    page.click("Sign out");

    signIn(token).shows("Full access", "A token cannot sign another token").lacks("Make token");
  }

  /** The lengths cross each boundary of SHA-256's padding, and that at which a key is hashed. */
  @Test
  void signaturesAreThoseOfTheJdkForEveryLength() {
    var tokens =
        (List<?>)
            browser.evaluate(
                """
                import('./tokens/jwt.js').then(({sign}) => Array.from({length: 140},
                  (_, n) => sign({sub: 's'.repeat(n)}, 'é' + 'k'.repeat(n))))\
                """);

    assertThat(tokens).hasSize(140);
    for (int n = 0; n < tokens.size(); n++) {
      var verifier = JWT.require(Algorithm.HMAC256("é" + "k".repeat(n))).build();
      assertThat(verifier.verify((String) tokens.get(n)).getSubject()).hasSize(n);
    }
  }

  @Test
  @Tag("extended")
  void theConsolesExamplesRunOneByOneAndTogether() {
    var page = signIn(KEY).click("Console").click("Run");
    var responses = browser.region("Responses").shows("GET /collections", SAMPLE).lacks("POST");

    page.click("Run all");

    responses.shows("Brazil lot", "\"value\": \"Sumatra\"").lacks("Stopped", "Waiting");
  }

  @Test
  void theConsoleRunsPastedRequestsInOrderUntilOneFails() {
    var page = signIn(KEY).click("Console");
    page.paste(
        "script",
        """
        ```http
        PUT /collections/{collection_name} // a new one

        {"vectors": {"size": 2, "distance": "Dot",},}
        ```
        /* Not this one:
        GET /commented/out */
        PUT http://localhost:6333/collections/{collection_name}/points?wait=true HTTP/1.1
        Content-Type: application/json

        {"points": [{
          "id": 18446744073709551615, # the largest id
          "vector": [1, 0], // it's "dense
          "payload": {"text": "http://a#b /* c */ ...,]", "of": "{collection_name}"}
        }]}
        POST collections/{collection_name}/points/scroll {"limit": 1}
        DELETE /collections/{collection_name}
        GET /collections/{collection_name}
        GET /aliases
        """);
    page.click("Run all").shows("Line 2: Enter the collection");

    page.fill("collection", "my notes").click("Run all");
    browser.dialog().shows("DELETE /collections/my%20notes may");
    browser.confirm("Send");

    browser
        .region("Responses")
        .shows("18446744073709551615", "http://a#b /* c */ ...,]", "\"of\": \"my notes\"")
        .shows("404", "Stopped at request 5. Not sent: 1 request")
        .lacks("commented", "/aliases");
  }

  @Test
  @Tag("extended")
  void theConsoleSendsNothingIfARequestHasAMistake() {
    var page = signIn(KEY).click("Console");
    var mistakes =
        List.of(
            Map.entry("POST /a\n{\"query\": [1, ...]}", "Line 3: Replace “...”"),
            Map.entry("POST /a\n{\"a\": 1 // c\n\"b\": 2}", "Line 4: The body is not valid JSON"),
            Map.entry("POST /a\n{\"a\": 1\n\nGET /b", "Line 3: The body is not valid JSON"),
            Map.entry("GET /snapshots/{snapshot_name}", "Line 2: Replace {snapshot_name}"),
            Map.entry("GET /a\n{}", "Line 2: A GET request cannot have a body"),
            Map.entry("GET http://127.0.0.1:1/a", "Line 2: The console sends requests only"),
            Map.entry("GET /a/..", "cannot request a path"),
            Map.entry("GET /a\n".repeat(100), "at most 100 requests"));
    for (var mistake : mistakes) {
      page.paste("script", "GET /collections\n" + mistake.getKey()).click("Run all");
      page.shows(mistake.getValue(), "Nothing has been sent yet");
    }
    page.paste("script", "curl localhost").click("Run").shows("starts with a method and a path");
  }

  @Test
  @Tag("extended")
  void theConsoleAcceptsItsOwnAddressAndTheSpacesOfWebPages() {
    var page = signIn(KEY).click("Console");
    var request =
        "POST %scollections/%s/points/count\n{\u00a0\"filter\":\u200b{\"must\": {\"has_id\": [1]}}}"
            .formatted(browser.evaluate("location.href.split('dashboard')[0]"), SAMPLE);

    page.paste("script", request).click("Run all");

    browser.region("Responses").shows("200", "\"count\": 1");
  }

  @Test
  @Tag("extended")
  void theConsoleRunsTheRequestBelowACommentWithItsOwnKey() {
    signIn(KEY)
        .click("Console")
        .paste("script", "GET /aliases\n\n// Who am I?\nGET /access\napi-key: " + READ_ONLY_KEY);

    browser.press(Keys.UP, Keys.UP, Keys.chord(Keys.CONTROL, Keys.ENTER));

    browser.region("Responses").shows("\"global\": \"r\"").lacks("/aliases");
  }

  @Test
  @Tag("extended")
  void theConsoleCompletesPathsAndBodiesByKeyboard() {
    var page = signIn(KEY).click("Console");
    page.paste("script", "POST /collections/%s/points/cou".formatted(SAMPLE));
    var completions = browser.region("Completions").shows("/points/count");
    browser.press(Keys.TAB, Keys.ENTER, "\n{\"filter\": {\"must\": [ // ids\n{\"has_i");
    completions.shows("has_id").lacks("has_vector");

    browser.press(Keys.TAB, Keys.ENTER, "[1, 2]}]}}", Keys.chord(Keys.CONTROL, Keys.ENTER));

    browser.region("Responses").shows("200", "\"count\": 2");
    page.fill("script", Keys.DELETE.toString());
    browser.evaluate("document.querySelector('details').open = true");
    page.fill("endpoint", "count points").click("Count points");
    completions.shows("exact");
  }

  @Test
  @Tag("extended")
  void figuresSayWhatTheyCount() {
    var page = signIn(KEY).click("Console");
    page.paste(
            "script",
            """
            PUT /collections/hybrid
            {"vectors": {"size": 1, "distance": "Dot"}, "sparse_vectors": {"words": {}}}
            PUT /collections/hybrid/points?wait=true
            {"points": [{"id": 1, "vector": {"": [1], "words": {"indices": [1], "values": [1]}}}]}
            PATCH /collections/hybrid
            {"metadata": {"progress": 1}}
            """)
        .click("Run all");
    browser.region("Responses").shows("PATCH").lacks("Waiting", "error");

    page.click("Cluster");
    browser.region("Shard 0 of hybrid on This node: Active").shows("Shard 0");
    browser.region("Recent events").shows("hybrid was created").lacks("new settings");
    page.click("hybrid").shows("Dense index\nNone").lacks("Indexed vectors");
    page.click("Delete collection");
    browser.confirm("Delete collection");
  }

  private static Browser.Region signIn(String credential) {
    return browser.page().fill("credential", credential + Keys.ENTER);
  }
}
