package io.sampo.node.cli.session;

import io.sampo.node.cli.admin.RestClient;
import io.sampo.node.cli.failure.CommandExitCode;
import io.sampo.node.cli.terminal.ProgressDisplay;
import io.sampo.node.cli.terminal.Terminal;
import io.sampo.runtime.Ticker;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The server connection and output settings of a running CLI command. */
public record Session(
    RestClient client,
    Terminal terminal,
    ProgressDisplay progress,
    Map<String, String> environment,
    Ticker ticker,
    boolean json) {

  /**
   * Prints the command's result: {@code value} as JSON if --json is set, otherwise {@code lines}.
   */
  public void result(Object value, List<String> lines) {
    progress.hide();
    if (json) {
      terminal.printJson(value);
    } else {
      lines.forEach(terminal::print);
    }
  }

  /** Prints the result of a command that has succeeded. */
  public CommandExitCode succeed(Object value, List<String> lines) {
    result(value, lines);
    return CommandExitCode.OK;
  }

  public CommandExitCode succeed(Object value, String line) {
    return succeed(value, List.of(line));
  }

  /** Prints a line to standard error, in place of any progress bar. */
  public void note(String line) {
    progress.hide();
    terminal.note(line);
  }

  public void warn(String warning) {
    note("warning: " + warning);
  }

  public Path temporaryFolder() {
    return Path.of(environment.getOrDefault("TMPDIR", System.getProperty("java.io.tmpdir")));
  }
}
