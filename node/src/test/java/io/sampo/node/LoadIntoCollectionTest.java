package io.sampo.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.sampo.node.cli.CommandRun;
import io.sampo.node.cli.rows.ParquetTables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Loads files into a collection that exists. In JSON, ' stands for a double quote. */
@Timeout(120)
class LoadIntoCollectionTest {
  private static final String FRUIT =
      "id,text,price,embedding\n1,red aple,3,\"[1,0]\"\n2,pear,4,\"[0,1]\"\n";

  @TempDir static Path folder = Path.of(".");
  private static TestSite site = new TestSite(folder, 0);

  @BeforeAll
  static void start() throws Exception {
    site = new TestSite(folder.resolve("site"), 1);
    site.enableCluster();
    site.start();
  }

  @AfterAll
  static void stop() {
    site.close();
  }

  @AfterEach
  void deleteCollection() {
    site.call("DELETE /collections/c", "");
  }

  private static CommandRun run(String line) throws InterruptedException {
    return site.sampo(line.replace("@", folder + "/").split(" ")).assertExit(0);
  }

  private static CommandRun load(String content, String options) throws Exception {
    Files.writeString(folder.resolve("data"), content.replace('\'', '"'));
    return run("load @data --collection c " + options);
  }

  private static JsonNode json(String text) throws IOException {
    return new ObjectMapper().readTree(text.replace('\'', '"'));
  }

  private static List<JsonNode> values(String pointer) {
    return site.points("c").valueStream().map(point -> point.at(pointer)).toList();
  }

  private static List<String> search(String word) throws Exception {
    return run("search c --json " + word)
        .json()
        .valueStream()
        .map(hit -> hit.path("id").asText())
        .toList();
  }

  private static String index(String key) {
    return site.call("GET /collections/c", "")
        .path("payload_schema")
        .path(key)
        .path("data_type")
        .asText();
  }

  @Test
  void correctionsReplacePayloadsAndKeepVectors() throws Exception {
    load(FRUIT, "--text text");
    load("id,text\n1,green\n3,plum\n1,red apple\n", "")
        .assertExit(
            0, "1 of the points keep the unnamed vector", "1 new points lack the unnamed vector");

    assertThat(values("/payload"))
        .containsExactlyElementsOf(
            json("[{'text': 'red apple'}, {'text': 'pear', 'price': 4}, {'text': 'plum'}]"));
    assertThat(values("/vector/")).startsWith(json("[1.0, 0.0]"), json("[0.0, 1.0]"));
    assertThat(search("apple")).containsExactly("1");
    assertThat(search("aple")).isEmpty();

    load("{'id': 1, 'text': ''}\n{'id': 2}", "");
    assertThat(search("apple")).isEmpty();
    assertThat(values("/payload").get(1)).isEmpty();
    assertThat(values("/vector").getFirst()).isEqualTo(json("[1.0, 0.0]"));
    assertThat(search("pear")).isEmpty();
  }

  @Test
  void aRemovedTextIsNoLongerFound() throws Exception {
    for (var correction :
        List.of(
            "id,text\n1,\n2,pear\n",
            "id,text,price\n1,,3\n",
            "id,text\n1,red\n1,\n",
            "{'id': 1, 'text': null}")) {
      load(FRUIT, "--text text");

      load(correction, "--text text");

      assertThat(search("red")).as(correction).isEmpty();
      assertThat(search("pear")).containsExactly("2");
      assertThat(values("/vector").getFirst()).isEqualTo(json("[1.0, 0.0]"));
    }
  }

  @Test
  void aRemovedNestedTextIsNoLongerFound() throws Exception {
    load("{'id': 1, 'm': {'body': 'whale'}}", "--text m.body");

    load("{'id': 1, 'm': {'body': null}}", "");

    assertThat(search("whale")).isEmpty();
  }

  @Test
  void aTextThatWasNeverStoredKeepsItsVector() throws Exception {
    load(FRUIT, "--text text --skip text");

    load("id,price\n2,5\n", "");

    assertThat(search("pear")).containsExactly("2");
  }

  @Test
  void aShorterFileWithoutIdsWarnsOfThePointsThatRemain() throws Exception {
    load("text,n\na,1\nb,2\nc,3\n", "--text text");
    assertThat(load("text,n\nz,9\n", "--first-id 100").err()).doesNotContain("warning");

    load("text,n\nc,3\n", "--yes").assertExit(0, "--prune deletes them");

    load("text,n\nc,3\n", "--yes --prune").assertExit(0, "3 removed");
    assertThat(load("text,n\nc,3\n", "--yes").err()).doesNotContain("warning");
  }

  @Test
  void aShorterFileWithIdsWarnsOfThePointsThatRemain() throws Exception {
    load("id,text\n1,a\n2,b\n3,c\n", "--text text");

    load("id,text\n1,a\n3,c\n4,d\n", "").assertExit(0, "--prune deletes them");

    assertThat(load("id,text\n1,e\n5,f\n", "").err()).doesNotContain("warning");
  }

  @Test
  void aTableThatIsLoadedWithAnExportIsEmbedded() throws Exception {
    load(FRUIT, "--text text");
    run("export c @fruit.jsonl");
    Files.writeString(folder.resolve("more"), "id,text\n3,plum\n");
    for (var files : List.of("@fruit.jsonl @more", "@more @fruit.jsonl")) {
      deleteCollection();

      run("load --collection c " + files);

      assertThat(search("plum")).as(files).containsExactly("3");
      assertThat(search("pear")).containsExactly("2");
    }
  }

  @Test
  void rowsWhoseIdsAreAllNullAreNumbered() throws Exception {
    load("{'id': null, 'text': 'whale'}\n{'id': null, 'text': 'shark'}", "--text text");

    assertThat(search("shark")).containsExactly("1");
  }

  @Test
  void aMergeUpdatesOnlyTheColumnsOfTheFile() throws Exception {
    load(
        "{'id': 1, 'shop': 7, 'title': 'old', 'page': {'body': 'whale'}, 'vector': [1, 0]}",
        "--text title,page.body --shard-key shop");
    var run =
        load("id,shop,title,n\n1,7,,5\n1,7,fresh,\n2,7,other,6\n", "--merge --shard-key shop");

    assertThat(run.out()).contains("Read 3 rows = 2 points + 1 repeat + 0 rejects.");
    assertThat(values("/payload").getFirst())
        .isEqualTo(json("{'shop': 7, 'title': 'fresh', 'page': {'body': 'whale'}, 'n': 5}"));
    assertThat(values("/vector/").getFirst()).isEqualTo(json("[1.0, 0.0]"));
    assertThat(List.of(search("whale"), search("fresh"), search("old")))
        .containsExactly(List.of("1"), List.of("1"), List.of());
    assertThat(
            run("search c whale --fields page.body,typo")
                .assertExit(0, "no hit has the key 'typo'")
                .out())
        .containsPattern("PAGE.BODY.*\n.* whale");
  }

  @Test
  void aMergeKeepsNestedKeysAndTheVectorsOfTheirTexts() throws Exception {
    load(
        "{'id': 1, 'm': {'body': 'whale', 'n': 1, 'in': {'a': [0.1234567891], 'b': 2}}}",
        "--text m.body");
    load("{'id': 1, 'm': {'n': 5.5}}\n{'id': 1, 'm': {'in': {'b': 3}}}", "--merge");
    assertThat(values("/payload/m"))
        .containsExactly(json("{'body': 'whale', 'n': 5.5, 'in': {'a': [0.1234567891], 'b': 3}}"));
    assertThat(search("whale")).containsExactly("1");

    load("{'id': 1, 'm': 'none'}\n{'id': 1, 'm': {'n': 6}}", "--merge");
    assertThat(values("/payload/m")).containsExactly(json("{'n': 6}"));
    assertThat(search("whale")).isEmpty();
  }

  @Test
  void dottedColumnsGoIntoTheObjectsOfTheCollection() throws Exception {
    load("{'id': 1, 'm': {'body': 'whale', 'zip': '01067'}, 'x.y': 1}", "--text m.body");
    load("id,m.body,m.zip,m.new,x.y\n2,shark,50667,7,2\n", "")
        .assertExit(0, "'m.body' is stored inside 'm'");
    Files.writeString(folder.resolve("flat"), "id,m.body\n1,seal\n");
    load("{'id': 1, 'm': {'body': 'orca'}}", "--merge");
    run("load @flat @data --collection c --merge");

    assertThat(values("/payload"))
        .containsExactly(
            json("{'m': {'body': 'orca', 'zip': '01067'}, 'x.y': 1}"),
            json("{'m': {'body': 'shark', 'zip': '50667', 'new': 7}, 'x.y': 2}"));
    assertThat(List.of(search("orca"), search("shark"), search("whale")))
        .containsExactly(List.of("1"), List.of("2"), List.of());
    load("{'id': 3, 'x': {'y': 3}}", "--merge").assertExit(0, "flat keys such as 'x.y'");
  }

  @Test
  void warnsOfTheStoredKeysThatTheInputLacks() throws Exception {
    var row = "{'id': 'a', 'price': 3, 'm': {'a': 1, 'b': 2}, 'embedding': [1, 0]}";
    load(row, "");
    assertThat(load(row, "").err())
        .doesNotContain("warning")
        .contains("Read 1 row = 1 point + 0 repeats + 0 rejects.");
    var fewer = "{'id': 'a', 'm': {'a': 1}, 'embedding': [0, 1]}";
    assertThat(load(fewer, "--merge").err()).doesNotContain("warning");
    load(fewer, "").assertExit(0, "the input lacks: 'price', 'm.b';", "--merge");
  }

  @Test
  void correctionsKeepTheVectorsOfAnEarlierFileInTheSameCommand() throws Exception {
    site.call(
        "PUT /collections/c",
        "{'vectors': {'size': 2, 'distance': 'Dot'}, 'strict_mode_config': {'enabled': true, 'upsert_max_batchsize': 3}}");
    Files.writeString(folder.resolve("fixes"), "id,text\n1,apple\n2,plum\n");
    load(FRUIT, "@fixes");

    assertThat(values("/vector")).containsExactly(json("[1.0, 0.0]"), json("[0.0, 1.0]"));
    assertThat(values("/payload/text")).containsExactly(json("'apple'"), json("'plum'"));
  }

  @Test
  void aSparseColumnNeverBecomesBm25ByItsShape() throws Exception {
    load("id,text\n1,whale\n", "--text text");
    load("{'id': 1, 'sparse_vector': {'indices': [3], 'values': [0.5]}}", "--merge");

    assertThat(search("whale")).containsExactly("1");
    assertThat(values("/vector/sparse_vector/indices")).containsExactly(json("[3]"));
  }

  @Test
  void laterFilesGetTheEarlierTypesAndSpellings() throws Exception {
    load("id,zip,n,price\n1,01067,1,12\n", "--index price --index n");
    load("id,ZIP,n,price\n2,50667,2.0,12.5\n", "")
        .assertExit(0, "'ZIP' is stored as 'zip'", "becomes a float index");

    assertThat(values("/payload").getLast())
        .isEqualTo(json("{'zip': '50667', 'n': 2, 'price': 12.5}"));
    assertThat(List.of(index("n"), index("price"))).containsExactly("integer", "float");
    load("{'id': 3, 'zip': 80331, 'n': 'many'}", "")
        .assertExit(
            0,
            "'zip' has numbers, but the collection has text",
            "the integer index on 'n' leaves out");
  }

  @Test
  void findsTheTypeOfAKeyThatTheFirstPointsLack() throws Exception {
    load(
        IntStream.range(0, 150)
            .mapToObj(i -> i + ",\n")
            .collect(Collectors.joining("", "id,zip\n", "150,01067\n")),
        "");
    load("id,zip,other\n151,50667,x\n", "");
    assertThat(values("/payload/zip").getLast().textValue()).isEqualTo("50667");
  }

  @Test
  void anIndexFitsTheElementsOfListsAndNestedKeys() throws Exception {
    load(
        "{'a': [1, 2.5], 'b': {'on': true}, 'c': {'lon': 1, 'lat': 2}, 'd': [1]}",
        "--index a --index b.on --index c --index d");
    assertThat(List.of(index("a"), index("b.on"), index("c"), index("d")))
        .containsExactly("float", "bool", "geo", "integer");
  }

  @Test
  void anIndexFitsTheLastRowOfAParquetFile() throws Exception {
    ParquetTables.write(
        folder.resolve("days"),
        IntStream.rangeClosed(0, 2500)
            .mapToObj(i -> Map.<String, Object>of("day", i < 2500 ? "2024-01-31" : "unknown"))
            .toList(),
        Map.of());
    run("load @days --collection c --index day --limit 1");
    assertThat(index("day")).isEqualTo("keyword");
  }

  @Test
  void aSearchThatNamesTheRecordedModelKeepsItsOptions() throws Exception {
    load("id,text\n1,Café\n", "--text text");
    assertThat(search("café --using bm25 --model qdrant/bm25")).containsExactly("1");
  }

  @Test
  void aTenantKeepsItsShardKey() throws Exception {
    load("id,tenant\n1,acme\n2,1001\n", "--shard-key tenant");
    load("id,tenant\n3,1001\n", "--shard-key tenant");
    load("{'id': 4, 'tenant': 1001}", "--shard-key tenant");
    assertThat(values("/shard_key"))
        .containsExactlyElementsOf(json("['acme', '1001', '1001', '1001']"));
  }

  @Test
  void textAndVectorsCanBeAddedLater() throws Exception {
    load(FRUIT, "--skip embedding");
    load("id,text\n2,Café\n", "--text text")
        .assertExit(0, "1 of the collection's points lack the new vector 'bm25'");
    load("id,embedding\n2,\"[0,1]\"\n", "--merge");

    assertThat(search("cafe")).containsExactly("2");
    assertThat(values("/vector/embedding").getLast()).isEqualTo(json("[0.0, 1.0]"));
    assertThat(
            site.call("GET /collections/c", "")
                .at("/config/params/sparse_vectors/bm25/modifier")
                .asText())
        .isEqualTo("idf");
  }

  @Test
  void aFilledVectorKeepsItsSettings() throws Exception {
    site.call("PUT /collections/c", "{'sparse_vectors': {'bm25': {}}}");
    site.call(
        "PUT /collections/c/points?wait=true",
        "{'points': [{'id': 1, 'vector': {'bm25': {'model': 'bm25', 'text': 'Café'}}}]}");
    load("id,text\n2,北京是首都\n", "--text text")
        .assertExit(0, "lacks the modifier idf", "script without spaces");
    assertThat(search("Café")).containsExactly("1");
  }

  @Test
  void findsWordsOfLanguagesWithoutSpaces() throws Exception {
    load("id,text\n1,北京是中国的首都。\n2,東京は日本の首都です\n3,ฉันชอบกินข้าวผัด\n4,Café noir\n", "--text text");
    assertThat(List.of(search("北京"), search("東京"), search("ชอบ"), search("cafe")))
        .containsExactly(List.of("1"), List.of("2"), List.of("3"), List.of("4"));
  }

  @Test
  void aTrialHasTheTypesOfTheWholeFileAndNeedsNoConfirmationAfterIt() throws Exception {
    load("zip\n50667\n01067\n", "--limit 1");
    assertThat(values("/payload/zip")).containsExactly(json("'50667'"));
    run("load @data --collection c");
    assertThat(site.points("c")).hasSize(2);
  }

  @Test
  void numberedPointsKeepTheirIdsWhenAnIndexBecomesReadable() throws Exception {
    load("n\n1\n", "");
    var index =
        "{'index_columns': [{'kind': 'range', 'name': 'id', 'start': 9, 'stop': 10, 'step': 1}]}";
    ParquetTables.write(
        folder.resolve("frame"),
        List.of(Map.of("n", 2L)),
        Map.of("pandas", index.replace('\'', '"')));
    run("load @frame --collection c --yes").assertExit(0, "--id 'id'");
    assertThat(values("/id")).containsExactly(json("0"));
  }

  @Test
  void anExportKeepsThePermissionsOfTheFileThatItReplaces() throws Exception {
    load(FRUIT, "");
    var file = Files.writeString(folder.resolve("e.jsonl"), "");
    for (var mode : List.of("rw-------", "r--r-----")) {
      Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(mode));
      run("export c @e.jsonl --yes");
      assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
          .isEqualTo(mode);
    }
  }
}
