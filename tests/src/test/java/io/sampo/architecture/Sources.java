package io.sampo.architecture;

import io.sampo.contract.SampoProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.commons.io.function.Uncheck;

/** Lists and reads the source files of this project. */
final class Sources {
  private static final Pattern MODULE = Pattern.compile("<module>(.+?)</module>");

  /** Matches text blocks, strings, characters, comments and imports. */
  private static final Pattern NOT_CODE =
      Pattern.compile(
          "\"\"\"(?s:.*?)(?<!\\\\)\"\"\"|\"(?:[^\"\\\\]++|\\\\.)*+\"|'(?:[^'\\\\]|\\\\.[^']*+)'"
              + "|//.*|/\\*(?s:.*?)\\*/|(?m:^import (?!static).*)");

  private Sources() {}

  /** Returns the project's root directory. */
  static Path root() {
    return SampoProcess.inTree("");
  }

  /** Returns the Java files under {@code src/main} of all modules. */
  static List<Path> ofProduct() {
    return modules(root()).flatMap(module -> java(module.resolve("src/main"))).toList();
  }

  /** Returns the files of all kinds under {@code src/main} of all modules. */
  static Stream<Path> filesOfProduct() {
    return modules(root()).flatMap(module -> files(module.resolve("src/main")).stream());
  }

  /** Returns all Java files, including tests. */
  static List<Path> all() {
    return modules(root()).flatMap(module -> java(module.resolve("src"))).toList();
  }

  /** Returns the directories of the Maven modules below a project, at any depth. */
  private static Stream<Path> modules(Path project) {
    return MODULE
        .matcher(read(project.resolve("pom.xml")))
        .results()
        .map(found -> project.resolve(found.group(1)))
        .flatMap(module -> Stream.concat(Stream.of(module), modules(module)));
  }

  private static Stream<Path> java(Path folder) {
    return files(folder).stream().filter(file -> file.toString().endsWith(".java"));
  }

  /** Returns all files under a directory, or an empty list if it does not exist. */
  static List<Path> files(Path folder) {
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    try (var files = Files.walk(folder)) {
      return files.filter(Files::isRegularFile).sorted().toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns a Java file without its comments, its literals of text and its imports of types. */
  static String code(Path file) {
    return NOT_CODE.matcher(read(file)).replaceAll(" ");
  }

  static String read(Path file) {
    return Uncheck.get(() -> Files.readString(file));
  }
}
