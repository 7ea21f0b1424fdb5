package io.sampo.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.sampo.node.cli.admin.ScriptedServer;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks the queries of a collection with a model, and the table of hits. */
class SearchCommandTest {
  @AutoClose private final ScriptedServer server = new ScriptedServer();

  @BeforeEach
  void script() {
    server.results(
        "GET /collections/c",
        """
        {'config': {'metadata': {'text_search': {'field': 'my text', 'vectors': {
          'bm25': {'model': 'qdrant/bm25', 'options': {'language': 'german'}}, 'dense': {'model': 'p/m'}}}}}}\
        """);
    server.results(
        "POST /collections/c/points/query",
        "{'points': [{'id': 7, 'score': 0.5, 'payload': {'k\\u001b': [1], 'my text': 'a\\n\\u001b[2J%s'}}]}"
            .formatted("x".repeat(200)));
  }

  private CommandRun run(String line) throws InterruptedException {
    return CommandRun.of(Map.of("SAMPO_URL", server.url().toString()), line.split(" "))
        .assertExit(0);
  }

  private void assertQuery(String expected) throws IOException {
    var json = new ObjectMapper();
    assertThat(json.readTree(server.writes().getLast().split(" ", 3)[2]))
        .isEqualTo(json.readTree(expected.replace('\'', '"')));
  }

  @Test
  void fusesAllVectorsAndThenReranks() throws Exception {
    run("search c red car --limit 3 --rerank p/r --filter {\"must\":[]}");
    assertQuery(
        """
        {'limit': 3, 'with_payload': true,
         'query': {'text': 'red car', 'model': 'p/r', 'options': {'field': '\\'my text\\''}},
         'prefetch': {'limit': 50, 'query': {'fusion': 'rrf'}, 'prefetch': [
           {'using': 'bm25', 'limit': 50, 'filter': {'must': []},
            'query': {'text': 'red car', 'model': 'qdrant/bm25', 'options': {'language': 'german'}}},
           {'using': 'dense', 'limit': 50, 'filter': {'must': []}, 'query': {'text': 'red car', 'model': 'p/m'}}]}}\
        """);
  }

  @Test
  void searchesOneVectorOnRequest() throws Exception {
    run("search c car --using dense");
    assertQuery(
        "{'using': 'dense', 'limit': 10, 'with_payload': true, 'query': {'text': 'car', 'model': 'p/m'}}");
  }

  @Test
  void printsEachHitOnOneLineWithoutControlCharacters() throws Exception {
    var lines = run("search c car").out().lines().toList();
    assertThat(lines).hasSize(2).allMatch(line -> line.length() <= 120 && !line.contains("\033"));
    assertThat(lines.getLast()).startsWith("0.5000  7   a <U+001B>[2Jxx").endsWith("...  [1]");
  }
}
