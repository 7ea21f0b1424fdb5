package io.sampo.node.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.api.backup.SnapshotScope;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StartupSnapshotRestoreTest {
  @TempDir Path folder;

  @BeforeEach
  void aFile() throws IOException {
    Files.createFile(folder.resolve("a:b.snapshot"));
  }

  private StartupSnapshotRestore read(Optional<String> all, String... snapshots)
      throws StartFailure {
    var arguments =
        new CommandLineArguments(
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            List.of(snapshots),
            all,
            true,
            false,
            false);
    return StartupSnapshotRestore.of(arguments, folder);
  }

  @Test
  void theNameIsBehindTheLastColon() throws StartFailure {
    var read = read(Optional.of("a:b.snapshot"), "a:b.snapshot:c");

    assertThat(read.overwrites()).isTrue();
    assertThat(read.given())
        .containsExactly(
            new StartupSnapshotRestore.SnapshotArgument(
                folder.resolve("a:b.snapshot"), new SnapshotScope.OfNode()),
            new StartupSnapshotRestore.SnapshotArgument(
                folder.resolve("a:b.snapshot"), new SnapshotScope.OfCollection("c")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "a:", ":a", "missing:a"})
  void whatIsNotThereOrHasNoNameEndsTheStart(String given) {
    assertThatThrownBy(() -> read(Optional.empty(), given))
        .isInstanceOfSatisfying(
            StartFailure.class, failure -> assertThat(failure.exitCode().number()).isEqualTo(101));
  }
}
