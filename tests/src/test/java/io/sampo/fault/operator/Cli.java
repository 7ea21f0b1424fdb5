package io.sampo.fault.operator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.sampo.contract.SampoProcess;
import io.sampo.peers.RequestOutcome;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Runs {@code sampo} commands as processes, one at a time, with their output in a folder. */
record Cli(Path folder) {
  private static final int LIMIT_MINUTES = 5;
  private static final ObjectMapper JSON = new ObjectMapper();

  record Result(int code, String output, String errors) {
    /** Returns the output of {@code --json}, or a missing node after an error. */
    JsonNode json() {
      try {
        return JSON.readTree(output);
      } catch (IOException e) {
        throw new UncheckedIOException(output, e);
      }
    }

    @Override
    public String toString() {
      return "exit code %d, %s".formatted(code, (output + errors).strip().replace('\n', ' '));
    }
  }

  /** Runs a command against a machine, with {@code --json}. Its words are separated by spaces. */
  Result run(Machine asked, String command) {
    return run(List.of((command + " --json --url " + asked.peer.process().url()).split(" ")));
  }

  Result run(List<String> arguments) {
    var command = new ArrayList<>(arguments);
    command.addFirst(SampoProcess.launcher().orElseThrow().toString());
    var output = folder.resolve("command.out");
    var errors = folder.resolve("command.err");
    var builder =
        new ProcessBuilder(command).redirectOutput(output.toFile()).redirectError(errors.toFile());
    builder.environment().put("SAMPO_BUILD", "never");
    Optional.ofNullable(System.getProperty(RequestOutcome.API_KEY_PROPERTY))
        .ifPresent(key -> builder.environment().put("SAMPO_API_KEY", key));
    try {
      var process = builder.start();
      try {
        if (!process.waitFor(LIMIT_MINUTES, TimeUnit.MINUTES)) {
          throw new Violation(Violation.Kind.STUCK, "sampo " + arguments + " does not end");
        }
        return new Result(process.exitValue(), Files.readString(output), Files.readString(errors));
      } finally {
        process.destroyForcibly();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }
}
