package io.sampo.node.cli.terminal;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;

/**
 * The standard streams of a command. Results go to {@code out}, everything else to {@code err}. All
 * methods escape control characters.
 *
 * @param interactive true if standard input is a terminal
 * @param columns the width of the terminal on standard error, or 0 if lines cannot be redrawn there
 */
public record Terminal(
    BufferedReader in, PrintWriter out, PrintWriter err, boolean interactive, int columns) {
  /**
   * Returns the standard streams of the process. The launcher script detects which of them are
   * terminals, because the JDK cannot.
   */
  public static Terminal system() {
    return new Terminal(
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)),
        new PrintWriter(System.out, true, System.out.charset()),
        new PrintWriter(System.err, true, System.err.charset()),
        Boolean.getBoolean("sampo.terminal.input"),
        "dumb".equals(System.getenv("TERM")) ? 0 : Integer.getInteger("sampo.terminal.columns", 0));
  }

  public void print(String line) {
    out.println(TerminalTextFormatter.escape(line));
  }

  public void printJson(Object value) {
    out.println(PrintedJson.of(value));
  }

  public void note(String line) {
    err.println(TerminalTextFormatter.escape(line));
  }

  /** Asks a question, and returns true only for an explicit yes. */
  public boolean ask(String question) {
    err.print(TerminalTextFormatter.escape(question) + " [y/N] ");
    err.flush();
    try {
      var answer = in.readLine();
      return answer != null && answer.strip().matches("(?i)y|yes");
    } catch (IOException e) {
      return false;
    }
  }
}
