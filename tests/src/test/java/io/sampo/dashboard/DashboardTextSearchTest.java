package io.sampo.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.contract.MockModelServer;
import io.sampo.contract.SampoProcess;
import io.sampo.harness.Json;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.Keys;

/** Tests the ranked search of the Points view, with a {@link MockModelServer}. */
@Tag("long")
class DashboardTextSearchTest extends DashboardTestBase {
  private static final List<String> TEXTS = List.of("red fox", "red red hen!", "baobab", "kebab!!");
  private static final String BM25 = "'bm25': {'model': 'qdrant/bm25'}";

  @AutoClose private static MockModelServer models;
  @AutoClose private static SampoProcess server;

  @BeforeAll
  static void start() {
    models = new MockModelServer();
    server =
        SampoProcess.launched(
            folder,
            Map.of(
                "QDRANT__INFERENCE__PROVIDERS__MOCK__URL",
                models.url(),
                "QDRANT__INFERENCE__PROVIDERS__MOCK__RERANK_MODELS",
                "ranker"));
    server.awaitReady(Browser.STARTUP_TIMEOUT);
  }

  @Test
  void wordsRankAndOtherTermsFilter() {
    var page = open("words", "{" + BM25 + "}");

    page.fill("search", "red foxes unicorn" + Keys.ENTER).shows("Score").lacks("Rank by");
    lists(0, 1);
    page.fill("search", "red foxes id>0" + Keys.ENTER);
    lists(1);
    page.fill("search", "hen \"fox\"" + Keys.ENTER);
    lists(0);
    page.fill("search", "id>1" + Keys.ENTER).lacks("Score");
    lists(2, 3);
    page.fill("search", "id = 1" + Keys.ENTER).click("Search for id:1");
    lists(1);
  }

  @Test
  void aModelsVectorMakesTheSearchHybrid() {
    var page = open("hybrid", "{" + BM25 + ", 'dense': {'model': 'mock/m'}}");

    page.fill("search", "hen bbb id>0" + Keys.ENTER);
    lists(1, 2, 3);
    page.click("mock/ranker");
    lists(3, 1, 2);
    page.click("None").click("dense");
    lists(2, 3, 1);
    page.click("Find similar").shows("Nearest to point 2", "Point 3");
  }

  @Test
  void anEditedTextIsFoundOnlyByItsNewWords() {
    var page =
        open(
            "edited",
            "{"
                + BM25
                + ", 'dense': {'model': 'mock/m'}}, 'sources': {'bm25': ['\\'the text\\'', 'more.tags']}");

    put(
        "edited/points/vectors?wait=true",
        "{'points': [{'id': 1, 'vector': {'sampo_hash_bm25': {'indices': [7], 'values': [1]}}}]}");

    edit(0, "{'the text': 'grey wolf', 'more': {'tags': ['wild', 7]}}");
    edit(1, "{'the text': ' '}");

    page.fill("search", "red baobab" + Keys.ENTER).click("bm25");
    lists(2);
    page.fill("search", "wolf" + Keys.ENTER);
    lists(0);
    page.fill("search", "wild kebab" + Keys.ENTER);
    lists(3, 0);
    assertThat(server.get("/collections/edited/points/1").text())
        .contains("\"vector\"")
        .doesNotContain("bm25");
  }

  private static void edit(int id, String payload) {
    browser.region("Point " + id).click("Edit");
    browser.dialog().shows("embedded again").fill("payload", payload.replace('\'', '"'));
    browser.confirm("Save");
  }

  @Test
  void aFailingModelIsReportedAndCanBeBypassed() {
    var page = open("failing", "{" + BM25 + ", 'dense': {'model': 'mock/status-503'}}");

    page.fill("search", "hen" + Keys.ENTER).shows("responded with status 503").click("bm25");
    lists(1);
  }

  @Test
  void wordsFilterIfTheMetadataIsUnusable() {
    var page = open("unusable", "{'gone': {'model': 'qdrant/bm25'}, 'dense': 7}");

    page.fill("search", "red hen" + Keys.ENTER);
    lists(1);
    page.lacks("Score");
  }

  private static void lists(int... ids) {
    var expected = IntStream.of(ids).mapToObj(id -> "Point " + id).toList();
    var cards =
        "[...document.querySelector('.points')?.children ?? []].map(card => card.ariaLabel)";
    browser.await(() -> assertThat(browser.evaluate(cards)).isEqualTo(expected));
  }

  private static Browser.Region open(String collection, String vectors) {
    put(
        collection,
        """
        {'vectors': {'dense': {'size': 3, 'distance': 'Dot'}},
         'sparse_vectors': {'bm25': {'modifier': 'idf'}, 'sampo_hash_bm25': {}},
         'metadata': {'text_search': {'field': 'the text', 'vectors': %s}}}\
        """
            .formatted(vectors));
    put(
        collection + "/points?wait=true",
        Json.points(
            0,
            TEXTS.size(),
            id ->
                """
                {'id': %1$d, 'payload': {'id': %1$d, 'the text': '%2$s'}, 'vector': {
                  'bm25': {'text': '%2$s', 'model': 'qdrant/bm25'}, 'dense': {'text': '%2$s', 'model': 'mock/m'}}}\
                """
                    .formatted(id, TEXTS.get(id))));
    return browser
        .open(server.url(), "points?collection=" + collection)
        .shows("4 points in " + collection, "Point 3");
  }

  private static void put(String path, String json) {
    server.call("PUT", "/collections/" + path, json);
  }
}
