package io.sampo.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks the records in {@code docs/decisions} against their index and the format it describes. */
class DecisionsTest {
  private static final Path INDEX = Page.ROOT.resolve("docs/decisions/README.md");
  private static final Pattern SECTION = Pattern.compile("(?m)(?<=\\n\\n)(\\*\\*.+?\\*\\*|#.*)");

  @Test
  void indexListsEveryRecordByItsTitle() throws IOException {
    var expected = new ArrayList<String>();
    for (var file : records()) {
      var title = Files.readAllLines(file).getFirst().replaceFirst("# ", "");
      expected.add("- [%s](%s)".formatted(title, file.getFileName()));
    }

    assertThat(Files.readAllLines(INDEX))
        .filteredOn(line -> line.startsWith("- "))
        .containsExactlyElementsOf(expected);
  }

  @Test
  void everyRecordHasTheSameFormat() throws IOException {
    for (var file : records()) {
      var text = Files.readString(file);
      var sections = SECTION.matcher(text).results().map(found -> found.group(1)).toList();

      assertThat(text)
          .as("%s", file)
          .containsPattern(
              "\\A# %d\\. .+\\n\\nAccepted, \\d{4}-\\d\\d-\\d\\d\\.\\n\\n\\*\\*Context"
                  .formatted(number(file)));
      assertThat(sections)
          .as("%s", file)
          .isIn(
              List.of("**Context.**", "**Decision.**", "**Costs.**"),
              List.of("**Context.**", "**Decision.**", "**Alternatives.**", "**Costs.**"));
    }
  }

  private static List<Path> records() throws IOException {
    try (var files = Files.list(INDEX.getParent())) {
      return files.filter(file -> !file.equals(INDEX)).sorted().toList();
    }
  }

  private static int number(Path file) {
    return Integer.parseInt(file.getFileName().toString().substring(0, 4));
  }
}
