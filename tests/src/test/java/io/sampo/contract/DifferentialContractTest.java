package io.sampo.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.harness.Program;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs fixed seeds of {@code ./dev compat differential}. Needs Python with qdrant-client. */
@Tag("long")
class DifferentialContractTest {

  @TempDir private Path folder;

  @Test
  void answersWhatOtherEnginesAnswer() {
    var python = System.getenv().getOrDefault("PYTHON", "python3");
    assertThat(Program.of(python, "-c", "import qdrant_client").run().code())
        .as("%s needs qdrant-client from pip; PYTHON selects another interpreter", python)
        .isZero();
    try (var server = SampoProcess.start(folder)) {
      var ports = List.of("--ports", server.httpPort(), server.grpcPort());
      Program.of(SampoProcess.inTree("dev"), "compat", "differential", "--seeds", 10, ports)
          .succeed();
    }
  }
}
