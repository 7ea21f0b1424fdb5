package io.sampo.contract;

import io.sampo.harness.Program;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs {@code ./dev compat files}. Needs Python with pyarrow, Polars and DuckDB. */
@Tag("long")
class DataFilesContractTest {

  @Test
  void exchangesFilesWithOtherPrograms() {
    Program.of(SampoProcess.inTree("dev"), "compat", "files").succeed();
  }
}
