package io.sampo.dashboard;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.contract.SampoProcess;
import io.sampo.harness.Website;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.chrome.ChromeDriver;

/** Tries what pages in a real browser can do to a node without a key. */
@Tag("extended")
class ForeignPageTest {
  private static final String LISTED_HOST = "app." + Chromium.REMOTE_HOST;
  private static final String NOTES = "/collections/notes";

  /** Reads a point, and deletes it with a request that needs no preflight. */
  private static final String READ_AND_DELETE =
      """
      const [notes, done] = arguments;
      (async () => {
        const text = await fetch(notes + '/points/1').then(it => it.text()).catch(String);
        const deletion = {method: 'POST', mode: 'no-cors', body: '{"points": [1]}'};
        await fetch(notes + '/points/delete?wait=true', deletion).catch(String);
        done(text);
      })();
      """;

  @TempDir private static Path folder;

  @AutoClose("quit")
  private static ChromeDriver driver;

  @AutoClose private static SampoProcess server;
  @AutoClose private static Website site;

  @BeforeAll
  static void start() {
    site = Website.of(200, "<html></html>".getBytes(UTF_8));
    driver = Chromium.start(folder);
    driver.manage().timeouts().scriptTimeout(Browser.TIMEOUT);
    server =
        SampoProcess.launched(
            folder, Map.of("QDRANT__SERVICE__KEYLESS_ORIGINS", page(LISTED_HOST)));
    server.awaitReady(Browser.STARTUP_TIMEOUT);
    server.put(NOTES, "{\"vectors\": {}}");
  }

  private static String page(String host) {
    return "http://" + host + ":" + site.port();
  }

  private static String node(String host) {
    return "http://" + host + ":" + server.httpPort();
  }

  @Test
  void foreignPageNeitherReadsNorDeletes() {
    assertAccess(page(Chromium.REMOTE_HOST), node("127.0.0.1"), false);
    assertAccess(page(Chromium.REMOTE_HOST), node(LISTED_HOST), false);
  }

  @Test
  void pageWhoseNameNowResolvesToTheNodeNeitherReadsNorDeletes() {
    var rebound = node(Chromium.REMOTE_HOST);
    assertAccess(rebound + "/healthz", rebound, false);
  }

  @Test
  void localListedAndOwnPagesReadAndDelete() {
    assertAccess(page("localhost"), node("127.0.0.1"), true);
    assertAccess(page(LISTED_HOST), node("localhost"), true);
    assertAccess(node("127.0.0.1") + "/dashboard/", node("127.0.0.1"), true);
    assertAccess(node(LISTED_HOST) + "/dashboard/", node(LISTED_HOST), true);
  }

  private static void assertAccess(String page, String node, boolean isAllowed) {
    var point = "{\"points\": [{\"id\": 1, \"vector\": {}, \"payload\": {\"a\": \"diary\"}}]}";
    assertThat(server.put(NOTES + "/points?wait=true", point).status()).isEqualTo(200);

    driver.get(page);
    var text = String.valueOf(driver.executeAsyncScript(READ_AND_DELETE, node + NOTES));

    assertThat(text.contains("diary")).as("%s has read %s", page, text).isEqualTo(isAllowed);
    assertThat(server.get(NOTES + "/points/1").status())
        .as("the point after %s", page)
        .isEqualTo(isAllowed ? 404 : 200);
  }
}
