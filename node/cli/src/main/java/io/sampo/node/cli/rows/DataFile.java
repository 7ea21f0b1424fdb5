package io.sampo.node.cli.rows;

import io.sampo.node.cli.failure.CommandFailure;
import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;
import java.util.zip.ZipFile;
import org.apache.commons.compress.compressors.CompressorException;
import org.apache.commons.compress.compressors.CompressorStreamFactory;
import org.apache.commons.io.input.ChecksumInputStream;

/**
 * An input file that can be read several times. Its content tells its compression and its format.
 */
final class DataFile implements AutoCloseable {
  private static final int BUFFER_BYTES = 1 << 16;
  private static final int SAMPLE_CHARS = 1 << 16;
  private static final String ZIP = "PK\3\4";

  /** Bounds the dictionary of an xz file. Its highest preset needs 65 MiB. */
  private static final int MAX_DECOMPRESSOR_KIB = 128 << 10;

  private static final Map<String, String> COMPRESSIONS =
      Map.of(
          "\u001f\u008b.*", CompressorStreamFactory.GZIP,
          "BZh[1-9]1AY&.*", CompressorStreamFactory.BZIP2,
          "\u00fd7zXZ.*", CompressorStreamFactory.XZ,
          "\\(\u00b5/\u00fd.*", CompressorStreamFactory.ZSTANDARD,
          "\4\"M\u0018.*", CompressorStreamFactory.LZ4_FRAMED);

  enum Format {
    TEXT,
    PARQUET,
    NPY
  }

  private final String name;
  private final Path temporaryFolder;
  private final List<Path> copies = new ArrayList<>();
  private Path path;
  private String identity = "";
  private Format format = Format.TEXT;
  private boolean isTable;

  private DataFile(String name, Path temporaryFolder) {
    this.name = name;
    this.path = temporaryFolder;
    this.temporaryFolder = temporaryFolder;
  }

  /**
   * Opens a file, or standard input for "-". Pipes, and binary formats that are compressed, are
   * first copied.
   */
  static DataFile open(String argument, InputStream standardInput, Path temporaryFolder) {
    var file = new DataFile(argument.equals("-") ? "standard input" : argument, temporaryFolder);
    boolean opened = false;
    try {
      file.locate(argument, standardInput);
      file.detectFormat();
      if (file.format == Format.PARQUET && Files.isRegularFile(Path.of(argument))) {
        DataFolder.requireNoTable(Path.of(argument));
      }
      opened = true;
      return file;
    } catch (InvalidPathException e) {
      throw CommandFailure.ofFile(
          file.name, e, "A path beyond ASCII needs a UTF-8 locale, such as LC_ALL=C.UTF-8.");
    } catch (IOException e) {
      throw file.failure(e);
    } finally {
      if (!opened) {
        file.close();
      }
    }
  }

  private void locate(String argument, InputStream standardInput) throws IOException {
    path = Path.of(argument);
    if (argument.equals("-")) {
      identity = copy(standardInput);
    } else if (Files.isRegularFile(path)) {
      identity = path.toRealPath() + " " + Files.size(path) + " " + Files.getLastModifiedTime(path);
    } else {
      try (var pipe = Files.newInputStream(path)) {
        identity = copy(pipe);
      }
    }
  }

  /** Makes a temporary copy the file to read, and returns its checksum. */
  private String copy(InputStream content) throws IOException {
    Path copy;
    try {
      copy = Files.createTempFile(temporaryFolder, "sampo-load-", "");
    } catch (IOException e) {
      throw CommandFailure.ofFile(
          "Cannot create a temporary file in " + temporaryFolder,
          e,
          "Set TMPDIR to a folder with room for the data.");
    }
    copies.add(copy);
    copy.toFile().deleteOnExit();
    var checksum = new CRC32C();
    try (var out = new CheckedOutputStream(Files.newOutputStream(copy), checksum)) {
      long size = content.transferTo(out);
      path = copy;
      return size + " " + checksum.getValue();
    }
  }

  private void detectFormat() throws IOException {
    try (var content = content()) {
      var start = peek(content, 512);
      reject(ForeignFormats.ofStart(start));
      // The magic number of Parquet is followed by binary data, or it would be a column's name.
      format =
          start.matches("(?s)PAR[1E].*[\0-\7\u0015].*")
              ? Format.PARQUET
              : start.startsWith("\u0093NUMPY") ? Format.NPY : Format.TEXT;
      if (format != Format.TEXT
          && !magic().equals(start.substring(0, Math.min(8, start.length())))) {
        copy(content);
      }
    }
  }

  private void reject(Optional<String> foreignFormat) {
    if (foreignFormat.isPresent()) {
      throw CommandFailure.usage(name + " is " + foreignFormat.get(), ForeignFormats.HINT);
    }
  }

  private String magic() throws IOException {
    try (var in = Files.newInputStream(path)) {
      return new String(in.readNBytes(8), StandardCharsets.ISO_8859_1);
    }
  }

  /** Returns the next bytes as Latin-1 text, without consuming them. */
  static String peek(BufferedInputStream in, int limit) throws IOException {
    in.mark(limit);
    var bytes = in.readNBytes(limit);
    in.reset();
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }

  /** Returns the decompressed bytes. */
  private BufferedInputStream content() throws IOException {
    var magic = magic();
    if (magic.startsWith(ZIP)) {
      return onlyEntry();
    }
    var raw = new BufferedInputStream(Files.newInputStream(path), BUFFER_BYTES);
    for (var compression : COMPRESSIONS.entrySet()) {
      if (magic.matches("(?s)" + compression.getKey())) {
        try {
          return new BufferedInputStream(
              new CompressorStreamFactory(true, MAX_DECOMPRESSOR_KIB)
                  .createCompressorInputStream(compression.getValue(), raw),
              BUFFER_BYTES);
        } catch (CompressorException e) {
          raw.close();
          throw e;
        }
      }
    }
    return raw;
  }

  private BufferedInputStream onlyEntry() throws IOException {
    var zip = new ZipFile(path.toFile(), StandardCharsets.ISO_8859_1);
    var entries =
        zip.stream()
            .filter(entry -> !entry.isDirectory() && !entry.getName().startsWith("__MACOSX/"))
            .limit(2)
            .toList();
    if (entries.size() != 1) {
      try (zip) {
        reject(ForeignFormats.ofArchive(zip));
        throw CommandFailure.usage(
            name + " is a ZIP archive that does not hold exactly one file",
            "Unpack it, and name the folder.");
      }
    }
    var entry = entries.getFirst();
    var verified = // which ZipFile does not do itself
        ChecksumInputStream.builder()
            .setInputStream(zip.getInputStream(entry))
            .setChecksum(new CRC32())
            .setExpectedChecksumValue(entry.getCrc())
            .get();
    return new BufferedInputStream(verified, BUFFER_BYTES) {
      @Override
      public void close() throws IOException {
        zip.close();
      }
    };
  }

  /**
   * Returns a reader. It may leave out all but the {@code wanted} columns, unless that is empty.
   */
  RowReader read(TextOptions options, Set<String> wanted, Consumer<String> warnings)
      throws IOException {
    return switch (format) {
      case PARQUET -> new ParquetRowReader(name, path, wanted, options.encoding());
      case NPY -> new NpyRowReader(name, path);
      case TEXT -> {
        var content = content();
        try {
          yield readText(TextDecoder.open(content, options.encoding()), options, warnings);
        } catch (IOException | CommandFailure e) {
          content.close();
          throw e;
        }
      }
    };
  }

  private RowReader readText(BufferedReader text, TextOptions options, Consumer<String> warnings)
      throws IOException {
    var start = TextDecoder.peek(text, SAMPLE_CHARS);
    int toleratedControls = name.matches("(?is).*\\.(npy|parquet)") ? 0 : 8 + start.length() / 20;
    if (start.chars().filter(c -> c < '\t').count() > toleratedControls) {
      reject(
          ForeignFormats.ofName(name).or(() -> Optional.of("a binary file of an unknown format")));
    }
    var lines =
        start
            .lines()
            .map(String::strip)
            .filter(line -> !line.isEmpty() && !line.startsWith("//"))
            .limit(2)
            .toList();
    var first = lines.isEmpty() ? "" : lines.getFirst();
    if (first.startsWith("```")) {
      throw CommandFailure.usage(
          name + " starts with a Markdown code fence", "Delete the lines with ```.");
    }
    boolean isJson =
        name.matches("(?is).*\\.(json|jsonl|ndjson|geojson)(\\.\\w+)?")
            || first.matches("(?s)\\{\\s*([\"'}].*)?|\\[\\s*([{\\]].*)?");
    if (!isJson && options.delimiter() == null && options.columns().isEmpty()) {
      reject(ForeignFormats.ofName(name));
      reject(lines.stream().skip(1).findFirst().flatMap(ForeignFormats::ofSecondLine));
    }
    isTable = !isJson || options.delimiter() != null;
    if (isTable) {
      return new CsvRowReader(name, text, options, warnings);
    }
    // An object that spans lines continues with a key, whereas a broken line is followed by another
    // object.
    boolean isDocument =
        options.rowsKey() != null
            || first.startsWith("[")
            || first.startsWith("/*")
            || (first.startsWith("{")
                && lines.size() == 2
                && !lines.getLast().startsWith("{")
                && !first.matches("(?s).*},?"))
            || first.endsWith("[");
    if (options.rowsKey() != null) {
      return new JsonDocumentReader(name, text, options.rowsKey());
    }
    return new JsonDumpReader(
        name,
        isDocument ? new JsonDocumentReader(name, text, null) : new JsonLinesReader(name, text));
  }

  /** Returns true once the file has been read as CSV. */
  boolean isTable() {
    return isTable;
  }

  /** Describes any failure to read this file, unless the reader has done that. */
  CommandFailure failure(Exception cause) {
    return cause instanceof CommandFailure described
        ? described
        : CommandFailure.ofFile(
            "Cannot read " + name,
            cause,
            cause instanceof FileSystemException
                ? "Check the path and its permissions."
                : "Check that the file is complete and undamaged.");
  }

  String name() {
    return name;
  }

  Format format() {
    return format;
  }

  /** Returns a text that changes when the content does. */
  String identity() {
    return identity;
  }

  @Override
  public void close() {
    copies.forEach(copy -> copy.toFile().delete());
  }
}
