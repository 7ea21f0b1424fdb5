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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Fills vectors on a real peer. Clients write while the model holds a text, so every race has a
 * fixed order. In JSON, ' stands for a double quote.
 */
class EmbedCommandTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String EMBED = "embed c --text t --model p/m --vector new --distance dot";
  private static final String OLD = "'vectors': {'old': {'size': 1, 'distance': 'Dot'}}";

  /** What clients do when the model first gets a text. */
  private static final Map<String, Callable<?>> races = new ConcurrentHashMap<>();

  private static final Queue<String> embedded = new ConcurrentLinkedQueue<>();
  private static final Queue<Throwable> raceFailures = new ConcurrentLinkedQueue<>();
  private static volatile ToIntFunction<List<String>> status = _ -> 200;

  @TempDir static Path storage;
  private static StartedNode node;
  private static HttpServer provider;

  @BeforeAll
  static void start() throws Exception {
    provider = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    provider.createContext("/", EmbedCommandTest::infer);
    provider.start();
    var url = "http://127.0.0.1:" + provider.getAddress().getPort();
    node = StartedNode.startPeer(storage, Map.of("SAMPO__INFERENCE__PROVIDERS__P__URL", url));
  }

  private static void infer(HttpExchange exchange) throws IOException {
    try (exchange) {
      var input = JSON.readTree(exchange.getRequestBody()).path("input");
      var texts = input.valueStream().map(JsonNode::asText).toList();
      int code = status.applyAsInt(texts);
      var response = JSON.createObjectNode();
      if (code == 200) {
        embedded.addAll(texts);
        texts.forEach(EmbedCommandTest::race);
        var data = response.putArray("data");
        texts.forEach(
            text -> data.addObject().put("index", data.size() - 1).set("embedding", vector(text)));
      } else {
        response.putObject("error").put("message", "no luck");
      }
      exchange.getResponseHeaders().add("Connection", "close");
      exchange.sendResponseHeaders(code, 0);
      exchange.getResponseBody().write(JSON.writeValueAsBytes(response));
    }
  }

  private static void race(String text) {
    var race = races.remove(text);
    try {
      if (race != null) {
        race.call();
      }
    } catch (Exception | AssertionError e) {
      raceFailures.add(e);
    }
  }

  private static JsonNode vector(String text) {
    return JSON.createArrayNode().add((double) (text.hashCode() & 0xffff)).add(1.0);
  }

  @AfterAll
  static void stop() {
    node.close();
    provider.stop(0);
  }

  @AfterEach
  void reset() throws Exception {
    var unused = List.copyOf(races.keySet());
    var failures = List.copyOf(raceFailures);
    races.clear();
    raceFailures.clear();
    embedded.clear();
    status = _ -> 200;
    for (var name : call("GET ", "").findValuesAsText("name")) {
      call("DELETE /" + name, "");
    }
    assertThat(failures).isEmpty();
    assertThat(unused).as("races that never ran").isEmpty();
  }

  private static JsonNode call(String route, String body) throws Exception {
    return node.result(route.replaceFirst(" ", " /collections"), body.replace('\'', '"'));
  }

  private static CommandRun run(String line) throws InterruptedException {
    return CommandRun.of(
        Map.of("SAMPO_URL", "http://127.0.0.1:" + node.restPort()), line.split(" "));
  }

  /** Creates the collection c, whose points have these payloads and the ids from 0. */
  private static void create(String settings, String... payloads) throws Exception {
    call("PUT /c", "{" + settings + "}");
    upsert("c", "", payloads);
  }

  private static JsonNode upsert(String collection, String more, String... payloads)
      throws Exception {
    var points =
        IntStream.range(0, payloads.length)
            .mapToObj(id -> "{'id': %d, 'vector': {}, 'payload': %s}".formatted(id, payloads[id]))
            .collect(Collectors.joining(","));
    return call(
        "PUT /" + collection + "/points?wait=true", "{'points': [" + points + "]" + more + "}");
  }

  private static String[] numbered(int count) {
    return IntStream.range(0, count).mapToObj("{'t': 'text %d'}"::formatted).toArray(String[]::new);
  }

  private static JsonNode edit(int id, String payload) throws Exception {
    return call(
        "PUT /c/points/payload?wait=true",
        "{'points': [%d], 'payload': %s}".formatted(id, payload));
  }

  private static JsonNode points(String more) throws Exception {
    return call("POST /c/points/scroll", "{'limit': 1000, 'with_vector': true" + more + "}")
        .path("points");
  }

  /** Asserts the text whose vector each point has, or "" for none. */
  private static void assertVectors(String... texts) throws Exception {
    assertThat(points("").valueStream().map(point -> point.at("/vector/new").toString()))
        .containsExactlyElementsOf(
            List.of(texts).stream().map(t -> t.isEmpty() ? "" : vector(t).toString()).toList());
  }

  private static void assertAllMatch(int count, String more) throws Exception {
    assertThat(points(more))
        .hasSize(count)
        .allSatisfy(point ->
            assertThat(point.at("/vector/new")).isEqualTo(vector(point.at("/payload/t").asText())));
  }

  private static JsonNode config() throws Exception {
    return call("GET /c", "").path("config");
  }

  private static long embeddedTexts() {
    return embedded.stream().filter(text -> text.startsWith("text")).count();
  }

  @Test
  void embedsEachTextOnceAndLeavesOnlyTheNewVector() throws Exception {
    create(OLD + ", 'shard_number': 2", numbered(300));

    var first = run(EMBED).assertExit(0, "Embedded 85% of 300 points");
    var second = run(EMBED + " --json --keep-hashes").assertExit(0);

    assertThat(first.out())
        .isEqualToIgnoringNewLines("Embedded 300 texts into the vector 'new' of 'c'.");
    assertThat(second.json().path("embedded").asInt(-1)).isZero();
    assertAllMatch(300, "");
    assertThat(embeddedTexts()).isEqualTo(300);
    assertThat(config().at("/params/sparse_vectors")).isEmpty();
    assertThat(config().path("metadata").fieldNames()).toIterable().containsExactly("text_search");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          none    | 'red car'     | 'blue car'
          text    | 'red car'     | 'Car, red'
          text    | 'red car'     | 'red car wash'
          keyword | 'red car'     | ['red car', 'wash']
          keyword | ['a', 'b']    | ['b', 'a']
          text    | ['a', 'b']    | ['a', 'b', 'c']
          none    | ['a', null]   | ['a', 'b']
          float   | 1.5           | 2.5
          integer | 1             | 2
          """)
  void neverStoresTheVectorOfAChangedText(String index, String before, String after)
      throws Exception {
    create(OLD, "{'t': " + before + "}");
    if (!index.equals("none")) {
      call("PUT /c/index?wait=true", "{'field_name': 't', 'field_schema': '" + index + "'}");
    }
    var seen = new ArrayList<JsonNode>();
    races.put(lines(before), () -> edit(0, "{'t': " + after + "}"));
    races.put(lines(after), () -> seen.add(points("").at("/0/vector/new")));

    run(EMBED).assertExit(0);

    assertThat(seen).singleElement().matches(JsonNode::isMissingNode);
    assertVectors(lines(after));
  }

  private static String lines(String json) {
    return json.replace(", null", "").replace("', '", "\n").replaceAll("[\\[\\]']", "");
  }

  @Test
  void joinsNestedKeysAndNoticesOneThatAppears() throws Exception {
    create(
        OLD,
        "{'t': 'one', 'a b': {'c': ['x', 'y']}}",
        "{'t': 'two'}",
        "{'t': ' '}",
        "{'t': 'Cafe\\u0301', 'a b': 3}",
        "{'t': [1.5, true, null, 18446744073709551615]}");
    races.put("two", () -> edit(1, "{'t': 'two', 'a b': {'c': 'more'}}"));
    var arguments = EMBED.split(" ");
    arguments[3] = "t,a b.c";

    var run = CommandRun.of(Map.of("SAMPO_URL", "http://127.0.0.1:" + node.restPort()), arguments);

    assertThat(run.assertExit(0).out()).contains("Embedded 4 texts", "1 point without text");
    assertVectors("one\nx\ny", "two\nmore", "", "Café", "1.5\ntrue\n18446744073709551615");
  }

  @Test
  void repairsTextsThatAreEditedAfterTheirVectorWasStored() throws Exception {
    create(OLD, numbered(40));
    status = texts -> texts.contains("bad") ? 400 : 200;
    races.put(
        "text 39",
        () -> List.of(edit(0, "{'t': 'edited'}"), edit(1, "{}"), edit(2, "{'t': 'bad'}")));

    var report = run(EMBED + " --parallel 1 --json").assertExit(11).json();

    assertThat(points("").at("/0/vector/new")).isEqualTo(vector("edited"));
    assertThat(points("").at("/1/vector")).isEmpty();
    assertThat(points("").at("/2/vector")).isEmpty();
    assertThat(report.path("without_text").asInt()).isOne();
    assertThat(report.path("rejected").asInt()).isOne();
    assertThat(report.path("hash_vector").asText()).isEqualTo("sampo_hash_new");
  }

  @Test
  void resumesAndFindsWhatWasEditedMeanwhile() throws Exception {
    create(OLD, numbered(100));
    status = _ -> embeddedTexts() < 64 ? 200 : 401;
    run(EMBED + " --parallel 1").assertExit(1);
    assertThat(config().path("metadata").has("text_search")).isFalse();
    run(EMBED.replace("p/m", "p/other")).assertExit(2, "embeds 't' with 'p/m'");
    edit(3, "{'t': 'text edited'}");
    status = _ -> 200;

    assertThat(run(EMBED).assertExit(0).out()).contains("Embedded 37 texts", "Kept the vector");

    assertAllMatch(100, "");
    assertThat(embeddedTexts()).isEqualTo(101);
    run(EMBED).assertExit(0);
    assertThat(config().at("/params/sparse_vectors")).isEmpty();
  }

  @Test
  void keptHashesRevealEditsBetweenRuns() throws Exception {
    create(OLD, numbered(2));
    run(EMBED + " --keep-hashes").assertExit(0);
    edit(1, "{'t': 'later'}");

    run(EMBED).assertExit(0);

    assertVectors("text 0", "later");
  }

  @Test
  void endsWhileAClientKeepsEditing() throws Exception {
    create(OLD, numbered(1));
    IntStream.range(0, 5)
        .forEach(i -> races.put("text " + i, () -> edit(0, "{'t': 'text " + (i + 1) + "'}")));

    assertThat(run(EMBED).assertExit(11).out()).contains("Left 1 point", "Clients still write");

    assertVectors("");
  }

  @Test
  void respectsDeletionsExpiryAndTheVectorsOfClients() throws Exception {
    create(OLD + ", 'metadata': {'sampo_expiry': {'field': 'at', 'after_sec': 0}}", numbered(4));
    races.put("text 0", () -> call("POST /c/points/delete?wait=true", "{'points': [0]}"));
    races.put("text 1", () -> edit(1, "{'t': 'text 1', 'at': '2001-01-01T00:00:00Z'}"));
    var own = "{'points': [{'id': 2, 'vector': {'new': " + vector("own") + "}}]}";
    races.put("text 2", () -> call("PUT /c/points/vectors?wait=true", own));

    assertThat(run(EMBED).assertExit(0).out()).contains("Embedded 1 text ");

    assertVectors("own", "text 3");
    assertThat(embeddedTexts()).isEqualTo(4);
  }

  @ParameterizedTest
  @ValueSource(ints = {400, 500})
  void listsRejectedTextsAndEmbedsTheOthers(int code) throws Exception {
    create(OLD, "{'t': 'a'}", "{'t': 'bad'}", "{'t': 'b'}", "{'t': {'x': 1}}", "{'t': 'c'}");
    status = texts -> texts.contains("bad") ? code : 200;

    var out = run(EMBED).assertExit(11).out();

    assertThat(out).contains("Embedded 3 texts", "Rejected 2 points", "  1: ", "is not a text");
    assertVectors("a", "", "b", "", "c");
  }

  @ParameterizedTest
  @ValueSource(ints = {429, 503})
  void waitsForTheProvider(int code) throws Exception {
    create(OLD, numbered(3));
    var calls = new AtomicInteger();
    status = _ -> List.of(2, 3).contains(calls.incrementAndGet()) ? code : 200;

    run(EMBED).assertExit(0);

    assertAllMatch(3, "");
    assertThat(embeddedTexts()).isEqualTo(3);
  }

  @Test
  void stopsAtAnErrorThatNoTextCauses() throws Exception {
    create(OLD, numbered(3));
    races.put("text 0", () -> call("DELETE /c/vectors/new?wait=true", ""));

    assertThat(run(EMBED).assertExit(1, "new").out()).isEmpty();
  }

  @Test
  void staysInItsCollectionWhenTheAliasMoves() throws Exception {
    create(OLD, numbered(2));
    call("PUT /other", "{" + OLD + "}");
    var alias = "{'actions': [{'create_alias': {'alias_name': 'live', 'collection_name': '%s'}}]}";
    call("POST /aliases", alias.formatted("c"));
    races.put("text 0", () -> call("POST /aliases", alias.formatted("other")));

    run(EMBED.replace(" c ", " live ")).assertExit(0);

    assertAllMatch(2, "");
    assertThat(call("GET /other", "").at("/config/metadata")).isEmpty();
  }

  @Test
  void keepsShardKeysWithEqualIdsApartAndSurvivesTheirDeletion() throws Exception {
    call("PUT /c", "{" + OLD + ", 'sharding_method': 'custom'}");
    for (var key : List.of("'a'", "7", "'gone'")) {
      call("PUT /c/shards", "{'shard_key': " + key + "}");
      upsert("c", ", 'shard_key': " + key, "{'t': 'of " + key.replace("'", "") + "'}");
    }
    races.put("of gone", () -> call("POST /c/shards/delete", "{'shard_key': 'gone'}"));

    run(EMBED).assertExit(0);

    assertAllMatch(1, ", 'shard_key': 'a'");
    assertAllMatch(1, ", 'shard_key': 7");
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 9})
  void obeysStrictMode(int conditions) throws Exception {
    create(OLD, numbered(7));
    call(
        "PATCH /c",
        """
        {'strict_mode_config': {'enabled': true, 'max_query_limit': 5, 'upsert_max_batchsize': 3,
          'unindexed_filtering_retrieve': false, 'unindexed_filtering_update': false,
          'search_allow_exact': false, 'condition_max_size': 1, 'filter_max_conditions': %d}}\
        """
            .formatted(conditions));
    races.put("text 6", () -> edit(0, "{}"));

    run(EMBED).assertExit(0);

    call("PATCH /c", "{'strict_mode_config': {'enabled': false}}");
    assertVectors("", "text 1", "text 2", "text 3", "text 4", "text 5", "text 6");
  }

  @Test
  void aFilterSelectsATenant() throws Exception {
    create(OLD, "{'t': 'mine', 'u': 'me'}", "{'t': 'yours', 'u': 'you'}");
    call(
        "PUT /c/index?wait=true",
        "{'field_name': 'u', 'field_schema': {'type': 'keyword', 'is_tenant': true}}");
    call("PATCH /c", "{'strict_mode_config': {'enabled': true, 'require_tenant_filter': true}}");
    run(EMBED).assertExit(2, "Tenant filter required", "--filter");

    run(EMBED + " --filter {\"must\":{\"key\":\"u\",\"match\":{\"value\":\"me\"}}}").assertExit(0);

    call("PATCH /c", "{'strict_mode_config': {'enabled': false}}");
    assertVectors("mine", "");
    assertThat(config().at("/params/sparse_vectors").has("sampo_hash_new")).isTrue();
  }

  @Test
  void keepsAnUnnamedVector() throws Exception {
    call("PUT /c", "{'vectors': {'size': 1, 'distance': 'Dot'}}");
    var id = "5c56c793-69f3-4fbf-87e6-c4bf54c28c26";
    call(
        "PUT /c/points?wait=true",
        "{'points': [{'id': '" + id + "', 'vector': [4], 'payload': {'t': 'a'}}]}");

    run(EMBED).assertExit(0, "by name");

    assertVectors("a");
    assertThat(points("").at("/0/vector/").toString()).isEqualTo("[4.0]");
    assertThat(call("POST /c/points/query", "{'query': [1]}").path("points")).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          c --text typo --model p/m --vector new                | 2 | a text at 'typo'
          c --text t,typo --model p/m --vector new              | 2 | a text at 'typo'
          c --text t --model unknown --vector new               | 2 | Cannot embed with
          c --text t --model p/m --vector old                   | 2 | does not fit the model
          c --text t --model p/m --vector new --distance far    | 2 | 'far' is unknown
          c --text t --model bm25 --vector new --distance dot   | 2 | has no distance
          c --text t --model p/m --vector new --parallel 0      | 2 | --parallel
          c --text t --model p/m --vector new --filter {"x":1}  | 2 | --filter
          c --text t --model p/m --vector a/b                   | 1 | error:
          c --text t --model p/m                                | 2 | --vector
          missing --text t --model p/m --vector new             | 1 | missing
          """)
  void badInputChangesNothing(String arguments, int exit, String error) throws Exception {
    create(OLD, numbered(1));
    var before = config();

    run("embed " + arguments).assertExit(exit, error);

    assertThat(config()).isEqualTo(before);
  }

  @Test
  void aLaterRunFillsNewPointsEvenIfBm25FindsNoWord() throws Exception {
    create(OLD, "{'t': 'whale'}");
    var bm25 = "embed c --text t --model bm25 --vector words --json";
    run(bm25).assertExit(0);
    upsert("c", "", "{'t': 'shark'}", "{'t': 'the'}");

    var report = run(bm25).assertExit(0).json();

    assertThat(report.path("embedded").asInt()).isEqualTo(2);
    assertThat(report.path("settled").asBoolean()).isTrue();
    assertThat(config().at("/params/sparse_vectors").toString())
        .isEqualTo("{\"words\":{\"modifier\":\"idf\"}}");
  }

  @Test
  void anotherModelNeedsAnEmptyVector() throws Exception {
    create(OLD, numbered(1));
    var other = EMBED.replace("p/m", "p/other");
    run(EMBED).assertExit(0);
    run(other).assertExit(2, "embeds 't' with 'p/m'");
    call("DELETE /c/vectors/new?wait=true", "");
    races.put("text 0", () -> assertThat(config().path("metadata").has("text_search")).isFalse());
    run(other).assertExit(0);
    call("DELETE /c/vectors/new?wait=true", "");
    call("PUT /c/vectors/new?wait=true", "{'dense': {'size': 2, 'distance': 'Dot'}}");

    run(EMBED).assertExit(0);

    assertVectors("text 0");
    assertThat(config().at("/metadata/text_search/vectors/new/model").asText()).isEqualTo("p/m");
  }

  @Test
  void searchesAndLoadsUseTheNewVector(@TempDir Path folder) throws Exception {
    var file = Files.writeString(folder.resolve("a.csv"), "id,t\n0,white whale\n");
    run("load " + file + " --collection c --text t --model p/old").assertExit(0);
    run(EMBED).assertExit(0);
    run("embed c --text t --model qdrant/bm25 --vector words").assertExit(0);
    call("DELETE /c/vectors/dense?wait=true", "");
    Files.writeString(file, "id,t\n1,black cat\n");

    run("load " + file + " --collection c").assertExit(0);

    assertVectors("white whale", "black cat");
    assertThat(run("search c cat").assertExit(0).out()).contains("black cat");
    assertThat(run("search c cat --using new").assertExit(0).out()).contains("whale");
    assertThat(run("search c whale --using words").assertExit(0).out()).doesNotContain("cat");
  }

  @Test
  void warnsIfTheHashesToKeepAreGone() throws Exception {
    create(OLD, "{'t': 'a'}");
    assertThat(run(EMBED + " --keep-hashes").assertExit(0).err()).doesNotContain("warning");
    run(EMBED).assertExit(0);
    run(EMBED + " --keep-hashes").assertExit(0, "--keep-hashes has no effect");
  }

  @Test
  void editsAreFoundAfterALoadBetweenTwoRuns(@TempDir Path folder) throws Exception {
    create(OLD, "{'t': 'a'}");
    run(EMBED + " --keep-hashes").assertExit(0);
    var file = Files.writeString(folder.resolve("a.csv"), "id,t\n0,b\n1,c\n");
    run("load --collection c " + file).assertExit(0);
    edit(0, "{'t': 'a'}");
    edit(1, "{'t': 'd'}");

    run(EMBED + " --keep-hashes").assertExit(0);

    assertVectors("a", "d");
  }

  @Test
  void aLoadOutlivesTheHashes(@TempDir Path folder) throws Exception {
    create(OLD, "{'t': 'a'}");
    run(EMBED + " --keep-hashes").assertExit(0);
    var file = Files.writeString(folder.resolve("a.csv"), "id,t\n0,b\n1,racing\n");
    races.put("racing", () -> call("DELETE /c/vectors/sampo_hash_new?wait=true", ""));

    run("load --collection c " + file).assertExit(0);

    assertVectors("b", "racing");
  }

  @Test
  void anOlderExportLeavesNoVectorOfANewerText(@TempDir Path folder) throws Exception {
    var file = Files.writeString(folder.resolve("a.csv"), "id,t\n0,old\n");
    run("load --collection c --text t --model none " + file).assertExit(0);
    run("export c " + folder.resolve("before.jsonl")).assertExit(0);
    edit(0, "{'t': 'newer'}");
    run(EMBED).assertExit(0);
    run("load --collection c " + folder.resolve("before.jsonl")).assertExit(0);
    assertVectors("old");

    // This export has the vector, but its point lacks it.
    upsert("c", "", "{'t': 'bare'}");
    run("export c " + folder.resolve("bare.jsonl")).assertExit(0);
    run("load --collection c " + folder.resolve("bare.jsonl")).assertExit(0);
    assertVectors("");
    run("load --collection c " + file).assertExit(0);
    run("load --collection c " + folder.resolve("bare.jsonl")).assertExit(0);
    assertVectors("bare");
  }

  @Test
  void aLoadWarnsIfAColumnTakesThePlaceOfAModel(@TempDir Path folder) throws Exception {
    create(OLD, "{'t': 'a'}");
    run(EMBED).assertExit(0);
    var file = Files.writeString(folder.resolve("a.csv"), "id,embedding\n0,[1 2]\n");
    run("load --merge --collection c " + file)
        .assertExit(0, "becomes the vector 'new', which is searched with the collection's model");
  }

  @Test
  void aLoadTakesNoColumnForTheHashes(@TempDir Path folder) throws Exception {
    create(OLD, "{'t': 'a'}");
    run(EMBED + " --keep-hashes").assertExit(0);
    var file = Files.writeString(folder.resolve("a.csv"), "id,t,old\n0,b,[1]\n1,c,[2]\n");

    assertThat(run("load --collection c " + file).assertExit(0).err()).doesNotContain("warning");
    assertVectors("b", "c");
    Files.writeString(file, "id,sparse_vector\n0,{3: 0.5}\n");
    run("load --collection c " + file).assertExit(2, "matches no vector");
  }

  @Test
  void aLoadWarnsBeforeAModelReplacesStoredVectors(@TempDir Path folder) throws Exception {
    create("'vectors': {'dense': {'size': 2, 'distance': 'Dot'}}", "{'t': 'a'}");
    var file = Files.writeString(folder.resolve("a.csv"), "id,t\n0,a\n");
    run("load --collection c --text t --model p/m " + file)
        .assertExit(0, "the vector 'dense' exists");
  }
}
