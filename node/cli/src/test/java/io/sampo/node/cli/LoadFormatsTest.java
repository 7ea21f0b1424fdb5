package io.sampo.node.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.sampo.node.cli.admin.ScriptedServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.apache.commons.compress.compressors.CompressorStreamFactory;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks what a dry run reads from files as people save them. In expected JSON, ' stands for a
 * double quote.
 */
class LoadFormatsTest {
  private static final String CLEAN =
      "id,city,zip,area\n1,Köln,50667,1405.2\n2,\"Halle, Saale\",06108,-135\n";
  private static final String CITIES =
      "[{'city': 'Köln', 'zip': '50667', 'area': 1405.2}, {'city': 'Halle, Saale', 'zip': '06108', 'area': -135.0}]";
  private static final String ONE =
      "{\"id\": 1, \"city\": \"Köln\", \"zip\": \"50667\", \"area\": 1405.2}";
  private static final String TWO =
      "{\"id\": 2, \"city\": \"Halle, Saale\", \"zip\": \"06108\", \"area\": -135.0}";

  @AutoClose private final ScriptedServer server = new ScriptedServer();
  @TempDir Path folder;

  @BeforeEach
  void script() {
    server.results("GET /collections/c/exists", "{'exists': false}");
  }

  private CommandRun load(byte[] content, String options) throws Exception {
    var file = Files.write(folder.resolve("data"), content);
    return CommandRun.of(
        Map.of("SAMPO_URL", server.url().toString(), "TMPDIR", folder.toString()),
        ("load " + file + " --collection c --dry-run --json " + options).split(" "));
  }

  private CommandRun load(String content, String options) throws Exception {
    return load(content.getBytes(UTF_8), options);
  }

  private static void assertPoints(CommandRun run, String part, String expected)
      throws IOException {
    assertThat(run.assertExit(0).json().path("sample").valueStream().map(point -> point.path(part)))
        .containsExactlyElementsOf(new ObjectMapper().readTree(expected.replace('\'', '"')));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        CLEAN,
        "id;city;zip;area\r\n1;Köln;50667;1.405,2\r\n2;Halle, Saale;06108;−135\r\n;;;\r\n",
        "sep=;\nid;city;zip;area;\n1;Köln;50667;1\u00a0405,2;\n2;Halle, Saale;06108;-135;",
        "id\tcity\tzip\tarea\r1\tKöln\t50667\t1,405.2\r\r2\tHalle, Saale\t06108\t-1.35E2\r",
        "id | city | zip | area\n1 | Köln | 50667 | 1405.2\n   \n2 | Halle, Saale | 06108 | -135\n",
        "Cities,,,\n,,,\n" + CLEAN,
        "# Exported: today, at noon\nSource:,census\n" + CLEAN,
        "Place,,,Size\n" + CLEAN,
        ONE + "\n\n" + TWO,
        "// two cities\n[" + ONE + ",\n" + TWO + ",]",
        "{\n\"id\": 1, \"city\": \"Köln\",\n\"zip\": \"50667\", \"area\": 1405.2\n}\n" + TWO
      })
  void readsOrdinaryVariantsLikeTheCleanFile(String content) throws Exception {
    assertPoints(load(content, ""), "payload", CITIES);
  }

  @ParameterizedTest
  @CsvSource({
    "UTF-8, true",
    "UTF-16LE, true",
    "UTF-16BE, true",
    "UTF-16LE, false",
    "UTF-32LE, true"
  })
  void detectsUnicodeEncodings(Charset charset, boolean marked) throws Exception {
    assertPoints(load(((marked ? "\uFEFF" : "") + CLEAN).getBytes(charset), ""), "payload", CITIES);
  }

  @Test
  void asksForAnyOtherEncoding() throws Exception {
    var latin = CLEAN.getBytes(StandardCharsets.ISO_8859_1);
    load(latin, "").assertExit(2, "line 2, column 'city'", "--encoding");
    assertPoints(load(latin, "--encoding windows-1252"), "payload", CITIES);
  }

  @ParameterizedTest
  @ValueSource(strings = {"gz", "bzip2", "xz", "zstd", "lz4-framed"})
  void decompressesAndNoticesTruncation(String codec) throws Exception {
    var bytes = new ByteArrayOutputStream();
    try (var out = new CompressorStreamFactory().createCompressorOutputStream(codec, bytes)) {
      out.write(CLEAN.getBytes(UTF_8));
    }
    assertPoints(load(bytes.toByteArray(), ""), "payload", CITIES);
    load(Arrays.copyOf(bytes.toByteArray(), bytes.size() - 12), "").assertExit(2, "Cannot read");
  }

  @Test
  void readsTheOnlyFileOfAZipArchiveButNoWorkbook() throws Exception {
    assertPoints(load(zip("a.csv"), ""), "payload", CITIES);
    load(zip("xl/workbook.xml", "other"), "").assertExit(2, "spreadsheet workbook");
  }

  private static byte[] zip(String... names) throws IOException {
    var bytes = new ByteArrayOutputStream();
    try (var out = new ZipOutputStream(bytes)) {
      for (var name : names) {
        out.putNextEntry(new ZipEntry(name));
        out.write(CLEAN.getBytes(UTF_8));
      }
    }
    return bytes.toByteArray();
  }

  static Stream<Arguments> readings() {
    return Stream.of(
        arguments(
            "n,code\n1,NA\nn/a,FI\n",
            "",
            "[{'n': 1, 'code': 'NA'}, {'code': 'FI'}]",
            "missing or infinite, such as 'n/a'"),
        arguments("n\n1\nabout 2\n", "", "[{'n': '1'}, {'n': 'about 2'}]", "because 'about 2'"),
        arguments("a,b\n1.5,\"1,2\"\n", "", "[{'a': 1.5, 'b': '1,2'}]", "because '1,2'"),
        arguments("a;b\n1.234;1,5\n", "", "[{'a': 1234, 'b': 1.5}]", ""),
        arguments("a;b\n1.234;x\n", "--decimal point", "[{'a': 1.234, 'b': 'x'}]", ""),
        arguments(
            "tel,ip,ok\n+4930123,192.168.100.200,TRUE\n",
            "",
            "[{'tel': '+4930123', 'ip': '192.168.100.200', 'ok': true}]",
            ""),
        arguments("day\n01/02/2024\n", "", "[{'day': '01/02/2024'}]", "not an ISO 8601 date"),
        arguments("day\n01/02/2024\n", "--type day=date:d/M/yyyy", "[{'day': '2024-02-01'}]", ""),
        arguments(
            ",tags,tags\n0,\"['a', 'b']\",x\n",
            "",
            "[{'column_1': 0, 'tags': ['a', 'b'], 'tags_2': 'x'}]",
            "repeats 'tags'"),
        arguments("a\tb\n\"Hi\" she said\tx\n", "", "[{'a': '\\'Hi\\' she said', 'b': 'x'}]", ""),
        arguments(
            "a,b\n\"x \\\"y\\\"\",z\n", "--quotes backslash", "[{'a': 'x \\'y\\'', 'b': 'z'}]", ""),
        arguments("a" + " ".repeat(254) + "\nmustard\n", "", "[{'a': 'mustard'}]", ""),
        arguments(",a\ndoc,x\n", "", "[{'column_1': 'doc', 'a': 'x'}]", "--id 'column_1'"),
        arguments(",a\n10,x\n", "", "[{'column_1': 10, 'a': 'x'}]", "--id 'column_1'"),
        arguments(
            "a\tb\nC:\\new\\table\tx\n",
            "",
            "[{'a': 'C:\\\\new\\\\table', 'b': 'x'}]",
            "--quotes postgres"),
        arguments(
            "a\tb\tc\n\"x\\ny\\t\\\\n$\\101\t\\N\t\\\\N\n",
            "--quotes postgres",
            "[{'a': '\\'x\\ny\\t\\\\n$A', 'c': '\\\\N'}]",
            ""),
        arguments("1,x\n", "--columns a,b --skip B", "[{'a': 1}]", ""),
        arguments(
            "a,n\nx,1\nTotal,1\n",
            "",
            "[{'a': 'x', 'n': 1}, {'a': 'Total', 'n': 1}]",
            "line 3 looks like a row of totals"),
        arguments(
            "{\"n\": \"7\", \"x\": NaN}",
            "--type n=integer",
            "[{'n': 7, 'x': null}]",
            "missing or infinite"),
        arguments(
            "{\"n\": \"7\", \"zip\": \"01\"}",
            "",
            "[{'n': '7', 'zip': '01'}]",
            "'n' has numbers, but '7'"),
        arguments("{\"n\": 1}\n{\"n\": \"n/a\"}", "", "[{'n': 1}, {'n': 'n/a'}]", "but 'n/a'"),
        arguments("{\"n\": 1, \"embedding\": [\"0.5\", \"1\"]}", "", "[{'n': 1}]", ""),
        arguments("{\"r\": {\"hits\": [{\"a\": 1}]}}", "--rows r.hits", "[{'a': 1}]", ""),
        arguments("{\"hits\": [{\"a\": 1}]}", "", "[{'hits': [{'a': 1}]}]", "pass --rows 'hits'"),
        arguments(
            "{\"id\": 1, \"vector\": [1], \"payload\": {\"id\": \"x\"}}", "", "[{'id': 'x'}]", ""));
  }

  @ParameterizedTest
  @MethodSource("readings")
  void infersTypesAndWarnsWhereItIsUnsure(
      String content, String options, String payloads, String warning) throws Exception {
    assertPoints(load(content, options).assertExit(0, warning), "payload", payloads);
  }

  @Test
  void aTypedColumnWithSomeListsIsJson() throws Exception {
    var run = load("{\"n\": 1, \"tag\": \"a\"}\n{\"n\": [2, 3], \"tag\": [\"b\"]}", "");

    assertPoints(run, "payload", "[{'n': 1, 'tag': 'a'}, {'n': [2, 3], 'tag': ['b']}]");
    assertThat(run.json().path("columns").findValuesAsText("type")).endsWith("json", "json");
    assertThat(run.err()).doesNotContain("stays text");
  }

  static Stream<Arguments> errors() {
    return Stream.of(
        arguments(
            "a;b\n1.234;x\n",
            "",
            "'1.234' (%s, line 2) may have a decimal mark or a thousands separator"),
        arguments("a,b\n\"1,234\",x\n", "", "--decimal"),
        arguments(
            "a,b\n\"x\ny\",1\nx,y,z\n",
            "",
            "%s, line 4: the row has 3 fields and the header has 2"),
        arguments("a,b\nx,y\nx,\"y\nx,y\n", "", "%s, line 3: a quote is never closed"),
        arguments("a,b\n\"x\" y,z\n", "", "line 2: text follows the closing quote"),
        arguments("1,x\n2,y\n", "", "does not look like a header"),
        arguments("a,b\n", "", "has no rows"),
        arguments("", "", "has no rows"),
        arguments("```csv\na,b\n```", "", "code fence"),
        arguments("<?xml version=\"1.0\"?>", "", "XML"),
        arguments("a\n1\nx\n", "--type a=integer", "line 3, column 'a': 'x' is not a number"),
        arguments("a\n31/02/2024\n", "--type a=date:d/M/yyyy", "is not a date"),
        arguments("a\nx\n", "--text b", "--text takes one of: a."),
        arguments("a\nx\n", "--text a --language klingon", "klingon"),
        arguments("a\nx\n", "--vector a", "holds no vectors"),
        arguments(
            "vector\n[1. 2.]\n[1. ... 2.]\n",
            "",
            "line 3, column 'vector': the vector was shortened"),
        arguments(
            "{\"a\": 1}\n{\"a\": 1, \"a\": 2}",
            "",
            "line 2: invalid JSON: the key 'a' appears twice"),
        arguments("{\"op\": \"upsert\", \"id\": 1}", "", "line 1: this is a change"),
        arguments(
            "{\"op\": \"upsert\", \"id\": 1}\n{\"op\": \"delete\", \"id\": 2}",
            "--skip op",
            "line 2: this is a change"),
        arguments("[{\"a\": 1},\n{\"a\": 2}", "", "line 2, character"),
        arguments("[{\"a\": 1},\n7]", "", "line 2: 7 is not a JSON object"),
        arguments("PAR1\u0015\0\0 and then nothing", "", "Cannot read"));
  }

  @ParameterizedTest
  @MethodSource("errors")
  void namesTheCauseOfAnError(String content, String options, String message) throws Exception {
    load(content, options).assertExit(2, message.replace("%s", folder.resolve("data").toString()));
    assertThat(server.writes()).isEmpty();
  }

  @Test
  void aLateValueDecidesTheTypeOfEarlierOnes() throws Exception {
    var rows = load("zip\n" + "10115\n".repeat(5000) + "01067\n", "");
    assertThat(rows.assertExit(0).json().at("/sample/0/payload/zip").textValue())
        .isEqualTo("10115");
  }

  @Test
  void tellsVectorsFromOtherLists() throws Exception {
    var wide = "[" + "0.5,".repeat(15) + "0.5]";
    var row =
        "{'at': [60.2, 24.9], 'tokens': %s, 'f': %s, 'my_vec': [[1, 2]], 's': {'indices': [3], 'values': [1]}}"
            .formatted(wide.replace("0.5", "5"), wide);
    var run = load(row.replace('\'', '"'), "");
    assertPoints(
        run,
        "vector",
        "[{'f': %s, 'my_vec': [[1.0, 2.0]], 's': {'indices': [3], 'values': [1.0]}}]"
            .formatted(wide));
    assertThat(run.json().at("/sample/0/payload").fieldNames())
        .toIterable()
        .containsExactly("at", "tokens");
  }

  private static byte[] npy(String type, boolean columnMajor, String shape, String hex) {
    var header =
        "{'descr': '%s', 'fortran_order': %s, 'shape': (%s), }\n"
            .formatted(type, columnMajor ? "True" : "False", shape);
    var start = "\u0093NUMPY\1\0" + (char) header.length() + "\0" + header;
    return HexFormat.of()
        .parseHex(HexFormat.of().formatHex(start.getBytes(StandardCharsets.ISO_8859_1)) + hex);
  }

  @ParameterizedTest
  @CsvSource({
    "<f2, false, 003c00c000420044",
    ">f4, true, 3f80000040400000c000000040800000",
    "|i1, false, 01fe0304"
  })
  void readsNumpyArraysInAnyOrder(String type, boolean columnMajor, String hex) throws Exception {
    assertPoints(
        load(npy(type, columnMajor, "2, 2", hex), ""), "vector", "[[1.0, -2.0], [3.0, 4.0]]");
    load(npy(type, columnMajor, "3, 2", hex), "").assertExit(2, "ends too early");
  }

  @Test
  void joinsACompressedArrayToRowsByPosition() throws Exception {
    var array = folder.resolve("v.npy.gz");
    try (var out = new GZIPOutputStream(Files.newOutputStream(array))) {
      out.write(npy("|u1", false, "2, 1", "01ff"));
    }
    assertPoints(load(CLEAN, array.toString()), "vector", "[[1.0], [255.0]]");
    load(CLEAN + "3,Ulm,89073,1\n", array.toString())
        .assertExit(2, "2 vectors, but the other files have 3 rows");
    load(npy("|O", false, "2,", ""), "").assertExit(2, "pickled");
    assertThat(folder.toFile().list()).containsExactlyInAnyOrder("data", "v.npy.gz");
  }

  @Test
  void takesTheServersOnlyModel() throws Exception {
    server.results(
        "GET /inference/models",
        "{'embedding': ['p/small']}",
        "{'embedding': ['p/small', 'p/large']}");
    server.results("POST /inference/describe", "{'type': 'dense', 'size': 4}");

    assertThat(
            load(CLEAN, "--text city")
                .assertExit(0)
                .json()
                .at("/sample/0/vector")
                .findValuesAsText("model"))
        .containsExactly("qdrant/bm25", "p/small");
    load(CLEAN, "--text city").assertExit(2, "p/small, p/large");
    assertThat(
            load(CLEAN, "--text city --model none")
                .assertExit(0)
                .json()
                .at("/sample/0")
                .findValuesAsText("model"))
        .containsExactly("qdrant/bm25");
  }
}
