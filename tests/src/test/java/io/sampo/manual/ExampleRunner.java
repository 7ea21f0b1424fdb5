package io.sampo.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.sampo.cluster.wire.FreePortAllocator;
import io.sampo.manual.Page.Example;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** Runs the code blocks of pages as written, except that Sampo's ports become free ones. */
final class ExampleRunner {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Pattern PORT = Pattern.compile("\\b633\\d\\b");
  private static final int TIMEOUT_MINUTES = 10;

  /** The manual rounds scores to three decimals. */
  private static final double TOLERANCE = 0.001;

  /** Makes every failed command or request fatal, and stops the servers that an example starts. */
  private static final String SHELL_PRELUDE =
      """
      set -euo pipefail
      curl() { command curl --silent --show-error --fail "$@"; }
      trap 'kill -9 $(jobs -p) 2>/dev/null || true; wait' EXIT
      set -x
      """;

  private final Path directory;
  private final Map<String, Integer> ports = new HashMap<>();

  /** Runs examples in {@code directory}, with {@code httpPort} in place of 6333. */
  ExampleRunner(Path directory, int httpPort) {
    this.directory = directory;
    ports.put("6333", httpPort);
  }

  /** Runs the pages' shell blocks in one shell, and checks the responses that the pages show. */
  void runShell(String... pages) throws IOException, InterruptedException {
    var examples = examples("sh", pages);
    var script = new StringBuilder(SHELL_PRELUDE);
    for (int i = 0; i < examples.size(); i++) {
      script.append("{\n%s} >\"$OUTPUTS/%d.out\"\n".formatted(examples.get(i).code(), i));
    }
    run("bash", script.toString());
    for (int i = 0; i < examples.size(); i++) {
      var example = examples.get(i);
      if (example.expectedJson() != null) {
        var response = lastResponse(directory.resolve(i + ".out"));
        var context = example.code() + "returned " + response;
        assertContains(response, JSON.readTree(example.expectedJson()), context);
      }
    }
  }

  void runPython(String page) throws IOException, InterruptedException {
    for (var example : examples("python", page)) {
      run(System.getenv().getOrDefault("PYTHON", "python3"), example.code());
    }
  }

  private static List<Example> examples(String language, String... pages) {
    var all = new ArrayList<Example>();
    for (var page : pages) {
      var examples = Page.read(Page.ROOT.resolve(page)).examples(language);
      assertThat(examples).as("%s blocks in %s", language, page).isNotEmpty();
      all.addAll(examples);
    }
    return all;
  }

  private void run(String interpreter, String code) throws IOException, InterruptedException {
    var script = Files.writeString(directory.resolve("examples"), withFreePorts(code));
    var log = directory.resolve("examples.log");
    var builder =
        new ProcessBuilder(interpreter, script.toString())
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    var environment = builder.environment();
    environment.put("PATH", Page.ROOT.resolve("bin") + ":" + environment.get("PATH"));
    environment.put("OUTPUTS", directory.toString());
    environment.put("no_proxy", "*");
    environment.put("SAMPO_BUILD", "never");
    environment.put("SAMPO_JAVA_OPTS", "-Xmx256m -XX:TieredStopAtLevel=1");
    var process = builder.start();
    try {
      process.getOutputStream().close();
      boolean passed =
          process.waitFor(TIMEOUT_MINUTES, TimeUnit.MINUTES) && process.exitValue() == 0;
      assertThat(passed).withFailMessage("An example failed:%n%s", Files.readString(log)).isTrue();
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
  }

  private String withFreePorts(String code) {
    return PORT.matcher(code)
        .replaceAll(
            port -> ports.computeIfAbsent(port.group(), _ -> FreePortAllocator.next()).toString());
  }

  private static JsonNode lastResponse(Path output) throws IOException {
    try (var responses = JSON.readerFor(JsonNode.class).<JsonNode>readValues(output.toFile())) {
      return responses.readAll().getLast();
    }
  }

  /** Compares two JSON values, allowing fields that {@code expected} omits. */
  private static void assertContains(JsonNode actual, JsonNode expected, String context) {
    assertThat(actual.getNodeType()).as(context).isEqualTo(expected.getNodeType());
    if (expected.isObject()) {
      expected.forEachEntry((name, value) -> assertContains(actual.path(name), value, context));
    } else if (expected.isArray()) {
      assertThat(actual.size()).as(context).isEqualTo(expected.size());
      for (int i = 0; i < expected.size(); i++) {
        assertContains(actual.path(i), expected.path(i), context);
      }
    } else if (expected.isNumber()) {
      assertThat(actual.asDouble()).as(context).isCloseTo(expected.asDouble(), within(TOLERANCE));
    } else {
      assertThat(actual.asText()).as(context).isEqualTo(expected.asText());
    }
  }
}
