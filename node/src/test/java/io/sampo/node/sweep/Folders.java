package io.sampo.node.sweep;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sampo.storage.io.LocalDisk;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** Lists, reads and copies the files of nodes that may be running. */
final class Folders {
  /** Exceeds the content of each file that the sweep reads; the rest of such a file is a hole. */
  private static final int MAX_CONTENT_BYTES = 1 << 20;

  private Folders() {}

  /** Returns a folder's entries in order, or none if it is gone. */
  static List<Path> children(Path folder) {
    var names = folder.toFile().list();
    return names == null ? List.of() : Stream.of(names).sorted().map(folder::resolve).toList();
  }

  /** Returns all files below a folder, in order. */
  static List<Path> files(Path folder) {
    return children(folder).stream()
        .flatMap(child -> Files.isRegularFile(child) ? Stream.of(child) : files(child).stream())
        .toList();
  }

  /** Returns a file's bytes without the zeros at its end. */
  static byte[] content(Path file) throws IOException {
    try (var open = new RandomAccessFile(file.toFile(), "r")) {
      var bytes = new byte[(int) Math.min(open.length(), MAX_CONTENT_BYTES)];
      int length = Math.max(0, open.read(bytes));
      while (length > 0 && bytes[length - 1] == 0) {
        length--;
      }
      return Arrays.copyOf(bytes, length);
    }
  }

  /** Copies a folder with its holes and hard links. */
  static void copy(Path from, Path to) {
    run("cp", "-a", "--sparse=always", from.toString(), to.toString());
  }

  /**
   * Copies a folder at a moment when nothing in it changes, which gives what a kill would leave.
   */
  static void copyAtRest(Path from, Path to) {
    Patience.retry(() -> {
      LocalDisk.INSTANCE.delete(to);
      var before = versions(from);
      copy(from, to);
      Violation.unless(versions(from).equals(before), "%s keeps changing", from);
    });
  }

  private static List<String> versions(Path folder) {
    return files(folder).stream()
        .filter(file -> !file.endsWith(".probe"))
        .map(file -> file + " " + file.toFile().length() + " " + file.toFile().lastModified())
        .toList();
  }

  /** Runs a program that must succeed. */
  static void run(String... command) {
    try {
      var process = new ProcessBuilder(command).redirectErrorStream(true).start();
      var output = new String(process.getInputStream().readAllBytes(), UTF_8);
      Violation.unless(process.onExit().join().exitValue() == 0, "%s: %s", command[0], output);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
