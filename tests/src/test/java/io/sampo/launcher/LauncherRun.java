package io.sampo.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.contract.SampoProcess;
import io.sampo.harness.Program;
import io.sampo.harness.Waits;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.AbstractStringAssert;

/**
 * The result of a launcher run that exits by itself.
 *
 * @param output stdout and stderr combined
 */
record LauncherRun(int exitCode, String output) {

  /** Runs the launcher on free ports, with {@code folder} as its working and data directory. */
  static LauncherRun of(Path folder, Map<String, String> environment, String... arguments) {
    return of(SampoProcess.launcher(), folder, environment, arguments);
  }

  static LauncherRun of(
      Path launcher, Path folder, Map<String, String> environment, String... arguments) {
    var program =
        Program.of(launcher, List.of(arguments))
            .in(folder)
            .within(Waits.LIMIT)
            .with("SAMPO_BUILD", "never")
            .with("QDRANT__SERVICE__HOST", "127.0.0.1")
            .with("QDRANT__SERVICE__HTTP_PORT", 0)
            .with("QDRANT__SERVICE__GRPC_PORT", 0);
    environment.forEach(program::with);
    var result = program.run();
    return new LauncherRun(result.code(), result.output());
  }

  /** Asserts the exit code, and that exactly one error is logged, which has these texts. */
  void assertError(int code, String... texts) {
    assertThat(exitCode).as(output).isEqualTo(code);
    assertThat(output.lines().filter(line -> line.contains(" ERROR ")))
        .singleElement()
        .asString()
        .contains(texts);
  }

  /** Asserts the exit code, and returns an assertion on the output. */
  AbstractStringAssert<?> assertOutput(int code) {
    assertThat(exitCode).as(output).isEqualTo(code);
    return assertThat(output);
  }
}
