package io.sampo.contract;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code ./dev compat files}. Needs Python with pyarrow, Polars and DuckDB. */
@Tag("long")
class DataFilesContractTest {
  private static final int LIMIT_MINUTES = 10;

  @Test
  void exchangesFilesWithOtherPrograms(@TempDir Path folder) throws Exception {
    var dev = SampoProcess.launcher().orElseThrow().resolveSibling("../dev").normalize();
    var output = folder.resolve("output");
    var process =
        new ProcessBuilder(dev.toString(), "compat", "files")
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertThat(process.waitFor(LIMIT_MINUTES, TimeUnit.MINUTES)).as("finished").isTrue();
      assertThat(process.exitValue()).as(Files.readString(output)).isZero();
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
  }
}
