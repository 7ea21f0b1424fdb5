package io.sampo.node;

import io.sampo.node.cli.LocalCommand;
import io.sampo.node.cli.failure.CommandExitCode;
import io.sampo.node.cli.session.CommandContext;
import io.sampo.node.config.ConfigLoadResult;
import io.sampo.node.config.ConfigLoader;
import io.sampo.node.startup.PortAvailabilityCheck;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code sampo config} commands. They are in this module, because only it reads settings. */
@Command(
    name = "config",
    description = "Check the server's configuration without starting it.",
    subcommands = ConfigCommand.Check.class)
final class ConfigCommand {
  @Command(
      name = "check",
      description = "Read the files and variables as a server that starts in this folder would.")
  static final class Check implements LocalCommand {
    @Option(
        names = "--config-path",
        paramLabel = "PATH",
        description = "One more configuration file.")
    private @Nullable String path;

    @Option(names = "--json", description = "Print the result as JSON.")
    private boolean json;

    private record Result(
        boolean valid, List<String> errors, List<String> warnings, List<String> notes) {}

    @Override
    public CommandExitCode execute(CommandContext context) {
      var result = check(context);
      var terminal = context.terminal();
      if (json) {
        terminal.printJson(result);
      } else {
        result.notes().forEach(terminal::print);
        result.warnings().forEach(warning -> terminal.note("warning: " + warning));
        result.errors().forEach(error -> terminal.note("error: " + error));
        terminal.print("The configuration is " + (result.valid() ? "valid." : "invalid."));
      }
      return result.valid() ? CommandExitCode.OK : CommandExitCode.USAGE;
    }

    private Result check(CommandContext context) {
      try {
        return switch (ConfigLoader.load(
            Path.of("").toAbsolutePath(), context.environment(), Optional.ofNullable(path))) {
          case ConfigLoadResult.Invalid(var faults) ->
              new Result(false, faults, List.of(), List.of());
          case ConfigLoadResult.Valid(var settings, var notes, var warnings, var logged) -> {
            // A start only logs these errors, but the node is then open by mistake, or lacks a
            // folder.
            var errors = new ArrayList<>(logged);
            errors.addAll(PortAvailabilityCheck.clashes(settings));
            yield new Result(errors.isEmpty(), errors, warnings, notes);
          }
        };
      } catch (InvalidPathException e) {
        return new Result(false, List.of(String.valueOf(e.getMessage())), List.of(), List.of());
      }
    }
  }
}
