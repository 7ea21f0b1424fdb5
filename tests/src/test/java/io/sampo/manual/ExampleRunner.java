package io.sampo.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.wire.FreePortAllocator;
import io.sampo.contract.SampoProcess;
import io.sampo.harness.Program;
import io.sampo.manual.Page.Example;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Runs the code blocks of pages as written, except that Sampo's ports become free ones. */
final class ExampleRunner {
  private static final Pattern PORT = Pattern.compile("\\b633\\d\\b");

  /** The commands that run a block as a program, by the block's language. */
  private static final Map<String, List<String>> INTERPRETERS =
      new TreeMap<>(
          Map.of(
              "python", List.of(System.getenv().getOrDefault("PYTHON", "python3")),
              "java",
                  List.of(
                      Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                      "-XX:TieredStopAtLevel=1",
                      "--source=17",
                      "--class-path",
                      System.getProperty("java.class.path"))));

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

  /** Runs examples in {@code directory}, with the server's ports in place of 6333 and 6334. */
  ExampleRunner(Path directory, SampoProcess server) {
    this(directory, server.httpPort());
    ports.put("6334", server.grpcPort());
  }

  /** Runs a page's shell blocks and then its programs, and checks the results that it shows. */
  void run(String name) throws IOException {
    var page = Page.read(Page.ROOT.resolve(name));
    assertThat(hasExamples(page)).as("%s has examples", name).isTrue();
    if (!page.examples("sh").isEmpty()) {
      runShell(name);
    }
    runPrograms(name);
  }

  /** Runs each Python and Java block of a page, and checks the results that the page shows. */
  void runPrograms(String name) throws IOException {
    var page = Page.read(Page.ROOT.resolve(name));
    for (var interpreter : INTERPRETERS.entrySet()) {
      for (var example : page.examples(interpreter.getKey())) {
        ShownResult.check(example, execute(interpreter.getValue(), example.code()));
      }
    }
  }

  static boolean hasExamples(Page page) {
    return !page.examples("sh").isEmpty()
        || INTERPRETERS.keySet().stream().anyMatch(language -> !page.examples(language).isEmpty());
  }

  /** Runs only the first shell block of a page, and checks the result that the page shows. */
  void runFirstShellBlock(String page) throws IOException {
    runShell(examples("sh", page).subList(0, 1));
  }

  /** Runs the pages' shell blocks in one shell, and checks the results that the pages show. */
  void runShell(String... pages) throws IOException {
    runShell(examples("sh", pages));
  }

  private void runShell(List<Example> examples) throws IOException {
    var script = new StringBuilder(SHELL_PRELUDE);
    for (int i = 0; i < examples.size(); i++) {
      script.append("{\n%s} >\"$OUTPUTS/%d.out\"\n".formatted(examples.get(i).code(), i));
    }
    execute(List.of("bash"), script.toString());
    for (int i = 0; i < examples.size(); i++) {
      ShownResult.check(examples.get(i), directory.resolve(i + ".out"));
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

  /** Runs a program, which must succeed, and returns the file with its standard output. */
  private Path execute(List<String> interpreter, String code) throws IOException {
    var script = Files.writeString(directory.resolve("examples"), withFreePorts(code));
    var output =
        Program.of(interpreter, script)
            .in(directory)
            .apart()
            .with("PATH", Page.ROOT.resolve("bin") + ":" + System.getenv("PATH"))
            .with("OUTPUTS", directory)
            .with("no_proxy", "*")
            .with("SAMPO_URL", withFreePorts("http://localhost:6333"))
            .with("SAMPO_BUILD", "never")
            .with("SAMPO_JAVA_OPTS", "-Xmx256m -XX:TieredStopAtLevel=1")
            .succeed();
    return Files.writeString(directory.resolve("examples.out"), output);
  }

  private String withFreePorts(String code) {
    return PORT.matcher(code)
        .replaceAll(
            port -> ports.computeIfAbsent(port.group(), _ -> FreePortAllocator.next()).toString());
  }
}
