package io.sampo.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import com.auth0.jwt.JWT;
import com.auth0.jwt.algorithms.Algorithm;
import io.sampo.contract.SampoProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/** Tests the dashboard of a single node with keys and tokens, below a proxy's path prefix. */
class DashboardAccessTest {
  private static final String KEY = "full";
  private static final String READ_ONLY_KEY = "reader";
  private static final String SAMPLE = "sample-coffee";

  @TempDir private static Path folder;
  @AutoClose private static Browser browser;
  @AutoClose private static SampoProcess server;
  @AutoClose private static PrefixProxy proxy;

  @BeforeAll
  static void startAndAddTheSample() throws IOException {
    browser = new Browser(folder);
    server =
        SampoProcess.launched(
            folder,
            Map.of(
                "QDRANT__SERVICE__API_KEY", KEY,
                "QDRANT__SERVICE__READ_ONLY_API_KEY", READ_ONLY_KEY,
                "QDRANT__SERVICE__JWT_RBAC", "true"));
    server.awaitReady(Browser.STARTUP_TIMEOUT);
    proxy = new PrefixProxy(server.url());
    browser.open(proxy.url(), "");
    signIn(KEY).click("Add a sample collection");
    browser.confirm("Add sample");
  }

  @BeforeEach
  void startSignedOut() {
    browser.open(proxy.url(), "");
    browser.restartSession();
  }

  @AfterEach
  void noScriptFailed() {
    assertThat(browser.errors()).isEmpty();
  }

  @Test
  void onlyAValidKeyOpensTheFirstPageWhichIsSmall() {
    signIn("wrong").shows("Invalid").lacks(SAMPLE);
    signIn(KEY).shows("Full access", "600 points");
    var bytes =
        browser.evaluate(
            "performance.getEntries().reduce((sum, each) => sum + (each.encodedBodySize ?? 0), 0)");
    assertThat((Long) bytes).isBetween(30_000L, 300_000L);
    browser.page().click("Sign out").shows("API key or token");
  }

  @Test
  void aReadOnlyKeyIsOfferedNoChanges() {
    var page = signIn(READ_ONLY_KEY);
    page.click("Collections").shows("1 collection").lacks("New collection");
    page.click(SAMPLE).shows("Payload indexes").lacks("Change", "Add index", "Delete collection");
    page.click("Points").shows("Find similar").lacks("Edit", "Delete");
    page.click("Backups").shows("No backups yet").lacks("New backup", "New snapshot", "Upload");
    page.click("Health").shows("Issues").lacks("Slow requests", "Loading", "Cannot");
  }

  @Test
  void aTokenForPointsIsOfferedOnlyThose() {
    var access = List.of(Map.of("collection", SAMPLE, "access", "prw"));
    var page = signIn(JWT.create().withClaim("access", access).sign(Algorithm.HMAC256(KEY)));
    page.click(SAMPLE).shows("Payload indexes").lacks("Cluster", "Add index", "Loading", "Cannot");
    page.click("Points").shows("Edit", "Delete");
    page.click("Backups").shows("No access");
  }

  @Test
  void aTenantTokenSeesNoStatisticsOfTheWholeCollection() {
    var entry = Map.of("collection", SAMPLE, "access", "krw", "shard_keys", List.of("acme"));
    var page =
        signIn(JWT.create().withClaim("access", List.of(entry)).sign(Algorithm.HMAC256(KEY)));
    page.shows("Tenant access: acme").click(SAMPLE).shows("Payload indexes");
    page.lacks("600", "Memory and disk", "Add index", "Loading", "Cannot");
    page.click("Backups").shows("No access");
  }

  @Test
  void aSnapshotIsDownloadedWithTheKeyAndUploadedAgain() {
    var page = signIn(KEY).click("Backups").click("New snapshot");
    browser.confirm("Create");
    page.click("Download");
    var file =
        folder.resolve((String) browser.evaluate("document.querySelector('tbody td').innerText"));
    browser.await(() -> assertThat(file).isNotEmptyFile());

    page.click("Upload");
    browser.dialog().attach("snapshot", file).fill("collection", "copy").click("Continue");
    browser.confirm("Restore");

    page.click("Collections").click("copy").shows("600").click("Delete collection");
    browser.dialog().shows("“copy” and its 600 points");
    browser.confirm("Delete collection");
    page.shows("1 collection");
  }

  private static Browser.Region signIn(String credential) {
    return browser.page().fill("credential", credential + Keys.ENTER);
  }
}
