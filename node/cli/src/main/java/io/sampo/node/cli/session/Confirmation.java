package io.sampo.node.cli.session;

import io.sampo.node.cli.failure.CommandExitCode;
import io.sampo.node.cli.failure.CommandFailure;
import java.util.List;
import picocli.CommandLine.Option;

/** The {@code --yes} option, and the confirmation prompt before a destructive step. */
public final class Confirmation {
  @Option(
      names = {"-y", "--yes"},
      description = "Do not ask for confirmation.")
  private boolean yes;

  /**
   * Prints the consequences of a destructive step and asks for confirmation. Throws if the operator
   * does not confirm.
   */
  public void require(Session session, List<String> consequences) {
    var terminal = session.terminal();
    consequences.forEach(session::note);
    if (yes) {
      return;
    }
    if (!terminal.interactive()) {
      throw new CommandFailure(
          CommandExitCode.NOT_CONFIRMED,
          "This needs a confirmation, but standard input is not a terminal",
          "Pass --yes to confirm.");
    }
    if (!terminal.ask("Continue on " + session.client().base() + "?")) {
      throw new CommandFailure(
          CommandExitCode.NOT_CONFIRMED,
          "Not confirmed, so nothing was changed",
          "Answer y, or pass --yes.");
    }
  }
}
