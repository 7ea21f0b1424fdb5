package io.sampo.bench;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import io.sampo.contract.RawHttpClient;
import io.sampo.contract.SampoProcess;
import io.sampo.truth.DataSet;
import io.sampo.truth.Metric;
import io.sampo.truth.RestProtocolClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Imports a data set from a server under writes: a run that is killed halfway, one that resumes,
 * and one after the writes have stopped. Compares the target's CPU time for all three with that of
 * a plain upload. Each target is a fresh server, and is measured until it has indexed all points.
 */
final class ImportBench {
  private static final double MAX_CPU_RATIO = 1.3;
  private static final String NAME = "imported";
  private static final String PATH = "/collections/" + NAME;
  private static final Set<Metric> COSINE = Set.of(Metric.COSINE);
  private static final int BATCH = 256;
  private static final int EXIT_DIFFERENT = 9;
  private static final int EXIT_KILLED = 137;
  private static final Duration START_TIMEOUT = Duration.ofMinutes(5);
  private static final Duration WRITE_INTERVAL = Duration.ofMillis(50);

  /** Exceeds the flush interval. */
  private static final Duration SETTLE = Duration.ofSeconds(8);

  /** The JIT warm-up would add the same to both figures, and so hide their difference. */
  private static final Map<String, String> SERVER =
      Map.of("SAMPO_JAVA_OPTS", "-Xmx512m", "QDRANT__STORAGE__WARM_UP", "false");

  private ImportBench() {}

  static void run(DataSet data, Path folder) throws IOException {
    try (var source =
        SampoProcess.launched(Files.createDirectory(folder.resolve("source")), SERVER)) {
      double upload = cpuSeconds("plain upload", source, () -> upload(source, data));
      try (var target =
          SampoProcess.launched(Files.createDirectory(folder.resolve("target")), SERVER)) {
        double imported = cpuSeconds("import", target, () -> migrate(source, target, data));
        System.out.printf("import / upload: %.2f (limit %.1f)%n", imported / upload, MAX_CPU_RATIO);
        System.out.printf(
            "%,d points are equal, read without the command%n", compare(source, target));
      }
    }
  }

  private interface Load {
    void run() throws IOException;
  }

  private static double cpuSeconds(String title, SampoProcess server, Load load)
      throws IOException {
    server.awaitReady(START_TIMEOUT);
    var cpu = ServerCpu.of(server.pid());
    var before = cpu.total();
    long startNanos = System.nanoTime();
    load.run();
    double loadSeconds = (System.nanoTime() - startNanos) / 1e9;
    do {
      Waits.sleep(SETTLE);
    } while (!call(server, "GET", "", "").path("status").asText().equals("green"));
    double seconds = cpu.secondsSince(before);
    System.out.printf(
        "%s: %.0f s, %.1f CPU-s of the server, %.1f of them in the background%n",
        title, loadSeconds, seconds, cpu.backgroundSeconds());
    return seconds;
  }

  private static void upload(SampoProcess server, DataSet data) throws IOException {
    try (var client = new RestProtocolClient(server.url())) {
      client.create(NAME, COSINE, data.vectors().columns());
      for (int from = 0; from < data.size(); from += BATCH) {
        client.store(NAME, COSINE, data, from, Math.min(data.size(), from + BATCH), true);
      }
    }
  }

  private static void migrate(SampoProcess source, SampoProcess target, DataSet data)
      throws IOException {
    var stop = new AtomicBoolean();
    // Not in the common pool: Process.onExit needs that, and it may have a single thread.
    var writer =
        CompletableFuture.supplyAsync(() -> write(source, data, stop), Thread.ofPlatform()::start);
    try {
      runCommand("killed halfway", source, target, EXIT_KILLED);
      runCommand("resumed under writes", source, target, EXIT_DIFFERENT);
    } finally {
      stop.set(true);
    }
    System.out.printf("  %,d writes to the source%n", writer.join());
    runCommand("after the writes", source, target, 0, "--yes");
  }

  private static void runCommand(
      String title, SampoProcess source, SampoProcess target, int expectedExit, String... options)
      throws IOException {
    var command =
        new ProcessBuilder(
            SampoProcess.launcher().orElseThrow().toString(),
            "import",
            source.url().toString(),
            "--url",
            target.url().toString());
    command.command().addAll(List.of(options));
    command.environment().put("SAMPO_CLI_OPTS", "-Xmx256m");
    long startNanos = System.nanoTime();
    var sourceBefore = source.cpuTime();
    var process = command.redirectErrorStream(true).start();
    var output = new ArrayList<String>();
    var cpu = Duration.ZERO;
    try (var lines = process.inputReader(UTF_8)) {
      for (var line = lines.readLine(); line != null; line = lines.readLine()) {
        output.add(line);
        cpu = process.info().totalCpuDuration().orElse(cpu);
        if (expectedExit == EXIT_KILLED && line.startsWith("Pass 1: 50%")) {
          process.toHandle().destroyForcibly();
        }
      }
    }
    assertThat(process.onExit().join().exitValue()).as("%s", output).isEqualTo(expectedExit);
    System.out.printf(
        "  %s: %.0f s, %d CPU-s of the command, %d of the source%n",
        title,
        (System.nanoTime() - startNanos) / 1e9,
        cpu.toSeconds(),
        source.cpuTime().minus(sourceBefore).toSeconds());
  }

  /** Inserts, overwrites and deletes random points, and returns the number of requests. */
  private static int write(SampoProcess server, DataSet data, AtomicBoolean stop) {
    var random = new Random(1);
    int writes = 0;
    for (; !stop.get(); writes++) {
      int row = random.nextInt(data.size());
      if (writes % 3 == 0) {
        call(server, "POST", "/points/delete?wait=true", "{\"points\": [" + row + "]}");
      } else {
        call(
            server,
            "PUT",
            "/points?wait=true",
            "{\"points\": [{\"id\": %d, \"vector\": %s, \"payload\": %s}]}"
                .formatted(
                    writes % 3 == 1 ? data.size() + writes : random.nextInt(data.size()),
                    Arrays.toString(data.vectors().row(row)),
                    data.payloads().get(row)));
      }
      Waits.sleep(WRITE_INTERVAL);
    }
    return writes;
  }

  private static int compare(SampoProcess source, SampoProcess target) {
    int points = 0;
    JsonNode offset = NullNode.getInstance();
    do {
      var request =
          "{\"limit\": %d, \"with_vector\": true, \"offset\": %s}".formatted(BATCH, offset);
      var page = call(source, "POST", "/points/scroll", request);
      assertThat(page.equals(call(target, "POST", "/points/scroll", request)))
          .as("the page from %s is equal", offset)
          .isTrue();
      points += page.path("points").size();
      offset = page.path("next_page_offset");
    } while (offset.isNumber());
    return points;
  }

  private static JsonNode call(SampoProcess server, String method, String path, String body) {
    try (var client = new RawHttpClient(server.url())) {
      var response = client.send(method, PATH + path, Optional.of(body));
      assertThat(response.status()).as(response::text).isEqualTo(200);
      return DataSet.JSON.readTree(response.body()).path("result");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
