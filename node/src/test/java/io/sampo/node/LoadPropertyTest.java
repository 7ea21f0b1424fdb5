package io.sampo.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.sampo.node.cli.CommandRun;
import io.sampo.node.cli.rows.JsonValues;
import io.sampo.node.cli.rows.NpyArrays;
import io.sampo.node.cli.rows.ParquetTables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Writes random tables in each format, whole and in parts, and loads the parts in any order. The
 * collection must equal the table. The one exception is a column of digits whose first file is CSV
 * and has no leading zero: nothing tells that it is text, so a later load must name the column.
 */
@Tag("long")
@Timeout(120)
class LoadPropertyTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final List<String> TEXTS =
      List.of(
          "plain", "a, b; c", "\"opens", "closes 12\"", "two\nlines", "Köln 東京", "it's", "x | y");

  private static final Map<String, Function<Random, Object>> COLUMNS = new LinkedHashMap<>();

  static {
    COLUMNS.put("text", random -> TEXTS.get(random.nextInt(TEXTS.size())));
    COLUMNS.put("zip", random -> (random.nextInt(4) == 0 ? "0" : "5") + random.nextInt(1000, 9999));
    COLUMNS.put("count", random -> random.nextLong(-99, 99) << (random.nextBoolean() ? 0 : 54));
    COLUMNS.put("price", random -> random.nextInt(400) / (random.nextBoolean() ? 1.0 : 4.0));
    COLUMNS.put("sold", Random::nextBoolean);
    COLUMNS.put("day", random -> "2024-01-" + random.nextInt(10, 29));
  }

  private enum Format {
    CSV,
    TSV,
    JSONL,
    JSON,
    PARQUET,
    NPY
  }

  @TempDir static Path folder = Path.of(".");
  private static TestSite site = new TestSite(folder, 0);

  @BeforeAll
  static void start() throws Exception {
    site = new TestSite(folder.resolve("site"), 1);
    site.start();
  }

  @AfterAll
  static void stop() {
    site.close();
  }

  static IntStream seeds() {
    return Integer.getInteger("seed") == null
        ? IntStream.range(0, 72)
        : IntStream.of(Integer.getInteger("seed"));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void theCollectionEqualsTheTable(int seed) throws Exception {
    var random = new Random(31L * seed * seed + seed);
    var table = table(random);
    var formats = Format.values();
    boolean mixesFormats = seed / formats.length % 4 == 3;
    int count = seed / formats.length % 4 == 0 ? 1 : random.nextInt(2, 5);
    var parts = new ArrayList<List<String>>();
    for (int i = 0; i < count; i++) {
      var rows = table.subList(i * table.size() / count, (i + 1) * table.size() / count);
      // Arrays are matched with all rows of a load, so they do not mix with columns of vectors.
      var format =
          formats[mixesFormats ? random.nextInt(formats.length - 1) : seed % formats.length];
      parts.add(write(folder.resolve(seed + "-" + i), format, rows, random));
    }
    Collections.shuffle(parts, random);
    var loads =
        random.nextBoolean() ? parts : List.of(parts.stream().flatMap(List::stream).toList());

    var name = "c" + seed;
    var warnings = new StringBuilder();
    long points = 0;
    for (var files : loads) {
      var run = load(name, files);
      warnings.append(run.err());
      points += run.json().path("points").asLong();
    }

    assertThat(points).isEqualTo(table.size());
    boolean losesZip =
        warnings.indexOf("column 'zip' has text, but the collection has numbers") >= 0;
    var stored = site.points(name);
    assertThat(stored).hasSameSizeAs(table);
    // With no leading zero in the table at all, a CSV file does not tell either.
    boolean isAmbiguous =
        losesZip || table.stream().noneMatch(row -> String.valueOf(row.get("zip")).startsWith("0"));
    for (int i = 0; i < table.size(); i++) {
      assertEqual(stored.get(i), table.get(i), isAmbiguous);
    }
    site.call("DELETE /collections/" + name, "");
  }

  private static CommandRun load(String collection, List<String> files)
      throws InterruptedException {
    var command = Stream.of("load", "--json", "--distance", "Dot", "--collection", collection);
    return site.sampo(Stream.concat(command, files.stream()).toArray(String[]::new)).assertExit(0);
  }

  private static void assertEqual(JsonNode point, Map<String, Object> row, boolean zipMayBeNumber) {
    var expected = new LinkedHashMap<>(row);
    assertThat(point.path("id").asLong()).isEqualTo(expected.remove("id"));
    assertThat(point.path("vector")).isEqualTo(JSON.valueToTree(expected.remove("embedding")));
    var payload = point.path("payload");
    assertThat(payload.fieldNames())
        .toIterable()
        .containsExactlyInAnyOrderElementsOf(expected.keySet());
    expected.forEach((key, value) -> {
      var actual = payload.path(key);
      switch (value) {
        case Double number -> assertThat(actual.doubleValue()).as(key).isEqualTo(number);
        case String zip when key.equals("zip") && zipMayBeNumber ->
            assertThat(actual.asText()).isEqualTo(zip);
        default -> assertThat(actual.toString()).as(key).isEqualTo(JsonValues.toText(value));
      }
    });
  }

  private static List<Map<String, Object>> table(Random random) {
    var table = new ArrayList<Map<String, Object>>();
    double filled = random.nextBoolean() ? 1 : 0.6;
    long id = 0;
    for (int i = random.nextInt(4, 40); i > 0; i--) {
      var row = new LinkedHashMap<String, Object>();
      id += random.nextInt(1, 9);
      row.put("id", id);
      COLUMNS.forEach((name, value) -> {
        if (random.nextDouble() < filled) {
          row.put(name, value.apply(random));
        }
      });
      row.put("embedding", random.ints(3, -99, 99).mapToObj(number -> number / 8.0).toList());
      table.add(row);
    }
    return table;
  }

  /** Returns the names of the files. */
  private static List<String> write(
      Path stem, Format format, List<Map<String, Object>> rows, Random random) throws IOException {
    var file =
        switch (format) {
          case CSV -> Files.writeString(stem, delimited(rows, ",", random));
          case TSV -> Files.writeString(stem, delimited(rows, "\t", random));
          case JSONL ->
              Files.writeString(
                  stem, rows.stream().map(JsonValues::toText).collect(Collectors.joining("\n")));
          case JSON -> Files.writeString(stem, JsonValues.toText(rows));
          case PARQUET -> ParquetTables.write(stem, rows, Map.of());
          case NPY -> {
            var rest = rows.stream().<Map<String, Object>>map(LinkedHashMap::new).toList();
            rest.forEach(row -> row.remove("embedding"));
            yield Files.writeString(stem, JsonValues.toText(rest));
          }
        };
    if (format != Format.NPY) {
      return List.of(file.toString());
    }
    var vectors =
        rows.stream().map(row -> numbers(Objects.requireNonNull(row.get("embedding")))).toList();
    return List.of(file.toString(), NpyArrays.write(Path.of(stem + ".npy"), vectors).toString());
  }

  private static List<Double> numbers(Object list) {
    return ((List<?>) list).stream().map(Double.class::cast).toList();
  }

  /** Writes numbers as spreadsheets do, and vectors as Python, NumPy or PostgreSQL do. */
  private static String delimited(List<Map<String, Object>> rows, String delimiter, Random random) {
    var names = Stream.concat(Stream.of("id", "embedding"), COLUMNS.keySet().stream()).toList();
    var style = List.of("[, ]", "[ ]", "{,}").get(random.nextInt(3));
    var vector =
        Collectors.joining(
            style.substring(1, style.length() - 1),
            style.substring(0, 1),
            style.substring(style.length() - 1));
    var lines = new StringBuilder(String.join(delimiter, names));
    for (var row : rows) {
      var cells = new ArrayList<String>();
      for (var name : names) {
        var cell =
            switch (row.getOrDefault(name, "")) {
              case List<?> list -> list.stream().map(Objects::toString).collect(vector);
              case Double number -> number.toString().replaceFirst("\\.0$", "");
              case Object other -> other.toString();
            };
        boolean quotes = cell.contains(delimiter) || cell.contains("\"") || cell.contains("\n");
        cells.add(quotes ? '"' + cell.replace("\"", "\"\"") + '"' : cell);
      }
      lines.append('\n').append(String.join(delimiter, cells));
    }
    return lines.toString();
  }
}
