package io.sampo.node.cli;

import io.sampo.node.cli.failure.CommandExitCode;
import io.sampo.node.cli.failure.CommandFailure;
import io.sampo.node.cli.terminal.Terminal;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code sampo completion} command, which prints a shell completion script. */
@Command(
    name = "completion",
    description = {
      "Print a completion script for bash or zsh.",
      "Load it with: source <(sampo completion bash)"
    })
final class CompletionCommand {
  @Parameters(
      paramLabel = "SHELL",
      arity = "0..1",
      description = "bash or zsh. One script serves both.")
  private String shell = "bash";

  CommandExitCode execute(CommandLine root, Terminal terminal) {
    if (!shell.equals("bash") && !shell.equals("zsh")) {
      throw CommandFailure.usage("There is no completion for '" + shell + "'", "Use bash or zsh.");
    }
    terminal.out().println(AutoComplete.bash(root.getCommandName(), root));
    return CommandExitCode.OK;
  }
}
