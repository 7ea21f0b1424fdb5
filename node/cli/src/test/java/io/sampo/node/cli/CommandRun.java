package io.sampo.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.sampo.node.cli.admin.VirtualTicker;
import io.sampo.node.cli.session.CommandContext;
import io.sampo.node.cli.terminal.Terminal;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Reader;
import java.io.StringReader;
import java.io.StringWriter;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The exit code and output of a command that ran in this process, in virtual time. */
public record CommandRun(int exit, String out, String err) {
  /** Runs a command without a terminal. */
  public static CommandRun of(Map<String, String> environment, String... arguments)
      throws InterruptedException {
    return typing(null, environment, arguments);
  }

  /** Runs a command that another module defines. */
  public static CommandRun of(
      Class<?> command, Map<String, String> environment, String... arguments)
      throws InterruptedException {
    return run(null, environment, arguments, command);
  }

  /** Runs a command with the given terminal input, or without a terminal if that is null. */
  static CommandRun typing(
      @Nullable String input, Map<String, String> environment, String... arguments)
      throws InterruptedException {
    return run(input == null ? null : new StringReader(input), environment, arguments);
  }

  /** Runs a command, and runs {@code meanwhile} before confirming its prompt. */
  public static CommandRun confirmingAfter(
      Runnable meanwhile, Map<String, String> environment, String... arguments)
      throws InterruptedException {
    var answer =
        new StringReader("y\n") {
          @Override
          public int read(char[] buffer, int offset, int length) throws IOException {
            meanwhile.run();
            return super.read(buffer, offset, length);
          }
        };
    return run(answer, environment, arguments);
  }

  private static CommandRun run(
      @Nullable Reader input, Map<String, String> environment, String[] arguments, Class<?>... more)
      throws InterruptedException {
    assertThat(environment).as("tests must not reach the default address").containsKey("SAMPO_URL");
    var out = new StringWriter();
    var err = new StringWriter();
    var in = new BufferedReader(Objects.requireNonNullElse(input, Reader.nullReader()));
    var terminal = new Terminal(in, new PrintWriter(out), new PrintWriter(err), input != null, 0);
    var exit =
        OperatorCommands.run(
            arguments, new CommandContext(terminal, environment, new VirtualTicker()), more);
    return new CommandRun(exit.code(), out.toString(), err.toString());
  }

  /** Asserts the exit code, and that standard error contains the texts. */
  public CommandRun assertExit(int expected, String... texts) {
    assertThat(exit).as("%s%s", out, err).isEqualTo(expected);
    for (var text : texts) {
      assertThat(err).contains(text);
    }
    return this;
  }

  public JsonNode json() throws IOException {
    return new ObjectMapper().readTree(out);
  }
}
