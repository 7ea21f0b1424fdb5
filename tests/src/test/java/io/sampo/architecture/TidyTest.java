package io.sampo.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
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

  /**
   * Extensions of files that can reference a type: sources, configuration, service files and
   * scripts.
   */
  private static final Set<String> USES =
      Set.of("java", "conf", "Configurator", "train", "sampo", "jvm", "pod");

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

  @Test
  void everyTypeIsUsedSomewhere() {
    var product = Sources.ofProduct();
    var others =
        Stream.of(
                "shard-actors/src/main",
                "actors/control/src/main",
                "node/src/main",
                "bin",
                "tests/src/test")
            .flatMap(folder -> Sources.files(Sources.root().resolve(folder)).stream())
            .filter(file -> USES.contains(ending(file)) && !product.contains(file));
    var usedIn = new ArrayList<Set<String>>();
    Stream.concat(product.stream(), others).forEach(file -> usedIn.add(words(Sources.read(file))));
    var unused = new ArrayList<String>();
    for (var i = 0; i < product.size(); i++) {
      var name = product.get(i).getFileName().toString().replace(".java", "");
      if (!name.equals("package-info") && !appearsElsewhere(name, i, usedIn)) {
        unused.add(product.get(i).toString());
      }
    }
    assertThat(unused).as("types that nothing names").isEmpty();
  }

  private static String ending(Path file) {
    var name = file.getFileName().toString();
    return name.substring(name.lastIndexOf('.') + 1);
  }

  private static boolean appearsElsewhere(String name, int own, List<Set<String>> words) {
    for (var i = 0; i < words.size(); i++) {
      if (i != own && words.get(i).contains(name)) {
        return true;
      }
    }
    return false;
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
