package io.sampo.lifetime;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import io.sampo.harness.Options;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.commons.io.function.Uncheck;

/** The failures of a run's seeds, and the errors of its servers. Thread-safe. */
final class Results {
  static final int MAX_PRINTED_LINES = 40;
  private static final int WIDTH = 400;

  private final Path folder;
  private final Map<String, Set<Long>> seedsByKind = new TreeMap<>();
  private final List<String> reports = new ArrayList<>();
  private final List<String> errors = new ArrayList<>();

  Results(Path folder) {
    this.folder = folder;
  }

  void add(Failure failure) {
    add(failure.plan().seed(), failure.kind(), failure.summary(), failure.report());
  }

  /** Prints a seed's first failure of each kind, and adds its report to the seed's file. */
  synchronized void add(long seed, String kind, String summary, String report) {
    if (seedsByKind.computeIfAbsent(kind, _ -> new TreeSet<>()).add(seed)) {
      print(summary);
      write("seed-" + seed, report);
      reports.add(report);
    }
  }

  /** Adds the errors in the peers' logs. No step or outage is a reason for one. */
  synchronized void addErrors(Servers servers) {
    errors.addAll(servers.cluster.logged("Z ERROR "));
  }

  Path write(String name, String text) {
    return Uncheck.get(
        () -> Files.writeString(folder.resolve(name + ".txt"), text, CREATE, APPEND));
  }

  /** Prints the failures by kind, and the errors. Returns true if there are none. */
  synchronized boolean summarize() {
    seedsByKind.forEach((kind, seeds) -> print(kind + ": seeds " + seeds));
    errors.stream().limit(MAX_PRINTED_LINES).forEach(line -> print("Logged: " + line));
    return reports.isEmpty() && errors.isEmpty();
  }

  /** Fails a test with the whole reports. */
  synchronized void assertNone(Options options) {
    assertThat(Iterables.concat(reports, errors))
        .as("%s; the logs are in %s", options.commandFor(options.kind, options.seed()), folder)
        .isEmpty();
  }

  /** Shortens a line in its middle, since a request's status is at its end. */
  static void print(String line) {
    System.out.println(
        line.length() <= WIDTH
            ? line
            : line.substring(0, WIDTH * 3 / 4) + " … " + line.substring(line.length() - WIDTH / 4));
  }
}
