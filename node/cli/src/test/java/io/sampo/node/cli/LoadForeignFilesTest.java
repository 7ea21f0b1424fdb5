package io.sampo.node.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.sampo.node.cli.admin.ScriptedServer;
import io.sampo.node.cli.rows.NpyArrays;
import io.sampo.node.cli.rows.ParquetTables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks what a dry run reads from the files of other programs. In JSON, ' stands for a double
 * quote.
 */
class LoadForeignFilesTest {
  private static final String POINT =
      "{'id': 2, 'vector': [0.5, 1.0], 'payload': {'city': 'Oslo'}}";

  @AutoClose private final ScriptedServer server = new ScriptedServer();
  @TempDir Path folder;

  @BeforeEach
  void script() {
    server.results("GET /collections/c/exists", "{'exists': false}");
  }

  /** Runs a dry run, in whose arguments @ stands for the test's folder. */
  private CommandRun load(String arguments) throws Exception {
    return CommandRun.of(
        Map.of("SAMPO_URL", server.url().toString(), "TMPDIR", folder.toString()),
        ("load --collection c --dry-run --json " + arguments.replace("@", folder + "/"))
            .split(" "));
  }

  private void write(String name, String text) throws IOException {
    Files.createDirectories(folder.resolve(name).getParent());
    Files.writeString(folder.resolve(name), text);
  }

  private CommandRun loadJson(String text, String options) throws Exception {
    write("data", text.replace('\'', '"'));
    return load("@data " + options);
  }

  private CommandRun loadCell(String column, String cell) throws Exception {
    write("a.csv", "id,%s\n1,\"%s\"\n2,NaN\n".formatted(column, cell.replace("\"", "\"\"")));
    return load("@a.csv");
  }

  private void writeParquet(
      String name, int rows, IntFunction<Map<String, Object>> row, String index)
      throws IOException {
    ParquetTables.write(
        folder.resolve(name),
        IntStream.range(0, rows).mapToObj(row).toList(),
        Map.of("pandas", ("{'index_columns': [" + index + "]}").replace('\'', '"')));
  }

  private static JsonNode json(String text) throws IOException {
    return new ObjectMapper().readTree(text.replace('\'', '"'));
  }

  private static JsonNode sample(CommandRun run) throws IOException {
    return run.assertExit(0).json().path("sample");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "[ 0.5\n -2. ]",
        "[5.e-01, -2.e+00]",
        "[np.float32(0.5), np.float32(-2.0)]",
        "array([ 0.5, -2. ], dtype=float32)",
        "tensor([ 0.5000, -2.0000], device='cuda:0', grad_fn=<DivBackward0>)",
        "{0.5,-2}",
        "(0.5, -2.0)",
        "0.5 -2",
        ".5;-2",
        "['0.5', '-2']",
        "{\"type\": 1, \"size\": null, \"indices\": null, \"values\": [0.5, -2]}"
      })
  void readsADenseVectorAsProgramsPrintIt(String cell) throws Exception {
    assertThat(sample(loadCell("embedding", cell)).findValues("vector"))
        .containsExactly(json("[0.5, -2.0]"), json("{}"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{3: 0.5, 17: np.float32(2.0)}",
        "{\"3\": 0.5, \"17\": 2}",
        "{4:0.5,18:2}/30",
        "{'indices': array([3, 17]), 'values': array([0.5, 2.0], dtype=float32)}",
        "{'indices': [3, 17], 'values': [0.5, 2], 'dim': 30}"
      })
  void readsASparseVectorAsProgramsPrintIt(String cell) throws Exception {
    assertThat(sample(loadCell("sparseVector", cell)).at("/0/vector/sparseVector"))
        .isEqualTo(json("{'indices': [3, 17], 'values': [0.5, 2.0]}"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"{{1,2},{3,4}}", "[[1. 2.]\n [3. 4.]]", "[array([1., 2.]), array([3., 4.])]"})
  void readsAMultivectorAsProgramsPrintIt(String cell) throws Exception {
    assertThat(sample(loadCell("vector", cell)).at("/0/vector"))
        .isEqualTo(json("[[1.0, 2.0], [3.0, 4.0]]"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "[ 0.054  0.272 ... -1.349\n  2.555]",
        "[0.5, 0.25, 0.1",
        "[0,5; 0,25]",
        "{\"whale\": 0.5}",
        "AAAAPwAAgD4AAAA/AACAPgAAAD8AAIA+AAAAPw=="
      })
  void stopsAtVectorsThatItCannotRead(String cell) throws Exception {
    loadCell("embedding", cell)
        .assertExit(2, "Column 'embedding' cannot be read as vectors", "line 2");
    load("@a.csv --type embedding=text").assertExit(0);
  }

  @Test
  void leavesColumnsAloneThatOnlySoundLikeVectors() throws Exception {
    var payload = "{'attack_vector': 'NETWORK', 'embedding_model': 'e5', 'sales': {'2023': 0.5}}";
    var run = loadJson(payload.replace("{'a", "{'vec': [1], 'a"), "");
    assertThat(sample(run).at("/0/payload")).isEqualTo(json(payload));
    assertThat(run.err()).doesNotContain("warning");
  }

  static Stream<Arguments> dumps() {
    var nested = "{'id': 2, 'vector': [0.5, 1.0], 'payload': {'metadata': {'city': 'Oslo'}}}";
    var record = "{'id': '2', 'values': [0.5, 1], 'metadata': {'city': 'Oslo'}}";
    return Stream.of(
        arguments("{'id': 1, 'vector': [1, 1], 'payload': null}\n" + POINT, POINT),
        arguments(POINT.replace("{'id'", "{'shard_key': null, 'order_value': null, 'id'"), POINT),
        arguments(POINT.replace("{'id'", "{'score': 0.9, 'version': 3, 'id'"), POINT),
        arguments(
            "{'result': {'points': [%s], 'next_page_offset': null}, 'status': 'ok', 'time': 0.1}"
                .formatted(POINT),
            POINT),
        arguments(
            "{'batch': {'ids': [2], 'vectors': [[0.5, 1]], 'payloads': [{'city': 'Oslo'}]}}",
            POINT),
        arguments("{'vectors': [%s], 'namespace': ''}".formatted(record), nested),
        arguments("{'vectors': {'2': %s}}".formatted(record), nested),
        arguments(
            "{'ids': ['2'], 'embeddings': [[0.5, 1]], 'metadatas': [{'city': 'Oslo'}], 'uris': null, 'included': []}",
            nested),
        arguments(
            "{'hits': {'hits': [{'_id': '2', 'metadata': {'city': 'Oslo', 'embedding': [0.5, 1]}}]}}",
            nested),
        arguments("{'id': 2, 'city': 'Oslo', 'vectors': {'default': [0.5, 1]}}", POINT),
        arguments("{'id': {'0': 2}, 'city': {'0': 'Oslo'}, 'vector': {'0': [0.5, 1]}}", POINT),
        arguments("{'0': {'id': 2, 'city': 'Oslo', 'vector': [0.5, 1]}}", POINT),
        arguments(
            "{'columns': ['id', 'city', 'vector'], 'index': [0], 'data': [[2, 'Oslo', [0.5, 1]]]}",
            POINT));
  }

  @ParameterizedTest
  @MethodSource("dumps")
  void readsTheDumpsOfStoresAndLibraries(String dump, String last) throws Exception {
    assertThat(sample(loadJson(dump, "")).valueStream().toList().getLast()).isEqualTo(json(last));
  }

  @Test
  void readsPointsThatPandasWroteAsCsv() throws Exception {
    write(
        "a.csv",
        "id,payload,vector,shard_key,order_value\n2,\"{'ok': True, 'is': 'None'}\",\"[0.5, 1]\",,\n");
    assertThat(sample(load("@a.csv")).at("/0/payload"))
        .isEqualTo(json("{'ok': true, 'is': 'None'}"));
  }

  @Test
  void aLateRowMakesAllRowsThoseOfATable() throws Exception {
    var run = loadJson(POINT + "\n" + POINT.replace("'id': 2", "'id': 3, 'kind': 'x'"), "");
    assertThat(sample(run.assertExit(0, "stay nested")).at("/0/payload/payload/city").asText())
        .isEqualTo("Oslo");
    assertThat(sample(load("@data --skip kind")).get(0)).isEqualTo(json(POINT));
  }

  @Test
  void lateRowsOfParquetDecideVectorsAndTheTokenizer() throws Exception {
    writeParquet(
        "a",
        1100,
        i ->
            Map.of(
                "n",
                (long) i,
                "text",
                i < 1000 ? "word" : "北京是首都",
                "features",
                Collections.nCopies(i < 1000 ? 0 : 16, 0.5)),
        "");
    var run = load("@a --text text --model none");
    assertThat(sample(run).at("/0/vector/bm25/options/tokenizer").asText())
        .isEqualTo("multilingual");
    assertThat(run.json().path("columns").findValuesAsText("use")).contains("vector, Cosine");
  }

  @Test
  void honoursTheIndexOfADataFrame() throws Exception {
    var range = "{'kind': 'range', 'name': %s, 'start': 100, 'stop': 104, 'step': 2}";
    writeParquet("named", 2, _ -> Map.of("n", 1L), range.formatted("'id'"));
    writeParquet("unnamed", 2, _ -> Map.of("n", 1L), range.formatted("null"));
    writeParquet("filtered", 1, _ -> Map.of("n", 1L), range.formatted("'id'"));
    writeParquet("stored", 1, _ -> Map.of("sku", "a"), "'sku'");

    assertThat(sample(load("@named")).findValuesAsText("id")).containsExactly("100", "102");
    load("@unnamed").assertExit(0, "index starts at 100");
    assertThat(sample(load("@filtered")).findValuesAsText("id")).containsExactly("0");
    load("@stored").assertExit(0, "--id 'sku'");
  }

  @Test
  void countsTheRowsOfAParquetFileByItsRowGroups() throws Exception {
    writeParquet("a", 3, i -> Map.of("id", (long) i), "");
    // In Thrift: num_rows is 3, and a list of one row group follows.
    var bytes = Files.readString(folder.resolve("a"), ISO_8859_1);
    assertThat(bytes).containsOnlyOnce("\u0016\6\u0019\u001c");
    Files.writeString(
        folder.resolve("a"),
        bytes.replace("\u0016\6\u0019\u001c", "\u0016\0\u0019\u001c"),
        ISO_8859_1);
    assertThat(sample(load("@a"))).hasSize(3);
  }

  @Test
  void aQuoteDoesNotSwallowRows() throws Exception {
    var rows = "1\t\"cut off\n2\t\\N\n3\t12\"\n";
    write("a.tsv", "id\ttext\n" + rows);
    assertThat(sample(load("@a.tsv")).findValuesAsText("text"))
        .containsExactly("\"cut off", "12\"");
    write("a.tsv", "id\ttext\n" + "0\tplain\n".repeat(600) + rows);
    load("@a.tsv").assertExit(2, "line 602: a quote joins the lines up to 604", "--quotes none");
    write("a.csv", "id,text\n" + rows.replace('\t', ','));
    load("@a.csv").assertExit(0, "line 2: a quote joins");
    write("a.tsv", "id\ttext\n1\t\"two\nlines\"\n2\t\"a \"\"b\"\"\"\n");
    assertThat(sample(load("@a.tsv")).findValuesAsText("text"))
        .containsExactly("two\nlines", "a \"b\"");
  }

  private void writeArray(String name, double... firsts) throws IOException {
    NpyArrays.write(folder.resolve(name), Arrays.stream(firsts).mapToObj(List::of).toList());
  }

  @Test
  void eachRowGetsItsOwnVector() throws Exception {
    write("rows.csv", "n\n1\n2\n10\n");
    for (int n : List.of(1, 2, 10)) {
      writeArray("v" + n + ".npy", n);
      write("t" + n + ".csv", "n\n" + n + "\n");
    }
    for (var files :
        List.of(
            "@rows.csv @v1.npy @v10.npy @v2.npy",
            "@t1.csv @t10.csv @t2.csv @v2.npy @v1.npy @v10.npy")) {
      assertThat(sample(load(files)))
          .hasSize(3)
          .allMatch(point -> point.at("/vector/0").asInt() == point.at("/payload/n").asInt());
    }
    writeArray("v1.npy", 1, 1);
    write("t2.csv", "n\n2\n2\n");
    load("@t1.csv @v1.npy @t2.csv @v2.npy")
        .assertExit(2, "v1.npy has 2 vectors", "t1.csv has 1 rows");
  }

  @Test
  void aDryRunCountsRepeatedIds() throws Exception {
    var run = loadJson("{'id': 7}\n{'id': '7'}\n{'id': 8}\n{'id': 7.0}", "");
    assertThat(run.assertExit(0, "2 of the rows would replace").json().path("repeated").asInt())
        .isEqualTo(2);
  }

  @Test
  void readsAFolderInNaturalOrderWithItsPartitions() throws Exception {
    write("d/year=2024/part-10.csv", "n\n3\n");
    write("d/year=2024/part-2.jsonl", "{\"n\": 2}");
    write("d/year=999/part-5.csv", "n\n1\n");
    for (var other : List.of("_SUCCESS", ".part.csv", "README.md", "bad.jsonl")) {
      write("d/" + other, "x");
    }
    var run = load("@d --rejects @d/bad.jsonl").assertExit(0, "1 of the files", "README.md");
    assertThat(sample(run).findValues("payload"))
        .containsExactlyElementsOf(
            json("[{'n': 1, 'year': 999}, {'n': 2, 'year': 2024}, {'n': 3, 'year': 2024}]"));
    write("d/_delta_log/0.json", "{}");
    load("@d").assertExit(2, "Delta Lake");
  }

  @Test
  void aSinglePartitionHasItsColumnsWithTheTypesOfTheWholeTable() throws Exception {
    write("d/zip=01067/year=2024/a.jsonl", "{\"n\": 1}");
    write("d/zip=50667/year=2024/a.jsonl", "{\"n\": 2}");
    for (var partition : List.of("@d/zip=50667", "@d/zip=50667/year=2024/")) {
      assertThat(sample(load(partition)).findValues("payload"))
          .containsExactly(json("{'n': 2, 'zip': '50667', 'year': 2024}"));
    }
  }

  @Test
  void reportsADataFileThatIsNamedLikeAMarker() throws Exception {
    write("d/a.csv", "n\n1\n");
    write("d/_b.csv", "n\n2\n");
    load("@d").assertExit(0, "left out", "_b.csv");
  }

  @Test
  void readsTheRowsOfEachDocument() throws Exception {
    var page = "{'a': {'list': [{'n': %d}], 'more': [{'list': []}]}, 'next': {'at': 1}}\n";
    var run = loadJson(page.formatted(1) + page.formatted(2), "--rows a.list");
    assertThat(sample(run).findValues("payload"))
        .containsExactlyElementsOf(json("[{'n': 1}, {'n': 2}]"));
    loadJson(page.formatted(1) + "{'error': 'busy'}", "--rows a.list")
        .assertExit(2, "has no array");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'points': [{'id': %d, 'vector': [0.5, 1], 'payload': {}}], 'next_page_offset': 7}",
        "{'vectors': [{'id': '%d', 'values': [0.5, 1]}], 'namespace': ''}",
        "{'ids': ['%d'], 'embeddings': [[0.5, 1]], 'documents': ['a']}",
        "{'took': 1, 'hits': {'hits': [{'_id': '%d', '_source': {'embedding': [0.5, 1]}}]}}"
      })
  void readsADumpOfSeveralPages(String page) throws Exception {
    var points = sample(loadJson(page.formatted(4) + "\n" + page.formatted(5), ""));
    assertThat(points.valueStream().map(point -> point.path("id").asInt())).containsExactly(4, 5);
    assertThat(points.get(1).path("vector")).isEqualTo(json("[0.5, 1.0]"));
  }

  @Test
  void keepsRowsThatOnlyResemblePages() throws Exception {
    var row = "{'total': 2, 'objects': [{'id': 1, 'label': 'cat'}, {'id': 2, 'label': 'dog'}]}\n";
    assertThat(sample(loadJson(row + row, "")).findValues("total")).hasSize(2);
  }

  @Test
  void optionsTakeNestedKeys() throws Exception {
    var run =
        loadJson(
            "{'title': 'A', 'year': 7, 'doc': {'key': 5, 'body': 'b', 'v': [1, 2], 'raw': 'x'}}",
            "--id doc.key --vector doc.v --skip doc.raw --text title,doc.body --text year --model none");
    var point = sample(run).get(0);
    assertThat(point.path("id").asInt()).isEqualTo(5);
    assertThat(point.at("/vector/")).isEqualTo(json("[1.0, 2.0]"));
    assertThat(point.at("/vector/bm25/text").asText()).isEqualTo("A\nb\n7");
    assertThat(point.path("payload"))
        .isEqualTo(json("{'title': 'A', 'year': 7, 'doc': {'key': 5, 'body': 'b'}}"));
  }

  static Stream<Arguments> formats() {
    return Stream.of(
        arguments("a", "| a | b |\n|:--|---|\n| x | y |\n", "a Markdown table"),
        arguments("a.md", "# Title\n\nText\n", "a Markdown document"),
        arguments("a", "\u00ff\u00ff\u00ff\u00ffx\1\0\0\u0010\0\0\0", "an Arrow"),
        arguments("a.fvecs", "\2\0\0\0\0\0\u0080?\0\0\0@", "fvecs"),
        arguments("a", "Obj\1\4\u0016avro.schema", "an Avro file"),
        arguments("a", "--\n-- PostgreSQL database dump\n", "a PostgreSQL dump"),
        arguments("a", "{\"index\": {\"_id\": 1}}\n{\"a\": 1}\n", "a bulk request"));
  }

  @ParameterizedTest
  @MethodSource("formats")
  void namesAFormatThatItCannotRead(String name, String content, String format) throws Exception {
    Files.writeString(folder.resolve(name), content, ISO_8859_1);
    load("@" + name).assertExit(2, " is ", format);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--quotes none",
        "--header 1",
        "--columns x",
        "--decimal comma",
        "--distance dot",
        "--dimensions 3 --text a --model none"
      })
  void warnsOfAnOptionWithoutEffect(String options) throws Exception {
    loadJson("{'a': 'x'}", options).assertExit(0, options.split(" ")[0] + " has no effect");
  }
}
