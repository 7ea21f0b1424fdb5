package io.sampo.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks source conventions: package comments, justified suppressions, no unused types and no
 * silently skipped tests.
 */
class TidyTest {
  private static final Pattern WORD = Pattern.compile("\\w+");

  /** The files, apart from sources, that name a class for the JVM or a library to load. */
  private static final Pattern LOADER =
      Pattern.compile(
          ".*/(bin/sampo|src/main/(build/train|resources/(\\w+\\.conf|META-INF/services/.*)))");

  private static final Pattern LEFT_TO_DO = Pattern.compile("\\b(TODO|FIXME|XXX)\\b");
  private static final Pattern SECTION =
      Pattern.compile("\\b(spec|dataplane|distributed|launcher|consensus|ARCHITECTURE) §");

  /** Matches a package's pointer to its first class, and captures the class's simple name. */
  private static final Pattern START =
      Pattern.compile("[Ss]tart with \\{@link (?:[a-z]\\w*\\.)*([A-Z]\\w*)");

  private static final Pattern ISSUE = Pattern.compile("\\bissue \\d+\\b");

  @Test
  void everyPackageSaysWhereToStartReading() {
    var folders = new HashSet<Path>();
    var product = Sources.ofProduct();
    product.forEach(file -> folders.add(file.getParent()));
    for (var folder : folders) {
      var info = folder.resolve("package-info.java");
      assertThat(info).exists();
      var source = Sources.read(info);
      assertThat(source).as("%s", info).startsWith("/**").contains("@NullMarked");
      var start = START.matcher(source.replaceAll("\\s+[*]?\\s*", " "));
      assertThat(start.find()).as("%s says \"Start with {@link SomeClass}\"", info).isTrue();
      assertThat(product)
          .as("the class that %s starts with, in that package or below it", info)
          .anyMatch(file -> file.startsWith(folder) && file.endsWith(start.group(1) + ".java"));
    }
  }

  @Test
  void whatIsLeftToDoNamesItsIssue() {
    assertThat(Sources.all())
        .filteredOn(file -> !file.endsWith("TidyTest.java"))
        .allSatisfy(file ->
            assertThat(Sources.read(file).lines())
                .as("%s", file)
                .noneMatch(line -> LEFT_TO_DO.matcher(line).find() && !ISSUE.matcher(line).find()));
  }

  /** Comments must not cite sections of documents that the reader does not have. */
  @Test
  void commentsSayFactsInsteadOfCitingSections() {
    assertThat(Sources.all())
        .filteredOn(file -> !file.endsWith("TidyTest.java"))
        .allSatisfy(file ->
            assertThat(Sources.read(file).replaceAll("\\s+[*]?\\s*", " "))
                .as("%s", file)
                .doesNotContainPattern(SECTION));
  }

  /** The reason must be on the same line as the suppression or on the line above. */
  @Test
  void whatSilencesAWarningSaysWhy() {
    for (var file : Sources.all()) {
      var lines = Sources.read(file).lines().toList();
      for (var i = 0; i < lines.size(); i++) {
        var line = lines.get(i);
        if (line.strip().startsWith("@SuppressWarnings")) {
          assertThat(line.contains("//") || lines.get(i - 1).strip().startsWith("//"))
              .as("%s:%d silences a warning without a reason", file, i + 1)
              .isTrue();
        }
      }
    }
  }

  @Test
  void noTestSkipsItselfSilently() {
    assertThat(Sources.all())
        .filteredOn(file -> !file.endsWith("TidyTest.java"))
        .filteredOn(file -> Sources.read(file).contains("Assumptions"))
        .allSatisfy(file ->
            assertThat(Sources.read(file))
                .as("%s", file)
                .contains("println(\"SKIPPED: ")
                .doesNotContainPattern("assume(True|False|That)"));
  }

  /** A mention in a comment, a string, an import or a test is no use. */
  @Test
  void everyTypeIsUsedSomewhere() {
    var used = new HashSet<String>();
    for (var file : Sources.ofProduct()) {
      var words = words(Sources.code(file));
      words.remove(typeName(file));
      used.addAll(words);
    }
    Stream.concat(Sources.filesOfProduct(), Sources.files(Sources.root().resolve("bin")).stream())
        .filter(file -> LOADER.matcher(file.toString()).matches())
        .forEach(file -> used.addAll(words(Sources.read(file).replaceAll("(?m)^\\s*#.*", ""))));

    assertThat(Sources.ofProduct())
        .filteredOn(file -> !file.endsWith("package-info.java") && !used.contains(typeName(file)))
        .as("types that the product does not use")
        .isEmpty();
  }

  private static String typeName(Path file) {
    return file.getFileName().toString().replace(".java", "");
  }

  private static Set<String> words(String text) {
    var words = new HashSet<String>();
    var found = WORD.matcher(text);
    while (found.find()) {
      words.add(found.group());
    }
    return words;
  }
}
