package io.sampo.node.cli;

import io.sampo.node.cli.failure.CommandExitCode;
import io.sampo.node.cli.session.CommandContext;

/** A command that reads this machine's files, and needs no server. */
public interface LocalCommand {
  CommandExitCode execute(CommandContext context);
}
