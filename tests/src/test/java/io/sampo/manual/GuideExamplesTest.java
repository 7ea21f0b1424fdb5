package io.sampo.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.qdrant.client.QdrantClient;
import io.sampo.contract.MockModelServer;
import io.sampo.contract.SampoProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Follows the pages for application developers against one server. */
class GuideExamplesTest {
  private static final List<String> CURL_GUIDES =
      List.of(
          "docs/guides/tutorial.md",
          "docs/guides/filtering.md",
          "docs/guides/hybrid-search.md",
          "docs/guides/recommendations.md",
          "docs/guides/explain.md");

  @AutoClose private static MockModelServer models;
  @AutoClose private static SampoProcess server;

  @BeforeAll
  static void startServer(@TempDir Path directory) throws IOException {
    models = new MockModelServer();
    server =
        SampoProcess.start(
            directory,
            Map.of(
                "QDRANT__INFERENCE__PROVIDERS__RANKER__URL",
                models.url(),
                "QDRANT__INFERENCE__PROVIDERS__RANKER__RERANK_MODELS",
                "ms-marco-MiniLM-L6-v2"));
  }

  @Test
  void readmeLoadsAndSearchesAFile(@TempDir Path directory) throws Exception {
    Files.createSymbolicLink(directory.resolve("bin"), Page.ROOT.resolve("bin"));
    new ExampleRunner(directory, server).runFirstShellBlock("README.md");
  }

  @ParameterizedTest
  @FieldSource("CURL_GUIDES")
  void curlExamplesWork(String page, @TempDir Path directory) throws Exception {
    new ExampleRunner(directory, server).run(page);
  }

  @ParameterizedTest
  @MethodSource("otherPages")
  @Tag("long")
  void otherExamplesWork(String page, @TempDir Path directory) throws Exception {
    new ExampleRunner(directory, server).run(page);
  }

  @Test
  void javaGuideNamesTheTestedClient() throws IOException {
    var jar = QdrantClient.class.getProtectionDomain().getCodeSource().getLocation().getPath();
    var version = jar.replaceAll(".*/client-(.+)\\.jar", "$1");
    assertThat(Files.readString(Page.ROOT.resolve("docs/guides/java.md")))
        .contains("<version>" + version + "</version>");
  }

  /** Lists the directory, so that a new guide is run without a change here. */
  static List<String> otherPages() throws IOException {
    try (var files = Files.list(Page.ROOT.resolve("docs/guides"))) {
      var guides =
          files
              .filter(file -> ExampleRunner.hasExamples(Page.read(file)))
              .map(file -> Page.ROOT.relativize(file).toString())
              .filter(page ->
                  !CURL_GUIDES.contains(page) && !page.equals(MultitenancyExamplesTest.PAGE))
              .sorted();
      var others = Stream.of("docs/reference/collection-settings.md");
      return Stream.concat(others, guides).toList();
    }
  }
}
