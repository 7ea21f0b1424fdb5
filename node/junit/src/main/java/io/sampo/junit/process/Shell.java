package io.sampo.junit.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** Runs scripts in bash, which the server's launcher needs too. */
public final class Shell {
  /** Matches variables that make bash run the user's code, or change how it and tar work. */
  private static final Pattern STARTUP =
      Pattern.compile("BASH_ENV|BASH_FUNC_.*|BASHOPTS|SHELLOPTS|POSIXLY_CORRECT|TAR_OPTIONS");

  private Shell() {}

  /** Prepares a script. Without {@code --norc}, bash may read ~/.bashrc in an SSH session. */
  static ProcessBuilder prepare(String script, List<String> arguments) {
    var builder = new ProcessBuilder("bash", "--norc", "-c", script, "sampo");
    builder.command().addAll(arguments);
    builder.environment().keySet().removeIf(STARTUP.asMatchPredicate());
    return builder.redirectErrorStream(true);
  }

  /** Deletes a folder with all its files, if it exists. */
  public static void delete(Path folder) {
    run("rm -rf \"$1\"", folder.toAbsolutePath(), InputStream.nullInputStream());
  }

  /** Runs a script that prints little. Throws with its output unless it succeeds. */
  public static void run(String script, Object argument, InputStream input) {
    var shell = start(script, argument);
    try (var output = shell.getInputStream()) {
      try (var pipe = shell.getOutputStream()) {
        input.transferTo(pipe);
      } catch (IOException e) {
        // The script has ended early. Its output and its exit code tell why.
      }
      var text = new String(output.readAllBytes(), UTF_8);
      if (shell.onExit().join().exitValue() != 0) {
        throw new IOException(script + " failed for " + argument + ": " + text);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Runs a script when this JVM ends, unless the returned guard is destroyed forcibly before. The
   * guard reads from a pipe, which the operating system closes when the JVM is gone. A shutdown
   * hook would not run in a killed JVM, and a paused server cannot watch its parent.
   */
  public static Process atExit(String script, Object argument) {
    // A terminal sends these signals to the whole process group.
    return start("trap '' HUP INT QUIT TERM; exec >/dev/null 2>&1; read -r _; " + script, argument);
  }

  private static Process start(String script, Object argument) {
    try {
      return prepare(script, List.of(argument.toString())).start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
