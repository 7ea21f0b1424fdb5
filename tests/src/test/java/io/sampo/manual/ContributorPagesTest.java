package io.sampo.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the contributors' pages and the sources name only what exists in each other. */
class ContributorPagesTest {
  private static final Path PAGES = Page.ROOT.resolve("docs/contributing");
  private static final int MAX_TERMS = 40;

  /** Matches a class in code font, and captures the names of the outer and of any nested type. */
  private static final Pattern TYPE = Pattern.compile("`([A-Z][a-z]\\w*)(?:\\.([A-Z]\\w*))?`");

  /** Matches the path of a page, and captures it and any anchor. */
  private static final Pattern PAGE = Pattern.compile("\\b(docs/[\\w/-]+\\.md)(?:#([\\w-]+))?");

  private static final List<Path> SOURCES = Page.find(".java", "target", "test", "node_modules");

  @Test
  void glossaryIsShortAndNamesAClassForEachTerm() throws IOException {
    var terms =
        Files.readAllLines(PAGES.resolve("glossary.md")).stream()
            .filter(line -> line.startsWith("| ") && !line.startsWith("| Term |"))
            .toList();

    assertThat(terms)
        .hasSizeBetween(1, MAX_TERMS)
        .allMatch(row -> row.matches(".*\\| " + TYPE.pattern() + " \\|"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"glossary.md", "engine.md"})
  void pageNamesOnlyClassesThatExist(String page) throws IOException {
    var missing = new ArrayList<String>();
    for (var type : TYPE.matcher(Files.readString(PAGES.resolve(page))).results().toList()) {
      if (!exists(type.group(1), type.group(2) == null ? type.group(1) : type.group(2))) {
        missing.add(type.group());
      }
    }

    assertThat(missing).isEmpty();
  }

  private static boolean exists(String outer, String type) throws IOException {
    var declaration = Pattern.compile("\\b(class|record|interface|enum) " + type + "\\b");
    for (var file : SOURCES) {
      if (file.endsWith(outer + ".java") && declaration.matcher(Files.readString(file)).find()) {
        return true;
      }
    }
    return false;
  }

  @Test
  void sourcesLinkOnlyPagesAndSectionsThatExist() throws IOException {
    var broken = new ArrayList<String>();
    for (var file : SOURCES) {
      for (var link : PAGE.matcher(Files.readString(file)).results().toList()) {
        var page = Page.ROOT.resolve(link.group(1));
        if (!Files.exists(page)
            || (link.group(2) != null && !Page.read(page).anchors().contains(link.group(2)))) {
          broken.add(file.getFileName() + ": " + link.group());
        }
      }
    }

    assertThat(broken).isEmpty();
  }
}
