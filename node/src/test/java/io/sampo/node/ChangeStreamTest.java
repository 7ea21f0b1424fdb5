package io.sampo.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.sampo.node.cli.CommandRun;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the change stream of a standalone node over REST and with its command. ' stands for ". */
@Timeout(240)
class ChangeStreamTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String CREATE =
      "{'vectors': {'size': 2, 'distance': 'Dot'}, 'shard_number': 2, 'metadata': {'sampo_changes': %s}}";
  private static final String HOUR = "{'retain_sec': 3600}";

  @TempDir private static Path folder;
  private static StartedNode node;

  @BeforeAll
  static void start() throws Exception {
    node = StartedNode.start(folder, Map.of());
    send(200, "PUT /collections/plain", CREATE.formatted("{}"));
    send(200, "PUT /collections/strict", CREATE.formatted(HOUR));
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static JsonNode send(int status, String route, String body) throws Exception {
    var response = node.send(route, body.replace('\'', '"'), "content-type", "application/json");
    var json = JSON.readTree(response.body());
    assertThat(response.statusCode()).as("%s %s: %s", route, body, json).isEqualTo(status);
    return json;
  }

  private static void upsert(String collection, int id, String payload) throws Exception {
    send(
        200,
        "PUT /collections/" + collection + "/points?wait=true",
        "{'points': [{'id': %d, 'vector': [0.1, 2], 'payload': %s}]}".formatted(id, payload));
  }

  private static CommandRun changes(String... arguments) throws InterruptedException {
    return CommandRun.of(
        Map.of("SAMPO_URL", "http://127.0.0.1:" + node.restPort()),
        Stream.concat(Stream.of("changes", "--once"), Stream.of(arguments)).toArray(String[]::new));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          plain   | {}                       | 400 | has no change stream
          absent  | {}                       | 404 | doesn't exist
          strict  | {'cursor': 'nonsense'}   | 400 | the cursor is malformed
          strict  | {'cursor': ''}           | 400 | the cursor is malformed
          strict  | {'cursor': 7}            | 400 | expected a string
          strict  | {'curser': 'x'}          | 400 | unknown field
          strict  | {'start': 'yesterday'}   | 400 | scan
          strict  | {'limit': 0}             | 422 | limit
          strict  | {'limit': 4294967297}    | 422 | limit
          strict  | {'timeout': 61}          | 422 | timeout
          strict  | {'shard_key': 'a'}       | 404 | Shard key
          strict  | {'shard_key': []}        | 400 | names no key
          strict  | {'with_vector': ['x']}   | 400 | vector name
          """)
  void rejectsABadRequest(String collection, String body, int status, String text)
      throws Exception {
    assertThat(
            send(status, "POST /collections/" + collection + "/changes", body)
                .at("/status/error")
                .asText())
        .contains(text);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "true",
        "{'retain_sec': 0}",
        "{'retain_sec': 1.5}",
        "{'retain': 1}",
        "{'archive': false}",
        "{'retain_sec': 1, 'archive': 'no'}",
        "{'retain_sec': 0, 'archive': false}",
        "{'retain_sec': 1, 'x': 1}"
      })
  void rejectsABadSetting(String value) throws Exception {
    assertThat(send(400, "PUT /collections/bad", CREATE.formatted(value)).toString())
        .contains("retain_sec");
  }

  @Test
  void deliversChangesWithoutAnArchiveUntilOneIsAskedFor() throws Exception {
    send(200, "PUT /collections/lean", CREATE.formatted("{'retain_sec': 3600, 'archive': false}"));
    var cursor = send(200, "POST /collections/lean/changes", "{}").at("/result/cursor").asText();
    upsert("lean", 1, "{}");

    var page = send(200, "POST /collections/lean/changes", "{'cursor': '" + cursor + "'}");
    assertThat(page.at("/result/changes/0/id").asInt()).isEqualTo(1);
    for (var listing : List.of("GET /archives", "GET /archives/status", "GET /backups")) {
      assertThat(send(200, listing, "").toString()).doesNotContain("lean");
    }

    send(200, "PATCH /collections/lean", "{'metadata': {'sampo_changes': " + HOUR + "}}");
    assertThat(send(200, "GET /archives/status", "").toString()).contains("lean");
    assertThat(send(200, "GET /collections/lean", "").at("/result/config/metadata").toString())
        .doesNotContain("archive");
  }

  private static String cursorOf(String collection, String fields) throws Exception {
    var page = send(200, "POST /collections/" + collection + "/changes", "{" + fields + "}");
    return "'cursor': " + page.at("/result/cursor");
  }

  private static void alias(String alias, String collection) throws Exception {
    send(
        200,
        "POST /collections/aliases",
        "{'actions': [{'create_alias': {'collection_name': '%s', 'alias_name': '%s'}}]}"
            .formatted(collection, alias));
  }

  @Test
  void aNameThatPassesToAnotherCollectionIsAGap() throws Exception {
    for (var name : List.of("towns", "first", "second")) {
      send(200, "PUT /collections/" + name, CREATE.formatted(HOUR));
    }
    var read = "POST /collections/towns/changes";
    var ofCollection = cursorOf("towns", "");
    send(200, "DELETE /collections/towns", "");
    alias("towns", "first");
    send(410, read, "{" + ofCollection + "}");

    var ofAlias = cursorOf("towns", "");
    send(200, "POST /collections/first/changes", "{" + ofAlias + "}");
    send(400, "POST /collections/second/changes", "{" + ofAlias + "}");
    alias("towns", "second");
    send(410, read, "{" + ofAlias + "}");

    send(
        200,
        "POST /collections/aliases",
        "{'actions': [{'delete_alias': {'alias_name': 'towns'}}]}");
    send(200, "PUT /collections/towns", CREATE.formatted(HOUR));
    send(410, read, "{" + ofAlias + "}");
  }

  @Test
  void aReaderGetsAllPointsAgainWhenOneOfItsVectorsIsDeleted() throws Exception {
    var vector = "{'size': 1, 'distance': 'Dot'}";
    send(
        200,
        "PUT /collections/two",
        "{'vectors': {'old': %s, 'new': %s}, 'metadata': {'sampo_changes': %s}}"
            .formatted(vector, vector, HOUR));
    send(
        200,
        "PUT /collections/two/points?wait=true",
        "{'points': [{'id': 1, 'vector': {'old': [1], 'new': [2]}}]}");
    var cursor = cursorOf("two", "");
    send(200, "DELETE /collections/two/vectors/old?wait=true", "");

    var read = "POST /collections/two/changes";
    var both = send(200, read, "{'with_vector': ['old', 'new'], " + cursor + "}").path("result");
    assertThat(both.at("/changes/0/vector")).hasToString("{\"new\":[2.0]}");
    var next = "{'with_vector': ['old', 'new'], 'cursor': " + both.path("cursor") + "}";
    assertThat(send(200, read, next).at("/result/changes")).isEmpty();
    assertThat(send(200, read, "{'with_vector': ['old'], " + cursor + "}").at("/result/changes"))
        .singleElement()
        .satisfies(change -> assertThat(change.path("vector")).isEmpty());
    assertThat(send(200, read, "{'with_vector': ['new'], " + cursor + "}").at("/result/changes"))
        .isEmpty();
  }

  @Test
  void theCommandResumesAfterARestartAndStopsAtARestore(@TempDir Path directory) throws Exception {
    var file = directory.resolve("cursor").toString();
    send(200, "PUT /collections/c", CREATE.formatted(HOUR));
    upsert("c", 1, "{'big': 18446744073709551615, 'text': '\\u001b\\u00e9'}");

    assertThat(changes("c", "--scan", "--cursor-file", file).assertExit(0).out())
        .isEqualTo(
            "{'op':'upsert','id':1,'payload':{'big':18446744073709551615,'text':'\\u001B\\u00E9'},'vector':[0.1,2.0]}\n"
                .replace('\'', '"'));

    upsert("c", 2, "{}");
    send(200, "POST /collections/c/points/delete?wait=true", "{'points': [1]}");
    node.close(); // flushes, after which a standalone node would otherwise keep no WAL
    node = StartedNode.start(folder, Map.of());
    upsert("c", 3, "{}");

    assertThat(
            changes("c", "--scan", "--no-vectors", "--cursor-file", file)
                .assertExit(0)
                .out()
                .replace('"', '\'')
                .lines())
        .containsExactlyInAnyOrder(
            "{'op':'delete','id':1}",
            "{'op':'upsert','id':2,'payload':{}}",
            "{'op':'upsert','id':3,'payload':{}}");
    assertThat(changes("c", "--cursor-file", file).assertExit(0).out()).isEmpty();

    var backup = send(200, "POST /backups", "{'collections': ['c']}").at("/result/name").asText();
    send(200, "POST /backups/" + backup + "/restore", "{}");
    var before = Files.readString(Path.of(file));
    changes("c", "--cursor-file", file).assertExit(10, "was replaced", "--scan");
    assertThat(Path.of(file)).hasContent(before);
  }

  @Test
  void deliversThePointsAgainAfterAVectorNameIsDeleted(@TempDir Path directory) throws Exception {
    var whole = directory.resolve("whole").toString();
    var bare = directory.resolve("bare").toString();
    send(
        200,
        "PUT /collections/named",
        "{'vectors': {'a': %1$s, 'b': %1$s}, 'shard_number': 2, 'metadata': {'sampo_changes': %2$s}}"
            .formatted("{'size': 1, 'distance': 'Dot'}", HOUR));
    send(
        200,
        "PUT /collections/named/points?wait=true",
        "{'points': [{'id': 1, 'vector': {'a': [1], 'b': [2]}}]}");
    changes("named", "--cursor-file", whole).assertExit(0);
    changes("named", "--cursor-file", bare).assertExit(0);

    send(200, "DELETE /collections/named/vectors/b?wait=true", "");

    assertThat(
            changes("named", "--cursor-file", whole).assertExit(0).out().replace('"', '\'').lines())
        .containsExactly("{'op':'upsert','id':1,'payload':{},'vector':{'a':[1.0]}}");
    assertThat(changes("named", "--cursor-file", whole).assertExit(0).out()).isEmpty();
    assertThat(changes("named", "--no-vectors", "--cursor-file", bare).assertExit(0).out())
        .isEmpty();
  }

  @Test
  void appliesTheLimitsOfStrictMode() throws Exception {
    var route = "POST /collections/limited/changes";
    send(200, "PUT /collections/limited", CREATE.formatted(HOUR));
    for (int id = 0; id < 3; id++) {
      upsert("limited", id, "{}");
    }
    var strict = "{'strict_mode_config': {'enabled': true, %s}}";
    send(200, "PATCH /collections/limited", strict.formatted("'max_query_limit': 2"));

    assertThat(send(400, route, "{'limit': 3}").toString()).contains("Limit exceeded 3 > 2");
    assertThat(send(200, route, "{'start': 'scan'}").at("/result/changes")).hasSize(2);
    assertThat(changes("limited", "--scan").assertExit(0).out().lines()).hasSize(3);

    send(200, "PATCH /collections/limited", strict.formatted("'read_rate_limit': 1"));
    send(200, route, "{}");
    send(429, route, "{}");
    send(429, "POST /collections/limited/points/scroll", "{}");
  }

  @Test
  void theCommandLeavesAnotherFileAlone(@TempDir Path directory) throws Exception {
    var notes = Files.writeString(directory.resolve("notes"), "buy milk");

    changes("strict", "--cursor-file", notes.toString()).assertExit(1, "malformed");
    changes("strict", "--cursor-file", directory.toString()).assertExit(2, "cursor file");
    changes("strict", "--cursor-file", directory.resolve("a/b").toString())
        .assertExit(2, "cursor file");
    changes("strict", "--shard-key", "a").assertExit(2, "no shard key a");

    assertThat(notes).hasContent("buy milk");
  }
}
