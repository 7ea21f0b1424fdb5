package io.sampo.junit.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;

/** Runs scripts in bash, which the server's launcher needs too. A script has one argument. */
public final class Shell {
  private Shell() {}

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
    var builder = new ProcessBuilder("bash", "-c", script, "sampo", argument.toString());
    try {
      return builder.redirectErrorStream(true).start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
