package io.sampo.node.cli;

import io.sampo.node.cli.admin.AdminException;
import io.sampo.node.cli.admin.RestClient;
import io.sampo.node.cli.failure.CommandExitCode;
import io.sampo.node.cli.failure.CommandFailure;
import io.sampo.node.cli.options.ConnectionOptions;
import io.sampo.node.cli.session.CommandContext;
import io.sampo.node.cli.session.Session;
import io.sampo.node.cli.terminal.ProgressDisplay;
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
  /** Maximum number of concurrent batches, chosen so that they fit into the default heap. */
  private static final int MAX_PARALLEL = 16;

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

  /** Checks the value of {@code --parallel}. */
  static void checkParallel(int parallel) {
    if (parallel < 1 || parallel > MAX_PARALLEL) {
      throw CommandFailure.usage(
          "--parallel must be from 1 to " + MAX_PARALLEL, "The default is 4.");
    }
  }

  /** Rejects a server with which this command cannot work. */
  void checkServer(RestClient client) {}

  abstract CommandExitCode run(Session session);

  final CommandExitCode execute(CommandContext context) {
    var terminal = context.terminal();
    try (var client = connection.client(context.environment());
        var progress = new ProgressDisplay(terminal, context.ticker())) {
      checkServer(client);
      return run(
          new Session(client, terminal, progress, context.environment(), context.ticker(), json));
    } catch (AdminException e) {
      throw e.toFailure();
    }
  }
}
