package io.sampo.node.cli.rows;

import static java.util.Map.entry;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.zip.ZipFile;

/** Recognizes the formats that users may expect to work, so that an error can name them. */
final class ForeignFormats {
  static final String HINT = "Save the data as CSV, TSV, JSON, JSON Lines, Parquet or .npy.";

  private static final List<Map.Entry<Pattern, String>> BY_START =
      List.of(
          start("\u00d0\u00cf\u0011\u00e0", "an Excel workbook"),
          start("ARROW1|FEA1\0|\u00ff{4}.{2}\0\0", "an Arrow or Feather file"),
          start("\u0089HDF", "an HDF5 file"),
          start("Obj\1", "an Avro file"),
          start("ORC.{0,16}[\0-\10]", "an ORC file"),
          start("SQLite format 3", "an SQLite database"),
          start(".{8}DUCK.\0", "a DuckDB database"),
          start("PGDMP|PGCOPY\n|--\r?\n-- PostgreSQL", "a PostgreSQL dump"),
          start("I(xF[2I]|wFl|wPQ|HNf|xM[p2]).{2}\0\0", "a FAISS index"),
          start(".{4}\0{4}\\{\"", "a safetensors file"),
          start("%PDF-", "a PDF document"),
          start("\u0080[\2-\5]", "a Python pickle"),
          start(".{257}ustar(  )?\0", "a tar archive"),
          start("7z\u00bc\u00af|Rar!\u001a", "a 7z or RAR archive"),
          start("\u0089PNG|\u00ff\u00d8\u00ff", "an image"),
          start("\\s*<(\\?xml|!DOCTYPE|!doctype|html)", "XML or HTML"),
          start("version https://git-lfs", "a Git LFS pointer in place of the data"));

  /** These have no magic number. */
  private static final List<Map.Entry<Pattern, String>> BY_NAME =
      List.of(
          name("fvecs|ivecs|bvecs", "a file of raw vectors (fvecs, ivecs or bvecs)"),
          name("fbin|u8bin|i8bin", "a file of raw vectors (fbin, u8bin or i8bin)"),
          name("md|markdown", "a Markdown document"),
          name("ya?ml", "a YAML document"),
          name("sql", "an SQL script"),
          name("bson", "a BSON file"),
          name("lance", "a Lance file"));

  /** The line below the header of a table. */
  private static final Pattern MARKDOWN_RULE =
      Pattern.compile("\\|?+( *+:?+-++:?+ *+\\|)++( *+:?+-{3,}+:?+)?+");

  private ForeignFormats() {}

  private static Map.Entry<Pattern, String> start(String bytes, String format) {
    return entry(Pattern.compile("(?s)" + bytes), format);
  }

  private static Map.Entry<Pattern, String> name(String endings, String format) {
    return entry(Pattern.compile("(?is).*\\.(" + endings + ")(\\.(gz|bz2|xz|zst|lz4))?$"), format);
  }

  /** Takes the first bytes as Latin-1 text. */
  static Optional<String> ofStart(String start) {
    return find(BY_START, start);
  }

  static Optional<String> ofName(String name) {
    return find(BY_NAME, name);
  }

  private static Optional<String> find(List<Map.Entry<Pattern, String>> formats, String text) {
    return formats.stream()
        .filter(format -> format.getKey().matcher(text).lookingAt())
        .map(Map.Entry::getValue)
        .findFirst();
  }

  static Optional<String> ofSecondLine(String line) {
    return line.contains("--") && MARKDOWN_RULE.matcher(line).matches()
        ? Optional.of("a Markdown table")
        : Optional.empty();
  }

  /** Names a ZIP archive that does not hold exactly one file. */
  static Optional<String> ofArchive(ZipFile zip) {
    if (zip.getEntry("xl/workbook.xml") != null || zip.getEntry("content.xml") != null) {
      return Optional.of("a spreadsheet workbook");
    } else if (zip.getEntry("word/document.xml") != null) {
      return Optional.of("a Word document");
    } else if (zip.stream().anyMatch(entry -> entry.getName().endsWith("/data.pkl"))) {
      return Optional.of("a PyTorch file");
    }
    return zip.stream().anyMatch(entry -> entry.getName().endsWith(".npy"))
        ? Optional.of("a NumPy archive of several arrays")
        : Optional.empty();
  }
}
