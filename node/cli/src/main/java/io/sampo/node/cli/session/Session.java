package io.sampo.node.cli.session;

import io.sampo.node.cli.admin.RestClient;
import io.sampo.node.cli.terminal.ProgressDisplay;
import io.sampo.node.cli.terminal.Terminal;
import io.sampo.runtime.Ticker;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** The server connection and output settings of a running CLI command. */
public record Session(
    URI url,
    RestClient client,
    Terminal terminal,
    Map<String, String> environment,
    Ticker ticker,
    boolean json) {
  /**
   * Prints the command's result: {@code value} as JSON if --json is set, otherwise {@code lines}.
   */
  public void result(Object value, List<String> lines) {
    if (json) {
      terminal.printJson(value);
    } else {
      lines.forEach(terminal::print);
    }
  }

  public void warn(String warning) {
    terminal.note("warning: " + warning);
  }

  /** Returns a receiver of warnings that makes room for them in a progress display. */
  public Consumer<String> warnings(ProgressDisplay display) {
    return warning -> {
      display.hide();
      warn(warning);
    };
  }

  /** Prints the result of a command that has succeeded. */
  public CommandExitCode succeed(Object value, String line) {
    result(value, List.of(line));
    return CommandExitCode.OK;
  }
}
