package io.sampo.node.sweep;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SweepPlanTest {
  @Test
  void eachCombinationIsInExactlyOneRound() {
    assertThat(names()).doesNotHaveDuplicates().hasSameSizeAs(Combination.all());
  }

  @Test
  void theOptionsOfAFailureSelectItsRoundAgain() {
    var run = SweepOptions.parse("--seed", "7", "--sample", "100").runs().getLast();

    var options = Sweep.repetition(run.round().combinations(), run.seed()).split(" ");

    assertThat(SweepOptions.parse(options).runs()).containsExactly(run);
  }

  @Test
  void aPatternSelectsTheNamesWithAllItsWords() {
    assertThat(names("--only", "missing/wal/single", "--without", "running"))
        .containsExactly("single/stopped/wal/missing/start");
    assertThatThrownBy(() -> names("--only", "wall"))
        .hasMessageContaining("no combination matches wall");
  }

  @Test
  void anUnknownKindOfFileFails(@TempDir Path home) throws IOException {
    var segment = Files.createDirectories(home.resolve("storage/collections/c/0/segment-1"));
    Files.createFile(segment.resolve("vectors-0"));
    FileKind.checkAllKnown(home);

    Files.createFile(segment.resolve("centroids-0"));

    assertThatThrownBy(() -> FileKind.checkAllKnown(home)).hasMessageContaining("centroids-0");
  }

  @Test
  void theManualStatesTheNumberOfCombinations() throws IOException {
    assertThat(Files.readString(Path.of("../docs/operations/storage.md")))
        .containsIgnoringWhitespaces(
            String.format(Locale.ROOT, "%,d combinations", Combination.all().size()));
  }

  private static List<String> names(String... options) {
    return SweepOptions.parse(options).runs().stream()
        .flatMap(run -> run.round().combinations().stream())
        .map(Combination::name)
        .toList();
  }
}
