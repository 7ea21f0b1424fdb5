package io.sampo.node.telemetry;

import java.io.IOException;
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
  /** The most that one read of a file in {@code /proc} usually returns. */
  private static final int PAGE_BYTES = 4096;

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
    long count = 0;
    var buffer = new byte[PAGE_BYTES];
    try (var in = Files.newInputStream(root.resolve(path))) {
      for (int size = in.read(buffer); size >= 0; size = in.read(buffer)) {
        for (int i = 0; i < size; i++) {
          count += buffer[i] == '\n' ? 1 : 0;
        }
      }
      return OptionalLong.of(count);
    } catch (IOException _) {
      return OptionalLong.empty();
    }
  }

  /** Returns the number of entries in a directory. */
  OptionalLong fileCount(String path) {
    var names = root.resolve(path).toFile().list();
    return names == null ? OptionalLong.empty() : OptionalLong.of(names.length);
  }

  boolean exists(String path) {
    return Files.exists(root.resolve(path));
  }
}
