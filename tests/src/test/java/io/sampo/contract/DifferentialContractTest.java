package io.sampo.contract;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs fixed seeds of {@code ./dev compat differential}. Needs Python with qdrant-client. */
@Tag("long")
class DifferentialContractTest {
  private static final int LIMIT_SECONDS = 120;

  @TempDir private Path folder;

  @Test
  void answersWhatOtherEnginesAnswer() throws Exception {
    var python = System.getenv().getOrDefault("PYTHON", "python3");
    assertThat(run(List.of(python, "-c", "import qdrant_client")))
        .as("%s needs qdrant-client from pip; PYTHON selects another interpreter", python)
        .isZero();
    try (var server = SampoProcess.start(folder)) {
      var dev = SampoProcess.launcher().orElseThrow().resolveSibling("../dev").normalize();
      var asked =
          "'%s' compat differential --seeds 10 --ports %d %d"
              .formatted(dev, server.httpPort(), server.grpcPort());
      assertThat(run(List.of("bash", "-c", asked))).as(Files.readString(output())).isZero();
    }
  }

  /** Runs a command and returns its exit status, or 127 if it does not exist, as a shell does. */
  private int run(List<String> command) throws InterruptedException {
    var builder =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output().toFile());
    try {
      var process = builder.start();
      try {
        return process.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS) ? process.exitValue() : -1;
      } finally {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
      }
    } catch (IOException _) {
      return 127;
    }
  }

  private Path output() {
    return folder.resolve("output");
  }
}
