package io.sampo.node;

import io.sampo.node.cli.OperatorCommands;
import io.sampo.node.startup.CommandLineArguments;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/**
 * Parses the command line, which has Qdrant's flags. The picocli model is built in code, because
 * annotations would need reflection at every start.
 */
final class CommandLineParser {
  private CommandLineParser() {}

  /** The result of parsing a command line. */
  sealed interface Outcome {
    /** Start a node. */
    record Start(CommandLineArguments arguments) implements Outcome {}

    /** Pass the arguments to {@link OperatorCommands}. */
    record RunCommand() implements Outcome {}

    /** Print the help or version text and exit. */
    record PrintAndExit(String text) implements Outcome {}

    /** The command line is invalid. */
    record UsageError(String reason) implements Outcome {}
  }

  /**
   * Parses the arguments.
   *
   * @param environment supplies {@code --uri} and {@code --bootstrap} if they are not given
   */
  static Outcome parse(String[] arguments, Map<String, String> environment) {
    if (arguments.length > 0
        && !arguments[0].isEmpty()
        && Character.isLetter(arguments[0].charAt(0))) {
      return new Outcome.RunCommand();
    }
    var line = new CommandLine(spec());
    try {
      var parsed = line.parseArgs(arguments);
      if (parsed.hasMatchedOption("--help")) {
        return new Outcome.PrintAndExit(help(line));
      }
      if (parsed.hasMatchedOption("--version")) {
        return new Outcome.PrintAndExit(
            "sampo %s (%s), serves the interface of qdrant %s"
                .formatted(Version.SAMPO, Version.commit().substring(0, 10), Version.WIRE));
      }
      return new Outcome.Start(
          new CommandLineArguments(
              Optional.ofNullable(
                  parsed.matchedOptionValue("--uri", environment.get("QDRANT_URI"))),
              Optional.ofNullable(
                  parsed.matchedOptionValue("--bootstrap", environment.get("QDRANT_BOOTSTRAP"))),
              Optional.ofNullable(
                  parsed.<@Nullable String>matchedOptionValue("--config-path", null)),
              parsed.matchedOptionValue("--snapshot", List.of()),
              Optional.ofNullable(
                  parsed.<@Nullable String>matchedOptionValue("--storage-snapshot", null)),
              parsed.hasMatchedOption("--force-snapshot"),
              parsed.hasMatchedOption("--reinit"),
              parsed.hasMatchedOption("--discard-metadata")));
    } catch (ParameterException e) {
      return new Outcome.UsageError(
          "error: %s%n%nUsage: sampo [OPTIONS]%n       sampo COMMAND [OPTIONS]%n%nFor more information, try '--help'."
              .formatted(OperatorCommands.describe(e)));
    }
  }

  private static String help(CommandLine line) {
    line.getCommandSpec()
        .usageMessage()
        .customSynopsis("sampo [OPTIONS]", "       sampo COMMAND [OPTIONS]")
        .optionListHeading("%nWithout a command, Sampo starts a server:%n");
    return "%s%nCommands for a running cluster ('sampo help' for details):%n%s"
        .formatted(line.getUsageMessage(), OperatorCommands.summary(ConfigCommand.class))
        .stripTrailing();
  }

  private static CommandSpec spec() {
    return CommandSpec.create()
        .name("sampo")
        .addOption(text("--uri", "URI", "This peer's own address for other peers (or QDRANT_URI)."))
        .addOption(text("--bootstrap", "URI", "A peer to join (or QDRANT_BOOTSTRAP)."))
        .addOption(text("--config-path", "PATH", "One more configuration file."))
        .addOption(
            OptionSpec.builder("--snapshot", "--collection-snapshot")
                .paramLabel("PATH:NAME")
                .type(List.class)
                .auxiliaryTypes(String.class)
                .arity("1")
                .description("Recovers a collection from a snapshot; may be repeated.")
                .build())
        .addOption(
            text("--storage-snapshot", "PATH", "Recovers all collections from a full snapshot."))
        .addOption(flag("Lets snapshots replace collections that exist.", "-f", "--force-snapshot"))
        .addOption(flag("Drops consensus state, to rejoin or to go on alone.", "--reinit"))
        .addOption(flag("Lets this peer give up newer metadata for older.", "--discard-metadata"))
        .addOption(flag("Accepted; nothing is ever reported.", "--disable-telemetry"))
        .addOption(flag("Accepted; stack traces are in the log.", "--stacktrace"))
        .addOption(flag("Prints the version.", "-V", "--version"))
        .addOption(flag("Prints this.", "-h", "--help"));
  }

  private static OptionSpec text(String name, String label, String description) {
    return OptionSpec.builder(name)
        .paramLabel(label)
        .type(String.class)
        .arity("1")
        .description(description)
        .build();
  }

  private static OptionSpec flag(String description, String... names) {
    return OptionSpec.builder(names)
        .type(boolean.class)
        .arity("0")
        .description(description)
        .build();
  }
}
