package io.sampo.node.cli;

import io.sampo.node.cli.failure.CommandExitCode;
import io.sampo.node.cli.failure.CommandFailure;
import io.sampo.node.cli.options.DurationConverter;
import io.sampo.node.cli.session.CommandContext;
import io.sampo.node.cli.terminal.Terminal;
import io.sampo.runtime.Ticker;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.UnmatchedArgumentException;

/** The entry point of the operator commands: parses the arguments and runs one command. */
@Command(
    name = "sampo",
    synopsisSubcommandLabel = "COMMAND",
    description = "Operate a running cluster. 'sampo --help' lists the options of the server.",
    exitCodeListHeading = "%nExit codes:%n")
public final class OperatorCommands {
  private static final List<Class<?>> COMMANDS =
      List.of(
          StatusCommand.class,
          InspectCommand.class,
          SlowCommand.class,
          DrainCommand.class,
          RebalanceCommand.class,
          ReshardCommand.class,
          BackupCommands.class,
          ArchiveCommand.class,
          RestoreCommand.class,
          ForkCommand.class,
          PromoteReplicaCommand.class,
          SalvageCommand.class,
          FollowCommand.class,
          SwitchoverCommand.class,
          PromoteCommand.class,
          ImportCommand.class,
          LoadCommand.class,
          EmbedCommand.class,
          SearchCommand.class,
          ExportCommand.class,
          ChangesCommand.class,
          TokenCommand.class,
          CompletionCommand.class);

  /** Width of the option column in help text, enough for the longest option. */
  private static final int OPTIONS_WIDTH = 26;

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      scope = ScopeType.INHERIT,
      order = 2,
      description = "Print this help.")
  private boolean help;

  private OperatorCommands() {}

  /**
   * Runs a command with the streams and environment of the process, and returns its exit code.
   *
   * @param more the classes of the commands that other modules define
   */
  public static int run(String[] arguments, Class<?>... more) {
    return run(
            arguments, new CommandContext(Terminal.system(), System.getenv(), Ticker.SYSTEM), more)
        .code();
  }

  static CommandExitCode run(String[] arguments, CommandContext context, Class<?>... more) {
    var terminal = context.terminal();
    var words = expandHelp(arguments);
    var root = parser(words, more).setOut(terminal.out()).setErr(terminal.err());
    try {
      var parsed = root.parseArgs(words);
      var selected = parsed.asCommandLineList().getLast();
      var unmatched = selected.getUnmatchedArguments(); // picocli allows them beside --help
      if (!selected.getSubcommands().isEmpty() && !unmatched.isEmpty()) {
        throw new UnmatchedArgumentException(selected, unmatched);
      }
      if (CommandLine.printHelpIfRequested(parsed)) {
        return CommandExitCode.OK;
      }
      requireNames(selected);
      return switch (selected.<Object>getCommand()) {
        case ClientCommand command -> command.execute(context);
        case LocalCommand command -> command.execute(context);
        case CompletionCommand command -> command.execute(root, terminal);
        default -> throw new ParameterException(selected, "A command is missing");
      };
    } catch (ParameterException e) {
      return report(usageError(e), terminal);
    } catch (CommandFailure e) {
      return report(e, terminal);
    }
  }

  /**
   * Rejects an empty name, which in a URL's path would address the wrong resource. A search may
   * have empty words.
   */
  private static void requireNames(CommandLine command) {
    for (var parameter : command.getCommandSpec().positionalParameters()) {
      if (parameter.stringValues().contains("") && !parameter.paramLabel().equals("TEXT")) {
        throw new ParameterException(
            command, "Unexpected argument for " + parameter.paramLabel() + ": the name is empty");
      }
    }
  }

  private static CommandExitCode report(CommandFailure failure, Terminal terminal) {
    terminal.note("error: " + failure.getMessage());
    terminal.note("hint: " + failure.hint());
    return failure.exit();
  }

  /** Turns {@code help backup list} into {@code backup list --help}. */
  private static String[] expandHelp(String[] arguments) {
    if (arguments.length == 0 || !arguments[0].equals("help")) {
      return arguments;
    }
    var command = Stream.of(arguments).skip(1).takeWhile(word -> !word.startsWith("-"));
    return Stream.concat(command, Stream.of("--help")).toArray(String[]::new);
  }

  /**
   * Returns the name and a short description of each CLI command, for the server's --help output.
   */
  public static String summary(Class<?>... more) {
    return parser(new String[0], more)
        .setColorScheme(CommandLine.Help.defaultColorScheme(CommandLine.Help.Ansi.OFF))
        .getHelp()
        .commandList();
  }

  /** Returns the named command alone unless all are needed, because picocli inspects each. */
  private static List<Class<?>> commandsFor(String[] words, Class<?>... more) {
    var all = Stream.concat(COMMANDS.stream(), Stream.of(more)).toList();
    var named =
        all.stream()
            .filter(type -> words.length > 0 && type != CompletionCommand.class)
            .filter(type -> type.getAnnotation(Command.class).name().equals(words[0]))
            .toList();
    return named.isEmpty() ? all : named;
  }

  /** Returns a parser for these arguments. Without any, it knows every command. */
  public static CommandLine parser(String[] words, Class<?>... more) {
    var root = new CommandLine(new OperatorCommands());
    commandsFor(words, more).forEach(root::addSubcommand);
    root.registerConverter(Duration.class, new DurationConverter())
        .setCaseInsensitiveEnumValuesAllowed(true)
        .setExpandAtFiles(false) // a collection's name may start with @
        .setUsageHelpLongOptionsMaxWidth(OPTIONS_WIDTH);
    var exits = new LinkedHashMap<String, String>();
    for (var exit : CommandExitCode.values()) {
      exits.put(Integer.toString(exit.code()), exit.meaning());
    }
    root.getCommandSpec().usageMessage().exitCodeList(exits);
    return root;
  }

  private static CommandFailure usageError(ParameterException error) {
    var command = error.getCommandLine().getCommandSpec();
    var hint =
        command.subcommands().isEmpty()
            ? "Run '" + command.qualifiedName() + " --help'."
            : "Follow '%s' with one of: %s."
                .formatted(
                    command.qualifiedName(), String.join(", ", command.subcommands().keySet()));
    return CommandFailure.usage(describe(error), hint);
  }

  /** Names only the first unmatched argument, because the others may include an API key. */
  public static String describe(ParameterException error) {
    return error instanceof UnmatchedArgumentException e && !e.getUnmatched().isEmpty()
        ? "Unexpected argument '" + e.getUnmatched().getFirst().split("=", 2)[0] + "'"
        : String.valueOf(error.getMessage());
  }
}
