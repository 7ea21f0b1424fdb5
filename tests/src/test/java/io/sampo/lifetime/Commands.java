package io.sampo.lifetime;

import io.sampo.contract.SampoProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Runs {@code sampo} commands against the first peer, in its folder. */
final class Commands {
  private Commands() {}

  /** Runs a command, and again if it fails during an outage. */
  static void run(Life life, String... arguments) {
    while (true) {
      life.recover();
      int epoch = life.outages.awaitCalm().epoch();
      var error = errorOf(life.servers, List.of(arguments), life.newName() + ".log");
      life.client.note(
          "sampo " + String.join(" ", arguments) + error.map(_ -> " -> failed").orElse(""));
      if (error.isEmpty()) {
        return;
      }
      if (!life.outages.happenedSince(epoch)) {
        throw new Violation("sampo " + arguments[0] + " failed", error.get());
      }
    }
  }

  private static Optional<String> errorOf(Servers servers, List<String> arguments, String log) {
    var command = new ArrayList<>(List.of(SampoProcess.launcher().orElseThrow().toString()));
    command.addAll(arguments);
    var output = servers.folder(0).resolve(log);
    var builder = new ProcessBuilder(command).directory(servers.folder(0).toFile());
    builder.redirectErrorStream(true).redirectOutput(output.toFile());
    builder.environment().put("SAMPO_BUILD", "never");
    builder.environment().put("SAMPO_URL", servers.url(0).toString());
    builder.environment().put("SAMPO_API_KEY", Tokens.KEY);
    try {
      var process = builder.start();
      if (!process.waitFor(Waits.LIMIT)) {
        process.destroyForcibly();
        return Optional.of("it did not end: " + Files.readString(output));
      }
      return Waits.unless(process.exitValue() == 0, Files.readString(output));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      throw Waits.interrupted(e);
    }
  }
}
