package io.sampo.node;

import static java.util.Comparator.comparingInt;
import static java.util.stream.Collectors.joining;

import io.sampo.node.cli.OperatorCommands;
import io.sampo.node.cli.failure.CommandExitCode;
import io.sampo.node.cli.options.ConnectionOptions;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** Keeps the reference of commands, options and exit codes in step with their declarations. */
class OptionsReferenceTest {
  private static final CommandSpec CONNECTION =
      CommandSpec.forAnnotatedObject(new ConnectionOptions());

  @Test
  void optionsAreCurrent() throws IOException {
    var root = OperatorCommands.parser(new String[0], ConfigCommand.class);
    var commands = leaves(root.getCommandSpec()).toList();

    GeneratedPage.assertCurrent(
        "options.md",
        table("Command", commands.stream().map(OptionsReferenceTest::summary))
            + "\n## Connection options\n"
            + table("Option", CONNECTION.options().stream().map(OptionsReferenceTest::argument))
            + commands.stream().map(OptionsReferenceTest::section).collect(joining())
            + "\n## Exit codes\n"
            + table(
                "Code",
                Stream.of(CommandExitCode.values())
                    .map(exit -> row(Integer.toString(exit.code()), exit.meaning()))));
  }

  /** Returns the commands that run, without those that only group others. */
  private static Stream<CommandSpec> leaves(CommandSpec command) {
    return command.subcommands().isEmpty()
        ? Stream.of(command)
        : command.subcommands().values().stream().flatMap(line -> leaves(line.getCommandSpec()));
  }

  private static String summary(CommandSpec command) {
    var link = "[`%s`](#%s)".formatted(name(command), name(command).replace(' ', '-'));
    return row(link, text(command.usageMessage().description()[0]));
  }

  private static String section(CommandSpec command) {
    var own =
        command.options().stream()
            .filter(option -> !option.usageHelp() && !isConnection(option))
            .sorted(comparingInt(OptionSpec::order))
            .toList();
    boolean connects = command.options().stream().anyMatch(OptionsReferenceTest::isConnection);
    return """

    ## %s

    %s

    ```text
    %s
    ```
    %s%s\
    """
        .formatted(
            name(command),
            text(command.usageMessage().description()),
            synopsis(command, own),
            table(
                "Argument",
                Stream.<ArgSpec>concat(command.positionalParameters().stream(), own.stream())
                    .map(OptionsReferenceTest::argument)),
            connects ? "\nIt also takes the [connection options](#connection-options).\n" : "");
  }

  private static String synopsis(CommandSpec command, List<OptionSpec> options) {
    var words = Stream.<String>builder().add(command.qualifiedName());
    command.positionalParameters().forEach(parameter -> words.add(usage(parameter)));
    // An option that only its group requires is optional for the command.
    options.stream()
        .filter(option -> option.required() && option.group() == null)
        .forEach(option -> words.add(usage(option)));
    if (!options.isEmpty()) {
      words.add("[OPTIONS]");
    }
    return words.build().collect(joining(" "));
  }

  private static String argument(ArgSpec argument) {
    var usage = argument instanceof OptionSpec option ? usage(option) : argument.paramLabel();
    return row("`" + usage + "`", text(argument.description()));
  }

  private static String usage(PositionalParamSpec parameter) {
    var label = parameter.paramLabel() + (parameter.isMultiValue() ? "..." : "");
    return parameter.arity().min() == 0 ? "[" + label + "]" : label;
  }

  private static String usage(OptionSpec option) {
    var names = String.join(", ", option.names());
    var more = option.splitRegex().isEmpty() ? "" : "[" + option.splitRegex() + "...]";
    return option.arity().max() == 0 ? names : names + " " + option.paramLabel() + more;
  }

  private static boolean isConnection(OptionSpec option) {
    return CONNECTION.findOption(option.longestName()) != null;
  }

  private static String name(CommandSpec command) {
    return command.qualifiedName().substring("sampo ".length());
  }

  /** Joins the lines of a help text, and escapes what Markdown would take for markup. */
  private static String text(String... lines) {
    return String.join(" ", lines).replaceAll("\\s+", " ").replaceAll("[<|*]", "\\\\$0");
  }

  private static String table(String subject, Stream<String> rows) {
    return rows.collect(joining("", "\n" + row(subject, "Meaning") + "|---|---|\n", ""));
  }

  private static String row(String subject, String meaning) {
    return "| %s | %s |\n".formatted(subject, meaning);
  }
}
