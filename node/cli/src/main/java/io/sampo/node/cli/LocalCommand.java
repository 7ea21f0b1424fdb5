package io.sampo.node.cli;

import io.sampo.node.cli.session.CommandContext;
import io.sampo.node.cli.session.CommandExitCode;
import io.sampo.node.cli.session.CommandFailure;

/** A command that reads this machine's files, and needs no server. */
public interface LocalCommand {
  CommandExitCode execute(CommandContext context) throws CommandFailure;
}
