package io.sampo.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.sampo.node.cli.CommandRun;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Keeps a collection equal to a changing file. In JSON, ' stands for a double quote. */
@Timeout(120)
class LoadSyncTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String TEXTS = "--text text --model p/m";
  private static final String PAGES = "id,text,n\n1,one,1\n2,two,2\n3,three,3\n4,four,4\n";
  private static final Queue<String> embedded = new ConcurrentLinkedQueue<>();

  /** What other clients do when the model first gets a text. */
  private static final Map<String, Runnable> races = new ConcurrentHashMap<>();

  /** The texts that the model rejects for now. */
  private static final Set<String> refused = ConcurrentHashMap.newKeySet();

  @TempDir static Path folder = Path.of(".");
  private static TestSite site = new TestSite(folder, 0);
  private static HttpServer provider;

  @BeforeAll
  static void start() throws Exception {
    provider = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    provider.createContext("/", LoadSyncTest::infer);
    provider.start();
    site = new TestSite(folder.resolve("site"), 1);
    site.enableCluster();
    site.set("INFERENCE__PROVIDERS__P__URL", "http://127.0.0.1:" + provider.getAddress().getPort());
    site.start();
  }

  /** Plays a model that fails with 500 on the text "NaN", as Ollama does. */
  private static void infer(HttpExchange exchange) throws IOException {
    try (exchange) {
      var texts =
          JSON.readTree(exchange.getRequestBody())
              .path("input")
              .valueStream()
              .map(JsonNode::asText)
              .toList();
      var response = JSON.createObjectNode();
      var data = response.putArray("data");
      for (var text : texts) {
        embedded.add(text);
        races.getOrDefault(text, () -> {}).run();
        data.addObject()
            .put("index", data.size() - 1)
            .putArray("embedding")
            .add(text.length())
            .add(1);
      }
      exchange.getResponseHeaders().add("Connection", "close");
      int status = texts.stream().anyMatch(refused::contains) ? 400 : 200;
      exchange.sendResponseHeaders(texts.contains("NaN") ? 500 : status, 0);
      exchange.getResponseBody().write(JSON.writeValueAsBytes(response));
    }
  }

  @AfterAll
  static void stop() {
    site.close();
    provider.stop(0);
  }

  @AfterEach
  void reset() {
    races.clear();
    refused.clear();
    site.call("DELETE /collections/c", "");
  }

  private static CommandRun load(String content, String options) throws Exception {
    embedded.clear();
    Files.writeString(folder.resolve("data"), content.replace('\'', '"'));
    return site.sampo(command("@data " + options));
  }

  /** Returns the arguments of a load, in which @ stands for the test's folder. */
  private static String[] command(String options) {
    return ("load --collection c " + options).replace("@", folder + "/").split(" ");
  }

  /** Loads, and asserts the numbers of new, changed, unchanged and removed rows. */
  private static void assertCounts(String content, String options, Integer... expected)
      throws Exception {
    var report = load(content, (options + " --json").strip()).assertExit(0).json();
    assertThat(List.of("new", "changed", "unchanged", "removed"))
        .map(key -> report.path(key).intValue())
        .containsExactly(expected);
  }

  private static JsonNode call(String route, String body) {
    return site.call(route.replaceFirst(" ", " /collections/c") + "?wait=true", body);
  }

  private static List<String> ids() {
    return site.points("c").valueStream().map(point -> point.path("id").asText()).toList();
  }

  /** Makes a write that changes nothing, and returns its number in the shard's log. */
  private static long nextOperation() {
    return call("POST /points/delete", "{'points': [999999]}").path("operation_id").asLong();
  }

  @Test
  void embedsOnlyChangedTextsAndWritesOnlyPointsThatDiffer() throws Exception {
    assertCounts(PAGES, TEXTS, 4, 0, 0, 0);
    long before = nextOperation();
    assertCounts(PAGES, "", 0, 0, 4, 0);
    assertThat(embedded).isEmpty();
    assertThat(nextOperation()).isEqualTo(before + 1);

    var edited = "id,text,n\n1,one,1\n2,edited,2\n3,three,30\n5,five,5\n";
    assertCounts(edited, "--prune --dry-run", 1, 2, 1, 1);
    load(edited, "--prune").assertExit(6, "deletes 1 point that the input lacks: 4");
    assertThat(embedded).isEmpty();
    assertThat(nextOperation()).isEqualTo(before + 2);

    assertCounts(edited, "--prune --yes", 1, 2, 1, 1);
    assertThat(embedded).containsExactlyInAnyOrder("edited", "five");
    var synced = site.points("c");
    reset();
    load(edited, TEXTS).assertExit(0);
    assertThat(synced).isEqualTo(site.points("c"));
  }

  @Test
  void embedsAgainWhatAnotherClientHasOutdatedOrDeleted() throws Exception {
    load(PAGES, TEXTS).assertExit(0);
    call("POST /points/payload", "{'points': [1], 'payload': {'text': 'fixed'}}");
    call("POST /points/vectors/delete", "{'points': [2], 'vector': ['dense']}");
    call("POST /points/payload", "{'points': [3], 'payload': {'text': 'undone'}}");
    call("PUT /points/vectors", "{'points': [{'id': 3, 'vector': {'dense': [0, 1]}}]}");

    assertCounts(PAGES.replace("one", "fixed"), "", 0, 3, 1, 0);

    assertThat(embedded).containsExactlyInAnyOrder("fixed", "two", "three");
    assertThat(site.points("c").findValuesAsText("text"))
        .containsExactly("fixed", "two", "three", "four");
  }

  /** The other client writes while the model embeds the text of another row. */
  @ParameterizedTest
  @ValueSource(strings = {"", "--merge"})
  void aPointThatAnotherClientEditsMeanwhileIsNotMixed(String options) throws Exception {
    var rows =
        "id,text,n,vector\n1,%s,1,'[1,1]'\n2,two,%d,'[2,1]'\n3,three,%<d,'[3,1]'\n4,four,4,'[%<d,1]'\n";
    load(rows.formatted("one", 1), TEXTS).assertExit(0);
    var vectors = "{'vector': [0, 1], 'dense': [0, 1], 'bm25': {'indices': [7], 'values': [1]}}";
    races.put(
        "racing",
        () -> {
          call("POST /points/payload", "{'points': [2, 4], 'payload': {'text': 'zebra'}}");
          for (int id : List.of(2, 4)) {
            call(
                "PUT /points/vectors",
                "{'points': [{'id': %d, 'vector': %s}]}".formatted(id, vectors));
          }
          call(
              "PUT /points",
              "{'points': [{'id': 3, 'vector': %s, 'payload': {'text': 'zebra'}}]}"
                  .formatted(vectors));
        });
    var edited = rows.formatted("racing", 2);

    assertCounts(edited, options, 0, 4, 0, 0);

    var synced = site.points("c");
    reset();
    load(edited, TEXTS).assertExit(0);
    assertThat(synced).isEqualTo(site.points("c"));
  }

  @ParameterizedTest
  @Tag("extended")
  @ValueSource(strings = {"float32", "float16", "uint8", "turbo4"})
  void theVectorOfAnUnchangedTextKeepsItsBits(String datatype) throws Exception {
    call(
        "PUT ",
        "{'vectors': {'dense': {'size': 2, 'distance': 'Cosine', 'datatype': '%s'}}}"
            .formatted(datatype));
    var rows =
        IntStream.range(1, 70)
            .mapToObj(id -> id + "," + "x".repeat(id) + ",old\n")
            .collect(Collectors.joining("", "id,text,state\n", ""));
    load(rows, TEXTS).assertExit(0);
    var before = site.points("c").findValues("vector");

    assertCounts(rows.replace("old", "new"), "", 0, 69, 0, 0);

    assertThat(embedded).isEmpty();
    assertThat(site.points("c").findValues("vector")).isEqualTo(before);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "--merge"})
  void rowsThatShareAnIdAreUnchangedHoweverFarApart(String options) throws Exception {
    var rows =
        IntStream.range(0, 70)
            .mapToObj(id -> id + ",text" + id + ",1\n")
            .collect(Collectors.joining("", "id,text,n\n", "0,last,\n"));
    load(rows, TEXTS + " " + options).assertExit(0);
    long before = nextOperation();

    assertCounts(rows, options + " --dry-run", 0, 0, 71, 0);
    assertCounts(rows, options, 0, 0, 71, 0);

    assertThat(embedded).isEmpty();
    assertThat(nextOperation()).isEqualTo(before + 1);
  }

  @Test
  void aRowCountsIfTheLaterOneWithItsIdIsRejected() throws Exception {
    load(PAGES, TEXTS).assertExit(0);
    refused.add("bad");

    load(
            "{'id': 1, 'text': 'a'}\n{'id': 2, 'text': 'b'}\n{'id': 1, 'text': 'bad'}\n{'id': 2, 'text': {}}",
            "--rejects @r")
        .assertExit(0);

    assertThat(Files.readAllLines(folder.resolve("r"))).hasSize(2);
    assertThat(site.points("c").findValuesAsText("text")).startsWith("a", "b");
  }

  @Test
  void laterLoadsTakeTheIdsFromTheSameColumn() throws Exception {
    var rows = "sku,id,text\nA-1,1,one\nB-2,2,two\n";
    load(rows, TEXTS + " --id sku").assertExit(0);

    assertCounts(rows, "--prune --yes", 0, 0, 2, 0);
    load("text\none\n", "--yes").assertExit(2, "from the column 'sku'", "--first-id");
    load("id,text\n1,one\n", "--prune --yes").assertExit(2, "from the column 'sku'");
    assertCounts("id,text\n1,one\n", "", 1, 0, 0, 0);

    assertCounts("sku,text\nA-1,one\n", "--first-id 0 --prune --yes", 1, 0, 0, 3);
    assertCounts("sku,text\nA-1,one\n", "--prune --yes", 0, 0, 1, 0);
  }

  @Test
  void aNestedIdIsRemembered() throws Exception {
    var row = "{'doc': {'key': 'a'}, 'n': 1}";
    load(row, "--id doc.key").assertExit(0);

    assertCounts(row, "--prune --yes", 0, 0, 1, 0);
  }

  /** Earlier releases recorded no column, and no release records the first id. */
  @ParameterizedTest
  @ValueSource(strings = {"--id sku", "--first-id 1"})
  void pruningDoesNotRenumberThePointsUnasked(String options) throws Exception {
    var rows = "sku,n\n0,1\n5,2\n";
    load(rows, options).assertExit(0);
    call("PATCH ", "{'metadata': {'load_id_column': null}}");
    var before = site.points("c");

    load(rows, "--prune --yes").assertExit(2, "--id COLUMN", "--first-id");

    assertThat(site.points("c")).isEqualTo(before);
  }

  @ParameterizedTest
  @ValueSource(strings = {"--skip text", "--merge", "--first-id 0", "--shard-key n"})
  void anUnchangedFileIsUnchangedWithAnyOptions(String options) throws Exception {
    var pages = PAGES + "5,,5\n";
    load(pages, TEXTS + " " + options).assertExit(0);

    assertCounts(pages, options, 0, 0, 5, 0);
    assertThat(embedded).isEmpty();
  }

  @Test
  void aVectorOfEmbedNeedsNoSecondCallAndALostHashOnlyOne() throws Exception {
    load(PAGES, "--text text").assertExit(0);
    site.sampo("embed c --text text --model p/m --vector v".split(" ")).assertExit(0);
    assertCounts(PAGES, "", 0, 0, 4, 0);

    call("DELETE /vectors/sampo_hash_v", "");
    assertCounts(PAGES, "--dry-run", 0, 4, 0, 0);
    assertCounts(PAGES, "", 0, 4, 0, 0);
    assertCounts(PAGES, "", 0, 0, 4, 0);
  }

  @ParameterizedTest
  @Tag("extended")
  @ValueSource(strings = {"float32", "float16", "uint8", "turbo4"})
  void comparesVectorsAsTheyAreStored(String datatype) throws Exception {
    var dense = "{'size': 3, 'datatype': '" + datatype + "', 'distance': '%s'%s}";
    call(
        "PUT ",
        "{'vectors': {'': %s, 'dot': %s, 'many': %s}, 'sparse_vectors': {'s': {}}}"
            .formatted(
                dense.formatted("Cosine", ""),
                dense.formatted("Dot", ""),
                dense.formatted("Cosine", ", 'multivector_config': {'comparator': 'max_sim'}")));
    var row =
        "{'id': 1, 'vector': {'': [1.1, 2.7, 30], 'dot': [0.3, 5, 7.9], 'many': [[1, 2, 3], [4, 5, 6.5]],"
            + " 's': {'indices': [4294967295, 2], 'values': [0.1, 0]}}, 'payload': {'f': 0.1, 'w': 2.0, 'z': null, 'o': {'a': [1]}}}";
    load(row, "").assertExit(0);

    assertCounts(row, "", 0, 0, 1, 0);
    for (var edit : List.of("30=9", "7.9=70", "6.5=60", "[0.1=[0.2", "2.0=2", "'z'='y'")) {
      row = row.replace(edit.split("=")[0], edit.split("=")[1]);
      assertCounts(row, "", 0, 1, 0, 0);
    }
  }

  @Test
  void pruningSparesWhatOtherClientsWriteMeanwhile() throws Exception {
    load(PAGES, TEXTS).assertExit(0);
    races.put(
        "racing",
        () -> {
          call("POST /points/payload", "{'points': [2], 'payload': {'seen': true}}");
          call("PUT /points/vectors", "{'points': [{'id': 3, 'vector': {'dense': [0, 1]}}]}");
          call("PUT /points", "{'points': [{'id': 9, 'vector': {}}]}");
        });

    load("id,text,n\n1,racing,1\n", "--prune --yes")
        .assertExit(0, "1 removed", "2 of the points to prune were changed");

    assertThat(ids()).containsExactly("1", "2", "3", "9");
  }

  @Test
  void pruningStaysWithinTheFilterAndTheShardKeys() throws Exception {
    load("id,shop,n\n1,a,1\nx,a,2\n3,a,3\n1,7,1\n2,7,2\n", "--shard-key shop").assertExit(0);
    var one = "id,shop,n\n1,a,1\n";

    assertCounts(one, "--shard-key shop --prune --yes --filter n<3", 0, 0, 1, 1);
    load(one, "--shard-key shop --prune --yes").assertExit(0, "1 removed", "--prune-key");
    load(one, "--shard-key shop --prune --yes --prune-key typo").assertExit(2, "no shard key typo");
    assertCounts(one + "1,new,1\n", "--shard-key shop --prune --prune-key 7 --dry-run", 1, 0, 1, 2);
    assertCounts(one, "--shard-key shop --prune --prune-key 7 --prune-key 7 --dry-run", 0, 0, 1, 2);
    assertCounts(one, "--shard-key shop --prune --yes --prune-key 7", 0, 0, 1, 2);
    assertThat(ids()).containsExactly("1");
  }

  @Test
  void anIncompleteLoadPrunesNothing() throws Exception {
    load(PAGES, TEXTS).assertExit(0);

    load("id,text\n", "--prune --yes").assertExit(2, "no rows");
    load("id,text\n1,a\n", "--prune --yes --limit 1").assertExit(2, "whole input");
    load("id,text\n1,a\n", "--filter n:1").assertExit(2, "only limit --prune");
    load("id,text\n1,a\n,b\n", "--prune --yes --rejects @r").assertExit(0, "nothing is pruned");

    assertThat(ids()).hasSize(4);
  }

  /** The server pauses before it repeats a call that has failed. */
  @Test
  @Tag("extended")
  void findsTheTextOnWhichTheModelFailsAndThenPrunesNothing() throws Exception {
    load(PAGES, TEXTS).assertExit(0);
    var rows =
        IntStream.range(10, 13)
            .mapToObj(id -> id + "," + (id == 11 ? "NaN" : "text") + "\n")
            .collect(Collectors.joining("", "id,text\n", ""));

    assertCounts(rows, "--prune --yes --rejects @r", 2, 0, 0, 0);

    assertThat(folder.resolve("r")).content().contains("NaN");
    assertThat(ids()).containsExactly("1", "2", "3", "4", "10", "12");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "'max_query_limit': 2, 'unindexed_filtering_update': false",
        "'condition_max_size': 2",
        "'filter_max_conditions': 1",
        "'upsert_max_batchsize': 1"
      })
  void aLoadStaysWithinStrictMode(String limits) throws Exception {
    load(PAGES, TEXTS).assertExit(0);
    call("PATCH ", "{'strict_mode_config': {'enabled': true, " + limits + "}}");

    assertCounts("id,text,n\n1,one,1\n", "--prune --yes", 0, 0, 1, 3);
  }

  @Test
  void oneTenantIsKeptInSyncWhereReadsMustNameIt() throws Exception {
    load("id,shop,n\n1,a,1\n2,a,2\n3,a,3\n4,b,4\n", "").assertExit(0);
    call(
        "PUT /index",
        "{'field_name': 'shop', 'field_schema': {'type': 'keyword', 'is_tenant': true}}");
    call("PATCH ", "{'strict_mode_config': {'enabled': true, 'require_tenant_filter': true}}");

    assertCounts("id,shop,n\n1,a,1\n2,a,20\n", "--prune --yes --filter shop:a", 0, 1, 1, 1);
  }

  @Test
  void idsOfEveryFormAreKeptAndPrunedThroughAnAlias() throws Exception {
    var rows =
        """
        id,n
        0,1
        9223372036854775808,2
        18446744073709551615,3
        18446744073709551616,4
        550E8400-E29B-41D4-A716-446655440000,5
        12345678901234567890123456789012,6
        urn:uuid:550e8400-e29b-41d4-a716-446655440001,7
        007,8
        7.0,9
        -1,10
        päge/1,11
        """;
    load(rows, "").assertExit(0);
    assertCounts(rows, "--prune", 0, 0, 11, 0);

    site.call(
        "POST /collections/aliases",
        "{'actions': [{'create_alias': {'collection_name': 'c', 'alias_name': 'live'}}]}");
    var file = Files.writeString(folder.resolve("one"), "id,n\n7,9\n").toString();
    site.sampo("load", file, "--collection", "live", "--prune", "--yes")
        .assertExit(0, "1 unchanged, 10 removed");
    assertThat(ids()).containsExactly("7");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "--merge"})
  void unusualValuesAreWrittenOnce(String options) throws Exception {
    call(
        "PUT ",
        "{'vectors': {'v': {'size': 2, 'distance': 'Cosine'}}, 'sparse_vectors': {'s': {}}}");
    var values =
        List.of(
            "null",
            "NaN",
            "-0.0",
            "1e21",
            "5e-324",
            "18446744073709551615",
            "123456789012345678901234567890",
            "-9223372036854775809",
            "[]",
            "{}",
            "{'a': null}",
            "'\\u0000\\ud83d\\ude00'");
    var vectors = List.of("[0, 0]", "[-0.0, 1]", "[0.6, 0.8]", "[1e-30, 1e-30]", "[3e38, 3e38]");
    var row =
        "{'id': %d, 'vector': {'v': %s, 's': {'indices': [], 'values': []}}, 'payload': {'k': %s}}\n";
    var plain = new StringBuilder();
    var unusual = new StringBuilder();
    for (int id = 0; id < values.size(); id++) {
      plain.append(row.formatted(id, "[1, 2]", "1"));
      unusual.append(row.formatted(id, vectors.get(id % vectors.size()), values.get(id)));
    }
    load(plain.toString(), "").assertExit(0);

    assertCounts(unusual.toString(), options, 0, values.size(), 0, 0);
    assertCounts(unusual.toString(), options, 0, 0, values.size(), 0);
  }

  @Test
  void aTextOfOnlyStopWordsIsWrittenOnce() throws Exception {
    var rows = "id,text\n1,the\n2,?\n";
    load(rows, TEXTS).assertExit(0);

    assertCounts(rows, "", 0, 0, 2, 0);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "'keyword'",
        "'integer'",
        "'float'",
        "'bool'",
        "'text'",
        "'uuid'",
        "'datetime'",
        "'geo'",
        "{'type': 'integer', 'lookup': false, 'range': true}"
      })
  void noIndexKeepsAPointFromBeingPruned(String schema) throws Exception {
    var values =
        List.of(
            "1",
            "9007199254740993",
            "1.5",
            "true",
            "''",
            "'The whale'",
            "'2026-01-31'",
            "'550E8400-E29B-41D4-A716-446655440000'");
    var rows =
        IntStream.range(0, values.size())
            .mapToObj(id -> "{'id': %d, 'k': %s}\n".formatted(id, values.get(id)))
            .collect(Collectors.joining());
    load(rows, "").assertExit(0);
    call("PUT /index", "{'field_name': 'k', 'field_schema': " + schema + "}");

    assertCounts("{'id': 99}", "--prune --yes", 1, 0, 0, values.size());
  }

  @Test
  void aFileThatIsReplacedDuringTheQuestionPrunesNothing() throws Exception {
    load("id,n\n1,1\n2,2\n3,3\n", "").assertExit(0);
    var data = Files.writeString(folder.resolve("data"), "id,n\n1,1\n2,2\n").toFile();
    var newer = Files.writeString(folder.resolve("newer"), "id,n\n1,1\n3,3\n").toFile();

    CommandRun.confirmingAfter(
            () -> assertThat(newer.renameTo(data)).isTrue(),
            site.commandEnvironment(),
            command("@data --prune"))
        .assertExit(2, "changed while");

    assertThat(ids()).containsExactly("1", "2", "3");
  }

  /** Starts to load 40 rows from the file "long", and stops after the first batch of 32. */
  private static void interruptALoad() throws Exception {
    Files.writeString(
        folder.resolve("long"),
        IntStream.range(0, 40)
            .mapToObj(id -> id + ",text" + id + "\n")
            .collect(Collectors.joining("", "id,text\n", "")));
    refused.add("text39");
    site.sampo(command("@long --prune --yes " + TEXTS)).assertExit(2, "32 rows are done");
    refused.clear();
  }

  @Test
  void aResumedLoadPrunesNoneOfItsEarlierRows() throws Exception {
    interruptALoad();
    call("PUT /points", "{'points': [{'id': 99, 'vector': {}}]}");

    site.sampo(command("@long --prune --yes " + TEXTS)).assertExit(0, "1 removed");

    assertThat(ids()).hasSize(40).doesNotContain("99");
  }

  @Test
  void aResumedLoadEmbedsOnlyTheRowsThatAreNotStored() throws Exception {
    interruptALoad();
    call("POST /points/delete", "{'points': [3]}");
    embedded.clear();

    site.sampo(command("@long --prune --yes " + TEXTS)).assertExit(0);

    assertThat(ids()).hasSize(40);
    assertThat(embedded).contains("text3").doesNotContain("text2", "text31");
  }

  @Test
  void aResumedLoadUndoesThatOfAnotherInput() throws Exception {
    interruptALoad();
    load(PAGES, "--prune --yes").assertExit(0);

    site.sampo(command("@long --prune --yes " + TEXTS)).assertExit(0, "36 new, 4 changed");
  }

  @Test
  void theHashesOfAFormerModelDoNotCountForANewOne() throws Exception {
    load(PAGES, TEXTS).assertExit(0);
    call("PATCH ", "{'metadata': {'text_search': null}}");
    var other = "--text text --model p/other";
    assertCounts(PAGES, other + " --dry-run", 0, 4, 0, 0);
    assertCounts(PAGES, other + " --limit 1", 0, 1, 0, 0);

    assertCounts(PAGES, other, 0, 3, 1, 0);

    assertThat(embedded).containsExactlyInAnyOrder("two", "three", "four");
  }
}
