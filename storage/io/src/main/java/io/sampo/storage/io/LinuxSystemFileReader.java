package io.sampo.storage.io;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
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
  public static final LinuxSystemFileReader HOST = new LinuxSystemFileReader(Path.of("/"));

  private static final String CGROUP_ROOT = "sys/fs/cgroup";

  /** The most that one read of a file in {@code /proc} usually returns. */
  private static final int PAGE_BYTES = 4096;

  /** Returns the lines of a file, or none if it cannot be read. */
  public List<String> lines(String path) {
    try {
      return Files.readAllLines(root.resolve(path));
    } catch (IOException _) {
      return List.of();
    }
  }

  /** Returns the content of a file without the white space around it. */
  public String text(String path) {
    return String.join("\n", lines(path)).strip();
  }

  /**
   * Returns the folders of this process's control group and its ancestors, for cgroup v1 and v2.
   * The roots always count, because a container may see the host's path although its own group is
   * mounted at the root.
   */
  public List<String> controlGroups(String controller) {
    var v1Root = CGROUP_ROOT + "/" + controller;
    var groups = new ArrayList<>(List.of(CGROUP_ROOT, v1Root));
    for (var line : lines("proc/self/cgroup")) {
      var fields = line.split(":", 3); // hierarchy id, controllers, group path
      boolean isV2 = line.startsWith("0::");
      if (isV2 || (fields.length == 3 && List.of(fields[1].split(",")).contains(controller))) {
        var group = fields[2];
        while (group.startsWith("/")) {
          groups.add((isV2 ? CGROUP_ROOT : v1Root) + group);
          group = group.substring(0, group.lastIndexOf('/'));
        }
      }
    }
    return groups;
  }

  /** Reads a key-value file, and returns the value of the first line whose key is {@code word}. */
  public Optional<String> value(String path, String word, String separator) {
    return lines(path).stream()
        .filter(line -> line.startsWith(word))
        .map(line -> line.substring(word.length()).strip())
        .filter(rest -> rest.startsWith(separator))
        .map(rest -> rest.substring(separator.length()).strip())
        .findFirst();
  }

  /** Parses the number at the start of the text. */
  public static OptionalLong number(String text) {
    var digits = text.strip().split("\\s+", 2)[0];
    try {
      return OptionalLong.of(Long.parseLong(digits));
    } catch (NumberFormatException _) {
      return OptionalLong.empty();
    }
  }

  /** Reads a key-value file, and returns the number in the first line whose key is {@code word}. */
  public OptionalLong number(String path, String word, String separator) {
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
  public OptionalLong lineCount(String path) {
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
  public OptionalLong fileCount(String path) {
    var names = root.resolve(path).toFile().list();
    return names == null ? OptionalLong.empty() : OptionalLong.of(names.length);
  }

  public boolean exists(String path) {
    return Files.exists(root.resolve(path));
  }
}
