package io.sampo.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.contract.SampoProcess;
import io.sampo.harness.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the commands behind the published figures. Needs Python with qdrant-client. */
@Tag("long")
class FootprintTest {

  @TempDir private Path folder;

  @Test
  void savesEveryKindOfRequestAlthoughARivalFails() throws Exception {
    var file = folder.resolve("results.json").toString();

    var run =
        bench(
            "footprint",
            "kinds",
            "--data=tests/src/test/resources/wordnet",
            "--rival=broken=/bin/false",
            "--time-scale=0.001",
            "--json=" + file);
    var report = bench("report", file).output();

    assertThat(run.code()).as(run.output()).isOne();
    assertThat(report)
        .as(run.output())
        .contains("- broken failed: ")
        .doesNotContain("this build failed");
    // A row has the CPU time, nothing of the rival, and perhaps a recall, which a scan makes 1.
    var kinds = report.substring(report.indexOf("| CPU ms per request")).lines().toList();
    assertThat(kinds).filteredOn(row -> row.matches(".*\\d \\| - \\| - \\|.*")).hasSize(40);
    assertThat(kinds).filteredOn(row -> row.endsWith("| 1.00 / - |")).hasSize(23);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "tenant_collections",
        "tenant_keys",
        "reopen",
        "expiry",
        "expiry_disk",
        "fork",
        "archive",
        "election",
        "restart",
        "reshard",
        "shards",
        "replicas",
        "quantized",
        "neighbours",
        "trickle",
        "stream",
        "rush",
        "overwrites",
        "writes",
        "quiet",
        "first_searches",
        "aging",
        "sparse",
        "chunks",
        "tokens",
        "learned_sparse",
        "datatypes",
        "chores",
        "tiny"
      })
  void smallTrialReportsFigures(String scenario) throws Exception {
    var run = trial(scenario, "--points=1000", "--tenants=10");

    assertThat(run.code()).as(run.output()).isZero();
    assertThat(run.output()).contains("| Figure | this build |");
  }

  @Test
  void scenariosShareOneLoadAndLaterRunsStartFromIt() throws Exception {
    var loads = folder.resolve("loads");

    var first = trial("filters", "scarce", "--limit-by=none", "--keep=" + loads);
    var later = trial("curve", "--storage=" + loads.resolve("this-build-1274x384"));

    assertThat(first.code()).as(first.output()).isZero();
    assertThat(first.output())
        .containsOnlyOnce("| load and index: CPU s |")
        .contains("| on disk, no filter: KB read, most |");
    // So few points are scanned, so the server and the brute force must agree on every filter.
    assertThat(first.output().lines())
        .filteredOn(row -> row.matches("\\| (shared|new|far|defaults).*: recall \\| 1\\.00 \\|"))
        .hasSize(30);
    assertThat(later.code()).as(later.output()).isZero();
    assertThat(later.output())
        .contains("| top 100, recall 0.99: CPU ms |")
        .doesNotContain("load and index");
  }

  @Test
  void unitTestsOfTheHarnessPass() throws Exception {
    var python = System.getenv().getOrDefault("PYTHON", "python3");

    var run =
        run(List.of(python, "-B", "-m", "unittest", "footprint.test_units", "footprint.test_page"));

    assertThat(run.code()).as(run.output()).isZero();
  }

  @Test
  void summarizesTheReadsThatBothServersServed() throws Exception {
    var file =
        Files.writeString(
            folder.resolve("results.json"),
            """
            [{"scenario": "kinds", "data": "few points", "options": {}, "servers": {
              "own": {"figures": {"top 10: CPU ms": 1.0, "facet: CPU ms": 4.0, "mmr: CPU ms": 9.0,
                                  "delete 1: CPU ms": 3.0}},
              "rival": {"figures": {"top 10: CPU ms": 8.0, "facet: CPU ms": 2.0,
                                    "delete 1: CPU ms": 1.0}}}}]
            """);

    assertThat(bench("report", file.toString()).output())
        .contains("| top 10 | 1.00 | 8.00 | 0.125 |")
        .contains("| mmr | 9.00 | - | - |")
        .contains("| rival | 0.500 | 1 of 2 | 2.00 (facet) | 3.00 (delete 1) |");
  }

  private Program.Result trial(String... arguments) throws Exception {
    var all = new ArrayList<>(List.of("footprint"));
    all.addAll(List.of(arguments));
    all.addAll(List.of("--data=tests/src/test/resources/wordnet", "--time-scale=0.005"));
    return bench(all.toArray(String[]::new));
  }

  private static Program.Result bench(String... arguments) {
    return run(List.of(SampoProcess.inTree("dev").toString(), "bench"), arguments);
  }

  private static Program.Result run(List<String> command, String... more) {
    return Program.of(command, List.of(more))
        .with("SAMPO_BUILD", "never")
        .with("QDRANT__STORAGE__WARM_UP", false)
        .run();
  }
}
