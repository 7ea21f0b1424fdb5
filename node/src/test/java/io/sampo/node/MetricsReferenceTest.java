package io.sampo.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the metrics reference, the alert rules and the dashboard against what a node exports. */
class MetricsReferenceTest {

  private static final Path MONITORING = Path.of("../k8s/monitoring");

  private static String scrape = "";

  @BeforeAll
  static void scrapeAllMetrics(@TempDir Path folder) throws Exception {
    scrape = FullScrape.of(folder);
  }

  @Test
  void theReferenceIsCurrent() throws IOException {
    GeneratedPage.assertCurrent(
        "metrics.md",
        "\n## Sampo's metrics\n\n" + table(true) + "\n## Qdrant's metrics\n\n" + table(false));
  }

  @Test
  void theScrapeHasEveryMetricInTheSources() throws IOException {
    var declared = new TreeSet<String>();
    for (var sources : sourceDirectories()) {
      try (var files = Files.walk(sources)) {
        for (var file :
            files.filter(path -> path.toString().matches(".*Metrics\\w*\\.java")).toList()) {
          declared.addAll(
              find(
                  "\\.(?:gauge|counter|timer|histogram)\\(\\s*\"(\\w+)\",",
                  Files.readString(file)));
        }
      }
    }
    assertThat(declared).isNotEmpty().isSubsetOf(names());
  }

  private static List<Path> sourceDirectories() throws IOException {
    try (var modules = Files.walk(Path.of(".."), 2)) {
      return modules
          .map(module -> module.resolve("src/main/java"))
          .filter(Files::isDirectory)
          .toList();
    }
  }

  @Test
  void rulesAndDashboardUseOnlyExportedMetrics() throws IOException {
    for (var file : List.of("alerts.yaml", "dashboard.json")) {
      var used =
          find(
              "\\b(\\w+?)(?:_bucket|_sum|_count)?\\{job=",
              Files.readString(MONITORING.resolve(file)));
      used.remove("up");
      assertThat(used).isNotEmpty().isSubsetOf(names());
    }
  }

  /** The Prometheus Operator sets all of these on a target, but only the last is the metric's. */
  @Test
  void theServiceMonitorKeepsTheLabelsOfMetricsAndTargets() throws IOException {
    assertThat(MONITORING.resolve("../chart/templates/servicemonitor.yaml"))
        .content()
        .contains("honorLabels: true");
    assertThat(find("[{,](job|instance|namespace|service|pod|container|endpoint)=", scrape))
        .containsExactly("endpoint");
  }

  @Test
  void everyAlertHasARunbookAndAUnitTest() throws IOException {
    assertThat(find("alert: (\\w+)", Files.readString(MONITORING.resolve("alerts.yaml"))))
        .isNotEmpty()
        .isEqualTo(
            find("`(Sampo\\w+)`", Files.readString(Path.of("../docs/operations/monitoring.md"))))
        .isEqualTo(
            find("alertname: (\\w+)", Files.readString(MONITORING.resolve("alerts.test.yaml"))));
  }

  @Test
  void processMetricsAreInBaseUnits() {
    double cpuSeconds =
        ProcessHandle.current().info().totalCpuDuration().orElseThrow().toMillis() / 1000.0;
    assertThat(value("sampo_cpu_seconds_total")).isBetween(cpuSeconds / 100, cpuSeconds + 1);
    assertThat(value("sampo_heap_used_bytes")).isBetween(1e6, value("sampo_heap_max_bytes"));
  }

  private static double value(String name) {
    return Double.parseDouble(find("\n" + name + " (.*)", scrape).first());
  }

  private static SortedSet<String> names() {
    return find("# TYPE (\\w+)", scrape);
  }

  private static String table(boolean own) {
    return names().stream()
        .filter(name -> name.startsWith("sampo_") == own)
        .map(MetricsReferenceTest::row)
        .collect(
            Collectors.joining(
                "", "| Name | Type | Labels | Description |\n|---|---|---|---|\n", ""));
  }

  private static String row(String name) {
    var labels = find("(\\w+)=\"", find("\n" + name + "(?:_count)?(\\{.*)", scrape).toString());
    return "| `%s` | %s | %s | %s |\n"
        .formatted(
            name,
            find("# TYPE " + name + " (.*)", scrape).first(),
            labels.stream().map("`%s`"::formatted).collect(Collectors.joining(", ")),
            find("# HELP " + name + " (.*)", scrape).first());
  }

  private static SortedSet<String> find(String regex, String text) {
    return Pattern.compile(regex)
        .matcher(text)
        .results()
        .map(found -> found.group(1))
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
