package io.sampo.build;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.spi.ToolProvider;

/**
 * Runs all compilations of one Maven build in one JVM, so that javac and Error Prone warm up once.
 *
 * <p>{@code .ci/javac} puts an argument file {@code N.request} into a directory. The server writes
 * the diagnostics to {@code N.request.log}, and then appends {@code .passed} or {@code .failed} to
 * the request's name. It exits with Maven, or when its directory is deleted.
 */
final class CompilerServer {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private CompilerServer() {}

  /** The argument is the directory of the requests. */
  static void main(String[] arguments) throws IOException, InterruptedException {
    findMaven().onExit().thenRun(() -> System.exit(0));
    var directory = Path.of(arguments[0]);
    while (Files.isDirectory(directory)) {
      try (var requests = Files.newDirectoryStream(directory, "*.request")) {
        for (var request : requests) {
          compile(request);
        }
      }
      Thread.sleep(POLL_INTERVAL);
    }
  }

  /** Returns the nearest ancestor process that is a JVM. */
  private static ProcessHandle findMaven() {
    var process = ProcessHandle.current();
    do {
      process = process.parent().orElseThrow(() -> new IllegalStateException("Maven has exited"));
    } while (!process.info().command().orElse("").endsWith("/java"));
    return process;
  }

  private static void compile(Path request) throws IOException {
    int status;
    try (var log = new PrintWriter(Files.newBufferedWriter(Path.of(request + ".log")))) {
      status = ToolProvider.findFirst("javac").orElseThrow().run(log, log, "@" + request);
    }
    Files.move(request, Path.of(request + (status == 0 ? ".passed" : ".failed")));
  }
}
