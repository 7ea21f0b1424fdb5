package io.sampo.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Objects;
import java.util.random.RandomGenerator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.apache.commons.compress.compressors.CompressorStreamFactory;

/**
 * A valid file for {@link ReaderFuzzTest}.
 *
 * @param content has one character for each byte
 * @param landmarks offsets at which headers and other structures start
 */
record FuzzSample(String name, String content, List<Integer> landmarks, Tolerance tolerance) {
  /** Most formats lack checksums, so a mutation can make another valid file. This says which. */
  @FunctionalInterface
  interface Tolerance {
    /** Returns true if the mutation explains that so many rows are gone, and so many are new. */
    boolean explains(Mutation mutation, int lost, int invented);
  }

  private static final int ROWS = 40;
  private static final int STRUCTURE_BYTES = 96;
  private static final int TAR_BLOCK_BYTES = 512;

  private static final Tolerance NOTHING = (_, lost, invented) -> lost + invented == 0;
  private static final Tolerance VALUES = (_, lost, invented) -> lost == invented;
  private static final Tolerance OWN_LINES =
      (mutation, lost, invented) -> Math.max(lost, invented) <= mutation.lines();

  private FuzzSample(String name, String content, Tolerance tolerance) {
    this(name, content, List.of(0), tolerance);
  }

  Mutation mutate(RandomGenerator random) {
    int offset =
        random.nextBoolean()
            ? random.nextInt(content.length())
            : landmarks.get(random.nextInt(landmarks.size()))
                + random.nextInt(1 + random.nextInt(STRUCTURE_BYTES));
    return Mutation.draw(content, Math.min(offset, content.length() - 1), random);
  }

  static List<FuzzSample> csv() throws IOException {
    var quoted = "id,text,vector\n" + lines("%1$s,\"Köln, \"\"%1$s\"\"\",\"[%1$s, 0.5]\"\n");
    var header = "id;text;price\r\n";
    // With a comma in its header, a table with decimal commas is as regular for that delimiter.
    Tolerance delimited =
        (mutation, lost, invented) ->
            (mutation.offset() < header.length() && mutation.inserted().contains(","))
                ? Math.abs(lost - invented) <= mutation.lines()
                : OWN_LINES.explains(mutation, lost, invented);
    return List.of(
        new FuzzSample("quoted.csv", quoted, OWN_LINES),
        new FuzzSample("excel.csv", header + lines("%1$s;row %1$s;%1$s,5\r\n"), delimited),
        new FuzzSample("plain.tsv", "name\ttext\n" + lines("n%1$s\tabout %1$s\n"), OWN_LINES),
        new FuzzSample("a.csv.gz", compress(CompressorStreamFactory.GZIP, quoted), NOTHING),
        new FuzzSample("a.csv.xz", compress(CompressorStreamFactory.XZ, quoted), NOTHING),
        new FuzzSample("a.csv.zip", zip(quoted), NOTHING));
  }

  static List<FuzzSample> json() throws IOException {
    var row =
        "{\"id\": %1$s, \"vector\": [%1$s, -5e-1], \"payload\": {\"a\": [\"Köln\\n\", null]}}";
    var array = "[\n" + lines(row + ",\n") + "{\"id\": 99}]";
    var page = "{\"result\": {\"points\": " + array + "}, \"time\": 0}";
    // With another key around them, all rows are one object, which is a row itself.
    Tolerance wrapped =
        (mutation, lost, invented) ->
            OWN_LINES.explains(mutation, lost, invented) || (lost == ROWS + 1 && invented == 1);
    return List.of(
        new FuzzSample("lines.jsonl", lines(row + "\n"), OWN_LINES),
        new FuzzSample("array.json", array, OWN_LINES),
        new FuzzSample("page.json", page, wrapped),
        new FuzzSample(
            "a.jsonl.bz2", compress(CompressorStreamFactory.BZIP2, lines(row + "\n")), NOTHING),
        new FuzzSample("a.json.lz4", compress(CompressorStreamFactory.LZ4_FRAMED, array), NOTHING));
  }

  static List<FuzzSample> numpy() {
    return List.of(
        array("<f4", "False", "(40, 6)"),
        array(">f8", "True", "(40, 3)"),
        array("<f2", "False", "(40, 3, 4)"),
        array("|i1", "True", "(40, 4, 6)"));
  }

  private static FuzzSample array(String type, String columnMajor, String shape) {
    var header =
        "%-117s\n"
            .formatted(
                "{'descr': '%s', 'fortran_order': %s, 'shape': %s, }"
                    .formatted(type, columnMajor, shape));
    var start = "\223NUMPY\1\0" + (char) header.length() + "\0" + header;
    var data =
        IntStream.range(0, ROWS * 24)
            .mapToObj(i -> Character.toString(i % 59))
            .collect(Collectors.joining());
    // Only the header decides how all rows are read.
    Tolerance tolerance =
        (mutation, lost, invented) ->
            lost == invented
                && (mutation.offset() < start.length() || lost <= mutation.removed().length());
    return new FuzzSample(type.substring(1) + ".npy", start + data, tolerance);
  }

  static List<FuzzSample> parquet() throws IOException {
    var checked = resource("checksums.parquet");
    // No checksum covers the names and types in the footer.
    Tolerance footerOnly =
        (mutation, lost, invented) ->
            (mutation.end() > footer(checked) ? VALUES : NOTHING)
                .explains(mutation, lost, invented);
    return List.of(
        table("plain.parquet", VALUES),
        table("deltas.parquet", VALUES),
        table("nested.parquet", VALUES),
        table("checksums.parquet", footerOnly));
  }

  private static FuzzSample table(String name, Tolerance tolerance) throws IOException {
    var content = resource(name);
    return new FuzzSample(
        name, content, find("\25[\0\4\6]\25", content), tolerance); // page headers
  }

  private static int footer(String parquet) {
    var bytes = ByteBuffer.wrap(parquet.getBytes(ISO_8859_1)).order(ByteOrder.LITTLE_ENDIAN);
    return parquet.length() - 8 - bytes.getInt(parquet.length() - 8);
  }

  static List<FuzzSample> qdrant() throws IOException {
    return List.of(snapshot("edge-wal"), snapshot("edge-formats"), snapshot("keyed"));
  }

  private static FuzzSample snapshot(String name) throws IOException {
    var content = new String(QdrantFixtures.bytes(name + ".snapshot"), ISO_8859_1);
    var starts =
        find("ustar[ \0]", content).stream()
            .map(magic -> (magic / TAR_BLOCK_BYTES + 1) * TAR_BLOCK_BYTES);
    var settings = find("\"\\w+_\\w+\":", content).stream();
    // A segment has no checksums, and marks each deleted point or vector with one bit.
    Tolerance ownBits =
        (mutation, lost, invented) ->
            Math.max(lost, invented) <= Byte.SIZE * mutation.inserted().length();
    return new FuzzSample(
        name + ".snapshot", content, Stream.concat(starts, settings).toList(), ownBits);
  }

  private static List<Integer> find(String pattern, String content) {
    return Pattern.compile(pattern).matcher(content).results().map(MatchResult::start).toList();
  }

  static String resource(String name) throws IOException {
    try (var in = FuzzSample.class.getResourceAsStream("/parquet/" + name)) {
      return new String(Objects.requireNonNull(in, name).readAllBytes(), ISO_8859_1);
    }
  }

  private static String lines(String template) {
    var text = IntStream.range(0, ROWS).mapToObj(template::formatted).collect(Collectors.joining());
    return new String(text.getBytes(UTF_8), ISO_8859_1);
  }

  private static String compress(String format, String content) throws IOException {
    var bytes = new ByteArrayOutputStream();
    try (var out = new CompressorStreamFactory().createCompressorOutputStream(format, bytes)) {
      out.write(content.getBytes(ISO_8859_1));
    }
    return bytes.toString(ISO_8859_1);
  }

  private static String zip(String content) throws IOException {
    var bytes = new ByteArrayOutputStream();
    try (var out = new ZipOutputStream(bytes)) {
      var entry = new ZipEntry("a.csv");
      entry.setTime(0);
      out.putNextEntry(entry);
      out.write(content.getBytes(ISO_8859_1));
    }
    return bytes.toString(ISO_8859_1);
  }
}
