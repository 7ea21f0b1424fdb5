package io.sampo.contract;

import io.sampo.extreme.ExtremeRequests;
import io.sampo.harness.Options;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * {@code ./dev faults malformed}: sends {@link MalformedRequests} and then {@link ExtremeRequests},
 * each to a node of its own.
 */
public final class BadRequests {
  static final Map<String, String> SMALL = Map.of("SAMPO_JAVA_OPTS", "-Xmx512m");

  /** Every restart costs a new JIT warm-up, so a long run has long rounds. */
  private static final int REQUESTS_PER_ROUND = 50_000;

  private BadRequests() {}

  /** Returns true if neither finds a fault. */
  public static boolean run(Options options, Path folder) throws IOException {
    var faults = new ArrayList<String>();
    if (options.bodies > 0) {
      faults.addAll(sendMalformed(options, folder.resolve("malformed")));
    }
    if (options.extreme > 0 && options.only.isEmpty()) {
      int rounds = options.seeds.orElse(Math.max(2, options.extreme / REQUESTS_PER_ROUND));
      var requests =
          new ExtremeRequests(options.extreme, rounds, options.seed(), options.isVerbose);
      faults.addAll(requests.run(folder.resolve("extreme")));
    }
    return faults.isEmpty();
  }

  private static List<String> sendMalformed(Options options, Path folder) throws IOException {
    try (var server = SampoProcess.start(folder, SMALL);
        var requests = new MalformedRequests(server.url(), server.grpcPort(), options.seed())) {
      for (var kind : requests.run(options.bodies, String.join(",", options.only))) {
        System.out.printf(
            "%-60s %8d requests, slowest %5d ms%n",
            kind.kind(), kind.requests(), kind.slowestMillis());
      }
      requests.faults().forEach(System.out::println);
      return requests.faults();
    }
  }
}
