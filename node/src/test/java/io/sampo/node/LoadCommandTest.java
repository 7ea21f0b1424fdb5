package io.sampo.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.sampo.node.cli.CommandRun;
import io.sampo.node.cli.admin.ScriptedServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Loads, searches and exports on a real peer. In JSON, ' stands for a double quote. */
class LoadCommandTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String BOOKS =
      """
      isbn,title,year,summary
      0-14-1,Moby-Dick,1851,A captain hunts a white whale
      0-14-2,Dracula,1897,"A count, long dead, moves to England"
      0-14-3,Heidi,1881,A girl and her goats live in the mountains
      0-14-4,Jaws,1974,A white shark hunts swimmers
      """;

  @TempDir static Path storage;
  private static StartedNode node;
  private static HttpServer provider;

  @TempDir Path folder;

  @BeforeAll
  static void start() throws Exception {
    provider = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    provider.createContext("/", LoadCommandTest::infer);
    provider.start();
    node =
        StartedNode.startPeer(
            storage,
            Map.of(
                "QDRANT__SERVICE__MAX_REQUEST_SIZE_MB",
                "1",
                "SAMPO__INFERENCE__PROVIDERS__P__URL",
                "http://127.0.0.1:" + provider.getAddress().getPort(),
                "SAMPO__INFERENCE__PROVIDERS__P__RERANK_MODELS",
                "short"));
  }

  /** Plays a model that tells the sea from the land, and a reranker that prefers short texts. */
  private static void infer(HttpExchange exchange) throws IOException {
    try (exchange) {
      var request = JSON.readTree(exchange.getRequestBody());
      var response = JSON.createObjectNode();
      for (var text : request.path("input")) {
        var data = response.withArrayProperty("data");
        boolean sea = text.asText().matches(".*(whale|shark|ocean).*");
        data.addObject()
            .put("index", data.size() - 1)
            .putArray("embedding")
            .add(sea ? 1 : 0)
            .add(sea ? 0 : 1);
      }
      for (var text : request.path("documents")) {
        var results = response.withArrayProperty("results");
        results
            .addObject()
            .put("index", results.size() - 1)
            .put("relevance_score", -text.asText().length());
      }
      exchange.getResponseHeaders().add("Connection", "close");
      exchange.sendResponseHeaders(200, 0);
      exchange.getResponseBody().write(JSON.writeValueAsBytes(response));
    }
  }

  @AfterAll
  static void stop() {
    node.close();
    provider.stop(0);
  }

  @AfterEach
  void deleteCollections() throws Exception {
    for (var name : call("GET ", "").findValuesAsText("name")) {
      call("DELETE /" + name, "");
    }
  }

  /** Runs a command, in which @ stands for the test's folder. */
  private CommandRun run(String line, String... more) throws InterruptedException {
    var arguments =
        Stream.concat(
            Stream.of(line.split(" ")).map(word -> word.replace("@", folder + "/")),
            Stream.of(more));
    return CommandRun.of(
        Map.of("SAMPO_URL", "http://127.0.0.1:" + node.restPort()),
        arguments.toArray(String[]::new));
  }

  private void write(String name, String text) throws IOException {
    Files.writeString(folder.resolve(name), text);
  }

  private void writeRows(String name, int rows, IntFunction<String> row) throws IOException {
    write(
        name,
        IntStream.range(0, rows)
            .mapToObj(row)
            .collect(Collectors.joining("\n"))
            .replace('\'', '"'));
  }

  private static JsonNode json(String text) throws IOException {
    return JSON.readTree(text.replace('\'', '"'));
  }

  private static JsonNode call(String route, String body) throws Exception {
    var response =
        node.send(
            route.replace(" ", " /collections") + "?wait=true",
            body.replace('\'', '"'),
            "Content-Type",
            "application/json");
    assertThat(response.statusCode()).as(() -> new String(response.body(), UTF_8)).isEqualTo(200);
    return JSON.readTree(response.body()).path("result");
  }

  private static JsonNode points(String collection) throws Exception {
    return call("POST /" + collection + "/points/scroll", "{'limit': 10000, 'with_vector': true}")
        .path("points");
  }

  private static List<String> collections() throws Exception {
    return call("GET ", "").findValuesAsText("name");
  }

  @Test
  void searchesATextColumnAfterLoadingIt() throws Exception {
    write("b.csv", BOOKS);
    assertThat(run("load @b.csv --collection c --text summary --index year").assertExit(0).out())
        .isEqualTo("Loaded 4 points into 'c'.\n");

    assertThat(
            run("search c hunting white whales")
                .assertExit(0)
                .out()
                .lines()
                .map(line -> line.replaceAll("\\d\\.\\d{4}", "S").replaceAll(" +", " ").strip()))
        .containsExactly(
            "SCORE ID SUMMARY ISBN TITLE YEAR",
            "S 0 A captain hunts a white whale 0-14-1 Moby-Dick 1851",
            "S 3 A white shark hunts swimmers 0-14-4 Jaws 1974");
    var recent =
        run(
                "search c white --json --fields title --filter",
                "{\"must\": [{\"key\": \"year\", \"range\": {\"gt\": 1900}}]}")
            .assertExit(0)
            .json();
    assertThat(recent.findValues("payload")).containsExactly(json("{'title': 'Jaws'}"));
    run("search c whale --rerank nobody/r").assertExit(1, "inference settings provide nobody/r");
    run("search typo whale").assertExit(1, "lists the collections");
    run("search c zeppelin").assertExit(0, "No point matches");
    run("search c whale --using dense").assertExit(2, "one of these to --using: bm25");
    assertThat(call("GET /c", "").at("/payload_schema/year/data_type").asText())
        .isEqualTo("integer");
  }

  @Test
  void searchesByWordsAndMeaningWithAModel() throws Exception {
    write("b.csv", BOOKS.replace("summary", "The plot"));
    run("load @b.csv --collection c --text the_plot --model nobody/m")
        .assertExit(2, "Cannot embed with 'nobody/m'");
    assertThat(collections()).isEmpty();
    run("load @b.csv --collection c --text the_plot --model p/sea").assertExit(0);

    assertThat(run("search c ocean swimmers --limit 2 --json").json().findValuesAsText("title"))
        .containsExactly("Jaws", "Moby-Dick");
    assertThat(run("search c ocean swimmers --using bm25 --json").json().findValuesAsText("title"))
        .containsExactly("Jaws");
    assertThat(run("search c goats --rerank p/short --json").json().findValuesAsText("title"))
        .containsExactly("Jaws", "Moby-Dick", "Dracula", "Heidi");
  }

  @Test
  void aSearchShowsAndReranksAllOfTheText() throws Exception {
    var filler = "and so on, ".repeat(30);
    write(
        "b.csv",
        "title,text,n\nZoo,\"%sfed the zebra there\",1\nThe longer title,zebras,2\n"
            .formatted(filler));
    run("load @b.csv --collection c --text title,text").assertExit(0);

    assertThat(run("search c zebras --filter", "n < 2").assertExit(0).out())
        .contains("TITLE, TEXT", "...", "fed the zebra there")
        .doesNotContain("longer");
    assertThat(run("search c zoo").assertExit(0).out()).contains("Zoo | and so on");
    assertThat(run("search c zebra --rerank p/short --json").json().findValuesAsText("n"))
        .containsExactly("2", "1");
  }

  @Test
  void aSearchStaysWithinTheLimitOfStrictMode() throws Exception {
    write("b.csv", BOOKS);
    run("load @b.csv --collection c --text summary --model p/sea").assertExit(0);
    call("PATCH /c", "{'strict_mode_config': {'enabled': true, 'max_query_limit': 3}}");

    assertThat(run("search c whale --limit 2 --rerank p/short --json").assertExit(0).json())
        .hasSize(2);
    assertThat(run("search c whale --json").assertExit(0).json()).hasSize(3);
    run("search c whale --limit 4").assertExit(1, "strict mode allows at most 3 hits");
  }

  @Test
  void embedsLaterFilesAsTheCollectionRecords() throws Exception {
    write("b.csv", BOOKS);
    write("more.jsonl", "{\"id\": 9, \"summary\": \"Zwei Ha\u0308user\"}");
    run("load @b.csv --collection c --text summary --language german").assertExit(0);
    run("load @more.jsonl --collection c").assertExit(0);

    assertThat(run("search c Haus --json").json().findValuesAsText("id")).containsExactly("9");
    run("load @b.csv --collection c --text title")
        .assertExit(2, "already set up to search its field 'summary'");
  }

  @Test
  void derivesUuidsFromOtherIdsAndKeepsTheOriginal() throws Exception {
    write("a.csv", "ID,n\npython.org,1\n007,2\n18446744073709551615,3\n");
    run("load @a.csv --collection c").assertExit(0);

    assertThat(points("c"))
        .containsExactlyInAnyOrderElementsOf(
            json(
                """
                [{'id': 18446744073709551615, 'payload': {'n': 3}, 'vector': {}},
                 {'id': '7af94e2b-4dd9-50f0-9c9a-8a48519bdef0', 'payload': {'ID': 'python.org', 'n': 1}, 'vector': {}},
                 {'id': '2f8a47ca-fdcc-5c8c-8615-5e2b9cc66fe0', 'payload': {'ID': '007', 'n': 2}, 'vector': {}}]\
                """));
  }

  @Test
  void theLastRowWithAnIdWinsAcrossParallelBatches() throws Exception {
    call(
        "PUT /c",
        "{'vectors': {}, 'strict_mode_config': {'enabled': true, 'upsert_max_batchsize': 3}}");
    writeRows("a.jsonl", 120, i -> "{'id': %d, 'n': %d}".formatted(i / 8 * 2 + i % 2, i));
    run("load @a.jsonl --collection c --parallel 16")
        .assertExit(0, "90 of the rows replaced an earlier row");

    assertThat(points("c"))
        .hasSize(30)
        .allSatisfy(point -> {
          int id = point.path("id").asInt();
          assertThat(point.at("/payload/n").asInt()).isEqualTo(id / 2 * 8 + 6 + id % 2);
        });
  }

  @Test
  void asksBeforeRowNumbersOverwriteAnotherFilesPoints() throws Exception {
    write("a.csv", "word\none\ntwo\n");
    write("b.csv", "word\nthree\n");
    run("load @a.csv --collection c").assertExit(0);
    run("load @a.csv --collection c").assertExit(0);

    run("load @b.csv --collection c").assertExit(6, "--first-id");
    run("load @b.csv --collection c --first-id 2").assertExit(0);
    assertThat(points("c").findValuesAsText("word")).containsExactly("one", "two", "three");
  }

  @Test
  void aBadRowOrADryRunCreatesNothing() throws Exception {
    write("a.csv", "id,vector\n1,\"[1,2]\"\n2,\"[3,4]\"\n3,\"[1,2,3]\"\n");
    run("load @a.csv --collection c")
        .assertExit(
            2, "a.csv, line 4, column 'vector': expected 2 dimensions, but found 3 dimensions");
    assertThat(run("load @a.csv --collection c --dry-run --rejects @r").assertExit(0).out())
        .contains("Would load 2 rows into the new collection 'c', and reject 1.");

    assertThat(collections()).isEmpty();
    assertThat(folder.resolve("r")).doesNotExist();
  }

  @Test
  void collectsTheRowsThatTheReaderTheMapperAndTheServerReject() throws Exception {
    var rows =
        List.of(
            "{'id': 0, 'vector': [1, 2]}",
            "{'id': 1, oops}",
            "{'vector': [1, 2]}",
            "{'id': 3, 'vector': [NaN, 2]}",
            "{'id': 4, 'vector': [1, 2], 'big': '" + "x".repeat(1 << 20) + "'}",
            "{'id': 5, 'vector': [3, 4]}");
    writeRows("a.jsonl", rows.size(), rows::get);
    assertThat(run("load @a.jsonl --collection c --rejects @r --json").assertExit(0).json())
        .isEqualTo(
            json(
                "{'collection': 'c', 'created': true, 'rows': 6, 'points': 2, 'repeated': 0, 'loaded': 2, 'rejected': 4, 'resumed_at': 0, 'new': 2, 'changed': 0, 'unchanged': 0, 'removed': 0}"));

    assertThat(points("c").findValuesAsText("id")).containsExactly("0", "5");
    var rejects =
        json(
            "[" + String.join(",", Files.readAllLines(folder.resolve("r"))).replace("'", "") + "]");
    assertThat(
            rejects
                .valueStream()
                .map(entry -> entry.path("line") + " " + entry.path("column").asText()))
        .containsExactly("2 null", "3 id", "4 vector", "5 null");
    run("load @a.jsonl --collection c --rejects @a.jsonl")
        .assertExit(2, "--rejects names an input file");
  }

  @Test
  void aRepeatedLoadStoresEveryRow() throws Exception {
    int bad = 10_001;
    writeRows(
        "a.jsonl",
        bad + 3,
        i -> i == bad ? "{'n': 0}" : "{'id': %d}".formatted(i % 2000 + (i > bad ? 5000 : 0)));
    run("load @a.jsonl --collection c")
        .assertExit(2, "line 10002, column 'id'", "10,001 rows are done");
    call("POST /c/points/delete", "{'filter': {}}");

    run("load @a.jsonl --collection c --rejects @r").assertExit(0);
    assertThat(points("c")).hasSize(2002);
    run("load @a.jsonl --collection c --rejects @r --restart").assertExit(0, "10,003 unchanged");
    assertThat(Files.readAllLines(folder.resolve("r"))).hasSize(1);
    assertThat(call("GET /c", "").at("/config/metadata").has("load_checkpoint")).isFalse();
  }

  @Test
  void mapsAColumnToTheVectorOfAnExistingCollection() throws Exception {
    call(
        "PUT /c",
        "{'vectors': {'image': {'size': 2, 'distance': 'Dot'}, 'text': {'size': 3, 'distance': 'Dot'}}}");
    write("a.csv", "id,embedding\n1,\"[1,2,3]\"\n");
    write("b.csv", "id,embedding\n1,\"[1,2,3,4]\"\n");

    run("load @a.csv --collection c").assertExit(0);
    assertThat(points("c").at("/0/vector")).isEqualTo(json("{'text': [1.0, 2.0, 3.0]}"));
    run("load @b.csv --collection c")
        .assertExit(2, "'embedding' (4 dimensions) matches no vector", "'image' (2 dimensions)");
    run("search c words").assertExit(1, "does not record a text");
  }

  @Test
  void createsShardKeysFromAColumn() throws Exception {
    write("a.csv", "id,shop\n1,north\n2,south\n3,north\n");
    run("load @a.csv --collection c --shard-key shop").assertExit(0);

    assertThat(points("c").findValuesAsText("shard_key"))
        .containsExactly("north", "south", "north");
    run("load @a.csv --collection c").assertExit(2, "needs a shard key");
  }

  @ParameterizedTest
  @ValueSource(strings = {"e.parquet", "e.jsonl.gz"})
  void loadsAnExportBackEqual(String file) throws Exception {
    call(
        "PUT /c",
        """
        {'sharding_method': 'custom', 'metadata': {'owner': 'me'}, 'hnsw_config': {'m': 8},
         'vectors': {'': {'size': 2, 'distance': 'Cosine'}, 'a.b': {'size': 2, 'distance': 'Dot', 'datatype': 'float16'},
           'A b': {'size': 2, 'distance': 'Euclid', 'datatype': 'uint8'},
           'many': {'size': 2, 'distance': 'Dot', 'multivector_config': {'comparator': 'max_sim'}}},
         'sparse_vectors': {'words': {'modifier': 'idf'}}}\
        """);
    for (var key : List.of("7", "'7'", "'empty'")) {
      call("PUT /c/shards", "{'shard_key': " + key + "}");
    }
    call("PUT /c/index", "{'field_name': 'id', 'field_schema': 'keyword'}");
    call(
        "PUT /c/points",
        """
        {'shard_key': 7, 'points': [
          {'id': 0, 'vector': {}},
          {'id': 18446744073709551615, 'vector': {'': [0.3, 0.7], 'a.b': [0.1, 65000], 'A b': [0, 255],
             'many': [[1.0, 2.0], [1e-30, -3e38]], 'words': {'indices': [1, 4294967295], 'values': [0.5, 1]}},
           'payload': {'id': 'x', 'vector': [0.1, 0.2], 'null': null, 'big': 18446744073709551615, 'whole': 2.0,
             'deep': [{'a': []}, {}], '': 'ü😀\\n\\u0000', 'sampo_export': 'text', 'payload': {'k': 1}}}]}\
        """);
    call(
        "PUT /c/points",
        """
        {'shard_key': '7', 'points': [{'id': '550e8400-e29b-41d4-a716-446655440000',
          'vector': {'words': {'indices': [], 'values': []}, 'many': [[5.0, 6.0]]}, 'payload': {'whole': 2}}]}\
        """);

    assertThat(run("export c @" + file).assertExit(0).out()).startsWith("Exported 3 points");
    assertThat(run("load @" + file + " --collection d").assertExit(0).err())
        .doesNotContain("warning");

    assertThat(points("d")).hasSize(3).isEqualTo(points("c"));
    for (var part : List.of("config", "payload_schema")) {
      assertThat(call("GET /d", "").path(part)).isEqualTo(call("GET /c", "").path(part));
    }
    assertThat(call("GET /d/cluster", "").findValues("shard_key"))
        .containsExactlyInAnyOrderElementsOf(json("[7, '7', 'empty']"));
    assertThat(run("export c @one-" + file + " --shard-key", "\"7\"").assertExit(0).out())
        .startsWith("Exported 1 point ");
  }

  @ParameterizedTest
  @ValueSource(strings = {"e.parquet", "e.jsonl"})
  void exportsAFilteredPartThatStaysSearchable(String file) throws Exception {
    writeRows(
        "a.jsonl", 100, i -> "{'n': %d, 'text': 'word%d', 'vector': [%d, 1]}".formatted(i, i, i));
    run("load @a.jsonl --collection c --text text --distance dot").assertExit(0);

    run(
            "export c @" + file + " --filter",
            "{\"must\": [{\"key\": \"n\", \"range\": {\"gte\": 40}}]}")
        .assertExit(0);
    run("load @" + file + " --collection d").assertExit(0);
    assertThat(points("d")).containsExactlyElementsOf(points("c").valueStream().skip(40).toList());
    assertThat(run("search d word77 --json").json().findValuesAsText("id")).containsExactly("77");

    var nothing = "{\"must\": [{\"has_id\": []}]}";
    run("export c @" + file + " --filter", nothing).assertExit(6, "replaces the file");
    run("export c @" + file + " --yes --filter", nothing).assertExit(0);
    run("load @" + file + " --collection empty").assertExit(0);
    assertThat(call("GET /empty", "").at("/config/params"))
        .isEqualTo(call("GET /c", "").at("/config/params"));
  }

  @Test
  void aFailedExportLeavesTheOldFile() throws Exception {
    call("PUT /c", "{'vectors': {}}");
    write("e.jsonl", "old");

    run("export c @e.jsonl --yes --filter", "{\"must\": 1}").assertExit(1);
    try (var failing = new ScriptedServer()) {
      failing.results("GET /collections/c", "{'config': {'params': {}}}");
      failing.results(
          "POST /collections/c/points/scroll", "{'points': [{'id': 1}], 'next_page_offset': 2}");
      failing.error("POST /collections/c/points/scroll", 404, "deleted meanwhile");
      run("export c @e.jsonl --yes --url " + failing.url()).assertExit(1, "deleted meanwhile");
    }
    run("export missing @e.jsonl --yes").assertExit(1, "missing");
    run("export c @e.csv").assertExit(2, "--format");
    run("export c @none/e.jsonl").assertExit(2, "no such file or folder");
    assertThat(folder.toFile().list()).containsExactly("e.jsonl");
    assertThat(folder.resolve("e.jsonl")).hasContent("old");
  }
}
