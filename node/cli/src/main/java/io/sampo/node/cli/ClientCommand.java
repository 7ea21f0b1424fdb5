package io.sampo.node.cli;

import io.sampo.node.cli.admin.AdminException;
import io.sampo.node.cli.admin.RestClient;
import io.sampo.node.cli.options.ConnectionOptions;
import io.sampo.node.cli.session.CommandContext;
import io.sampo.node.cli.session.CommandExitCode;
import io.sampo.node.cli.session.CommandFailure;
import io.sampo.node.cli.session.Session;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The base class of CLI commands that connect to a server. */
@Command(sortOptions = false, abbreviateSynopsis = true)
abstract class ClientCommand {
  @Option(names = "--json", order = 1, description = "Print the result as JSON.")
  private boolean json;

  @ArgGroup(validate = false, heading = "%nConnection:%n")
  private ConnectionOptions connection = new ConnectionOptions();

  @Spec private @Nullable CommandSpec spec;

  /** Returns true if the command line has this option. */
  final boolean isGiven(String option) {
    return Objects.requireNonNull(spec).commandLine().getParseResult().hasMatchedOption(option);
  }

  /** Warns of each of these options that was given, although it has no effect for this cause. */
  final void warnUnused(Session session, String cause, String... options) {
    for (var option : options) {
      if (isGiven(option)) {
        session.warn(option + " has no effect " + cause);
      }
    }
  }

  /** Rejects a server with which this command cannot work. */
  void checkServer(RestClient client) throws CommandFailure, InterruptedException {}

  abstract CommandExitCode run(Session session)
      throws CommandFailure, AdminException, InterruptedException;

  final CommandExitCode execute(CommandContext context)
      throws CommandFailure, InterruptedException {
    var url = connection.url(context.environment());
    try (var client = connection.client(context.environment())) {
      checkServer(client);
      return run(
          new Session(
              url, client, context.terminal(), context.environment(), context.ticker(), json));
    } catch (AdminException e) {
      throw CommandFailure.of(e);
    }
  }
}
