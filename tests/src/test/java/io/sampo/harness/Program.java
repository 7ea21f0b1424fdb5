package io.sampo.harness;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.commons.io.function.Uncheck;

/** A command without input. None of its processes outlives a {@link #run}. */
public final class Program {
  private final ProcessBuilder builder;
  private Duration limit = Duration.ofMinutes(10);

  /**
   * How a program ended.
   *
   * @param output includes the errors, unless they were kept {@link #apart}
   */
  public record Result(int code, String output, String errors) {
    /** Returns the output of {@code --json}, or a missing node after an error. */
    public JsonNode json() {
      return Json.parse(output);
    }

    @Override
    public String toString() {
      return "exit code %d, %s".formatted(code, (output + errors).strip().replace('\n', ' '));
    }
  }

  private Program(List<String> command) {
    builder = new ProcessBuilder(new ArrayList<>(command)).redirectErrorStream(true);
  }

  /** Returns a command of these words. A list among them stands for its elements. */
  public static Program of(Object... words) {
    return new Program(
        Stream.of(words)
            .<Object>flatMap(word -> word instanceof List<?> list ? list.stream() : Stream.of(word))
            .map(String::valueOf)
            .toList());
  }

  /** Returns a command whose words are separated by spaces. */
  public static Program line(String command) {
    return new Program(List.of(command.split(" ")));
  }

  public Program in(Path folder) {
    builder.directory(folder.toFile());
    return this;
  }

  public Program with(String variable, Object value) {
    builder.environment().put(variable, value.toString());
    return this;
  }

  /** Keeps the errors out of the output. */
  public Program apart() {
    builder.redirectErrorStream(false);
    return this;
  }

  public Program within(Duration most) {
    limit = most;
    return this;
  }

  /** Runs a program that must succeed, and returns its output. */
  public String succeed() {
    var result = run();
    if (result.code() != 0) {
      throw new Violation(
          "a program failed",
          "%s\n%s%s".formatted(builder.command(), result.output(), result.errors()));
    }
    return result.output();
  }

  /** Runs the program, and fails only if it does not end in time. */
  public Result run() {
    return Uncheck.get(() ->
        runWith(Files.createTempFile("sampo", ".out"), Files.createTempFile("sampo", ".err")));
  }

  /** A program that runs until it is closed. */
  public record Daemon(Process process) implements AutoCloseable {
    @Override
    public void close() {
      process.destroyForcibly().onExit().join();
    }
  }

  /** Starts a server, whose output goes to a file. */
  public Daemon start(Path log) {
    return new Daemon(Uncheck.get(builder.redirectOutput(Redirect.appendTo(log.toFile()))::start));
  }

  private Result runWith(Path output, Path errors) throws IOException {
    try {
      var process = builder.redirectOutput(output.toFile()).redirectError(errors.toFile()).start();
      try {
        process.getOutputStream().close();
        Waits.await(() -> process.waitFor(limit));
        if (process.isAlive()) {
          throw new Violation(
              "a program did not end", builder.command() + "\n" + read(output) + read(errors));
        }
        return new Result(process.exitValue(), read(output), read(errors));
      } finally {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
      }
    } finally {
      Files.delete(output);
      Files.delete(errors);
    }
  }

  private static String read(Path file) throws IOException {
    return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
  }
}
