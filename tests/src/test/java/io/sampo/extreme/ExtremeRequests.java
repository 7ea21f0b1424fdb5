package io.sampo.extreme;

import io.sampo.contract.SampoProcess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Rounds of valid but extreme requests against a node with a heap of 256 MiB.
 *
 * @param requests in all rounds together
 * @param seed of the first round; each further round takes the next number
 * @param isVerbose whether to print every request with its outcome
 */
public record ExtremeRequests(int requests, int rounds, long seed, boolean isVerbose) {
  private static final Map<String, String> SMALL_HEAP = Map.of("SAMPO_JAVA_OPTS", "-Xmx256m");

  /** Runs all rounds with a node in that folder, prints their results and returns the faults. */
  public List<String> run(Path folder) {
    return reports(folder).stream().flatMap(report -> report.faults().stream()).toList();
  }

  List<Report> reports(Path folder) {
    var reports = new ArrayList<Report>();
    try (var server = SampoProcess.start(folder, SMALL_HEAP)) {
      boolean canContinue = true;
      for (int round = 0; round < rounds && canContinue; round++) {
        var report = new Report(isVerbose);
        long start = System.nanoTime();
        canContinue = new Round(server, seed + round, report).run(requestsPerRound());
        print(seed + round, report, (System.nanoTime() - start) / 1e9, folder);
        reports.add(report);
      }
    }
    return reports;
  }

  private int requestsPerRound() {
    return Math.ceilDiv(requests, rounds);
  }

  private void print(long roundSeed, Report report, double seconds, Path folder) {
    System.out.printf("Seed %d, %.0f s: %s%n", roundSeed, seconds, report.summary());
    if (!report.faults().isEmpty()) {
      report.faults().forEach(fault -> System.out.println("  " + fault));
      System.out.printf(
          "  The node's log and data are in %s. To repeat this round:%n"
              + "  ./dev faults malformed --bodies 0 --extreme %d --seeds 1 --seed %d%n",
          folder, requestsPerRound(), roundSeed);
    }
  }
}
