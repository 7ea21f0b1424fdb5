package io.sampo.node.telemetry;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Reads Linux system files such as those in {@code /proc}. An unreadable file counts as empty,
 * because other systems and some containers lack them.
 *
 * @param root {@code /} outside tests
 */
public record LinuxSystemFileReader(Path root) {

  /** Returns the lines of a file, or none if it cannot be read. */
  List<String> lines(String path) {
    try {
      return Files.readAllLines(root.resolve(path));
    } catch (IOException _) {
      return List.of();
    }
  }

  /** Reads a key-value file, and returns the value of the first line whose key is {@code word}. */
  Optional<String> value(String path, String word, String separator) {
    return lines(path).stream()
        .filter(line -> line.startsWith(word))
        .map(line -> line.substring(word.length()).strip())
        .filter(rest -> rest.startsWith(separator))
        .map(rest -> rest.substring(separator.length()).strip())
        .findFirst();
  }

  /** Parses the number at the start of the text. */
  static OptionalLong number(String text) {
    var digits = text.strip().split("\\s+", 2)[0];
    try {
      return OptionalLong.of(Long.parseLong(digits));
    } catch (NumberFormatException _) {
      return OptionalLong.empty();
    }
  }

  /** Reads a key-value file, and returns the number in the first line whose key is {@code word}. */
  OptionalLong number(String path, String word, String separator) {
    return value(path, word, separator)
        .map(LinuxSystemFileReader::number)
        .orElse(OptionalLong.empty());
  }

  /** Returns the limit of open files, unless there is none. */
  public OptionalLong maxFiles() {
    return number("proc/self/limits", "Max open files", "");
  }

  public OptionalLong maxMappings() {
    return number("proc/sys/vm/max_map_count", "", "");
  }

  /** Returns the number of lines of a file, if it can be read. */
  OptionalLong lineCount(String path) {
    var lines = lines(path);
    return lines.isEmpty() ? OptionalLong.empty() : OptionalLong.of(lines.size());
  }

  /** Returns the number of entries in a directory. */
  OptionalLong fileCount(String path) {
    try (var files = Files.list(root.resolve(path))) {
      return OptionalLong.of(files.count());
    } catch (IOException | UncheckedIOException _) {
      return OptionalLong.empty();
    }
  }

  boolean exists(String path) {
    return Files.exists(root.resolve(path));
  }
}
