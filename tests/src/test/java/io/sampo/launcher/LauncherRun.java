package io.sampo.launcher;

import io.sampo.contract.SampoProcess;
import io.sampo.harness.Program;
import io.sampo.harness.Waits;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * The result of a launcher run that exits by itself.
 *
 * @param output stdout and stderr combined
 */
record LauncherRun(int exitCode, String output) {

  /** Runs the launcher on free ports, with {@code folder} as its working and data directory. */
  static LauncherRun of(Path folder, Map<String, String> environment, String... arguments) {
    return of(SampoProcess.launcher().orElseThrow(), folder, environment, arguments);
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

  /** Returns the log lines at ERROR level. */
  List<String> errors() {
    return output.lines().filter(line -> line.contains(" ERROR ")).toList();
  }
}
