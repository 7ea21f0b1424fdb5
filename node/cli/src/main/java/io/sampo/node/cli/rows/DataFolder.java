package io.sampo.node.cli.rows;

import io.sampo.node.cli.failure.CommandFailure;
import io.sampo.runtime.http.LenientUrlParser;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Lists the data files below a folder. */
final class DataFolder {
  private static final int MAX_FILES = 100_000;
  private static final int MAX_NAMED_FILES = 3;

  /** Includes formats that cannot be read, so that they are reported and not left out. */
  private static final Pattern DATA =
      Pattern.compile(
          "(?is).*\\.(csv|tsv|tab|json|jsonl|ndjson|parquet|pq|npy|npz|arrow|feather|avro|orc|[fib]vecs)"
              + "(\\.(gz|bz2|xz|zst|lz4|zip))?");

  /**
   * A file of the input.
   *
   * @param partition the columns that folders such as {@code year=2024} give to all of its rows
   */
  record Entry(String name, Map<String, Object> partition) {}

  private DataFolder() {}

  /** Returns the files in natural order, without hidden ones and markers such as _SUCCESS. */
  static List<Entry> list(Path folder, Predicate<String> excluded, Consumer<String> warnings) {
    var data = new ArrayList<Path>();
    var others = new ArrayList<Path>();
    for (var file : walk(folder)) {
      var path = "/" + folder.relativize(file);
      if (!path.matches("(?s).*/(\\.|_[^=/]*(/|$)).*") && !excluded.test(file.toString())) {
        (DATA.matcher(path).matches() ? data : others).add(file);
      } else if (!path.contains("/.")
          && DATA.matcher(path).matches()
          && !excluded.test(file.toString())) {
        others.add(file); // such as _part.csv, which is no marker
      }
    }
    for (var parent : data.stream().map(Path::getParent).distinct().toList()) {
      requireNoTable(parent);
    }
    if (data.isEmpty()) {
      throw CommandFailure.usage(
          folder + " holds no data files",
          "Their names end in .csv, .tsv, .json, .jsonl, .parquet or .npy. Name other files one by one.");
    } else if (!others.isEmpty()) {
      warnings.accept(
          "%s of the files in %s are left out because of their names, such as %s"
              .formatted(others.size(), folder, others.stream().limit(MAX_NAMED_FILES).toList()));
    }

    return withPartitions(folder, data);
  }

  /** Rejects a part of a table whose log says which of its files and rows are current. */
  static void requireNoTable(Path path) {
    try {
      for (var start : List.of(path.toAbsolutePath().normalize(), path.toRealPath())) {
        for (var folder = start; folder != null; folder = folder.getParent()) {
          if (isTable(folder.toFile())) {
            throw CommandFailure.usage(
                folder
                    + " is a Delta Lake, Hudi or Iceberg table, whose files also hold deleted rows",
                "Export its current rows to Parquet, in a folder outside of it.");
          }
        }
      }
    } catch (IOException e) {
      throw CommandFailure.ofFile("Cannot read " + path, e, "Check its permissions and its links.");
    }
  }

  private static boolean isTable(File folder) {
    var iceberg =
        new File(folder, "metadata")
            .list((_, name) -> name.matches("v?\\d+[-.].*metadata\\.json(\\.gz)?"));
    return new File(folder, "_delta_log").isDirectory()
        || new File(folder, ".hoodie").isDirectory()
        || (iceberg != null && iceberg.length > 0);
  }

  private static List<Path> walk(Path folder) {
    try (var paths = Files.walk(folder, FileVisitOption.FOLLOW_LINKS)) {
      var files = paths.filter(path -> !Files.isDirectory(path)).limit(MAX_FILES + 1).toList();
      if (files.size() > MAX_FILES) {
        throw CommandFailure.usage(
            folder + " holds more than 100,000 files", "Load its subfolders one by one.");
      }
      return files.stream()
          .sorted(Comparator.comparing(Path::toString, FileOrder.NATURAL))
          .toList();
    } catch (IOException | UncheckedIOException e) {
      throw CommandFailure.ofFile(
          "Cannot list " + folder, e, "Check its permissions and its links.");
    }
  }

  /** A partition's column holds integers if all of its folders have one. */
  private static List<Entry> withPartitions(Path folder, List<Path> files) {
    var entries = new ArrayList<Entry>();
    var texts = new HashSet<String>();
    var root = folder.toAbsolutePath().normalize();
    var top = root;
    // The folder may be a partition itself, whose column has the type of the whole table's.
    while (top.getParent() != null && top.getFileName().toString().contains("=")) {
      top = top.getParent();
      for (var sibling : Objects.requireNonNullElse(top.toFile().list(), new String[0])) {
        addPartition(sibling, new HashMap<>(), texts);
      }
    }
    for (var file : files) {
      var partition = new LinkedHashMap<String, Object>();
      var path = top.relativize(root.resolve(folder.relativize(file)));
      for (int i = 0; i < path.getNameCount() - 1; i++) {
        addPartition(path.getName(i).toString(), partition, texts);
      }
      entries.add(new Entry(file.toString(), partition));
    }
    for (var entry : entries) {
      entry
          .partition()
          .replaceAll((key, value) -> texts.contains(key) ? value : Long.valueOf((String) value));
    }
    return entries;
  }

  /**
   * Adds the column that a folder's name gives, and notes it in {@code texts} if it is no integer.
   */
  private static void addPartition(String name, Map<String, Object> partition, Set<String> texts) {
    var parts = name.split("=", 2);
    if (parts.length == 2 && !parts[1].equals("__HIVE_DEFAULT_PARTITION__")) {
      partition.put(LenientUrlParser.decode(parts[0]), LenientUrlParser.decode(parts[1]));
      if (!parts[1].matches("0|-?[1-9]\\d{0,17}")) {
        texts.add(LenientUrlParser.decode(parts[0]));
      }
    }
  }
}
