package io.sampo.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.api.settings.ServiceKeys;
import io.sampo.http.ClasspathStaticAssetProvider;
import io.sampo.runtime.settings.NodeConfig;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class FolderStaticAssetProviderTest {
  private static final String SCRIPT = "console.log('ä');\n".repeat(10_000);
  private Path web;
  private StartedNode node;

  @BeforeAll
  void start(@TempDir Path folder) throws Exception {
    web = folder.resolve("web");
    Files.createDirectories(web.resolve("assets"));
    Files.writeString(web.resolve("index.html"), "index");
    Files.writeString(web.resolve("assets/my app.mjs"), SCRIPT);
    Files.writeString(web.resolve(".env"), "secret");
    Files.writeString(folder.resolve("web-secret.txt"), "secret");
    Files.createSymbolicLink(web.resolve("outside"), folder);
    Files.createSymbolicLink(web.resolve("inside.html"), web.resolve("index.html"));
    node =
        StartedNode.start(
            folder,
            Map.of(
                "QDRANT__SERVICE__STATIC_CONTENT_DIR",
                "./web",
                "QDRANT__SERVICE__HIDE_JWT_DASHBOARD",
                "true",
                "QDRANT__SERVICE__API_KEY",
                "key"));
  }

  @AfterAll
  void stop() {
    node.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "/", "/index.html?v=1", "/inside.html"})
  void servesTheIndexWithoutKeyRedirectOrPolicy(String path) throws Exception {
    var page = node.send("GET /dashboard" + path, "");
    assertThat(page.body()).asString(StandardCharsets.UTF_8).isEqualTo("index");
    assertThat(page.headers().map())
        .containsKey("x-frame-options")
        .doesNotContainKey("content-security-policy");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "../web-secret.txt",
        "%2e%2e/web-secret.txt",
        "assets%2F..%2F.env",
        "outside/web-secret.txt",
        ".env",
        "assets",
        "assets/",
        "index.html%00",
        "missing.js"
      })
  void servesOnlyVisibleFilesInsideTheFolder(String path) throws Exception {
    assertThat(node.send("GET /dashboard/" + path, "").statusCode()).isEqualTo(404);
  }

  @Test
  void compressesScripts() throws Exception {
    var response =
        node.send("GET /dashboard/assets/my%20app.mjs", "", "accept-encoding", "br, gzip");
    assertThat(response.headers().firstValue("content-type"))
        .contains("text/javascript; charset=UTF-8");
    assertThat(new GZIPInputStream(new ByteArrayInputStream(response.body())))
        .asString(StandardCharsets.UTF_8)
        .isEqualTo(SCRIPT);
  }

  @Test
  void sendsAFileAgainOnlyIfItChanged() throws Exception {
    var file = Files.createFile(web.resolve("a.css"));
    var route = "GET /dashboard/a.css";
    var tag = node.send(route, "").headers().firstValue("etag").orElseThrow();
    assertThat(node.send(route, "", "if-none-match", tag).statusCode()).isEqualTo(304);
    Files.writeString(file, "a {}");
    assertThat(node.send(route, "", "if-none-match", tag).body()).hasSize(4);
  }

  @ParameterizedTest
  @ValueSource(strings = {"GET", "HEAD"})
  void finishedDownloadsDoNotCountTowardsTheLimit(String method) throws Exception {
    for (int i = 0; i < 140; i++) {
      assertThat(node.send(method + " /dashboard", "").statusCode()).isEqualTo(200);
    }
  }

  @Test
  void telemetryTellsQdrantsUiToHideItsTokenPage() throws Exception {
    assertThat(node.send("GET /telemetry", "", "api-key", "key").body())
        .asString(StandardCharsets.UTF_8)
        .contains("\"hide_jwt_dashboard\":true");
  }

  @Test
  void aMissingFolderFallsBackToTheBuiltInDashboardUnlessDisabled() {
    var missing =
        NodeConfig.DEFAULTS.with(
            ServiceKeys.STATIC_CONTENT_DIR, Optional.of(web.resolve("missing").toString()));
    assertThat(FolderStaticAssetProvider.select(missing))
        .contains(ClasspathStaticAssetProvider.DASHBOARD);
    assertThat(
            FolderStaticAssetProvider.select(
                missing.with(ServiceKeys.ENABLE_STATIC_CONTENT, false)))
        .isEmpty();
  }
}
