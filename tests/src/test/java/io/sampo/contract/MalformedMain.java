package io.sampo.contract;

import io.sampo.extreme.ExtremeRequests;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;

/**
 * {@code ./dev faults malformed}: sends {@link MalformedRequests} and then {@link ExtremeRequests},
 * each to a node of its own. Exits with 1 if either finds a fault.
 */
public final class MalformedMain {
  static final Map<String, String> SMALL = Map.of("SAMPO_JAVA_OPTS", "-Xmx512m");

  /** Every restart costs a new JIT warm-up, so a long run has long rounds. */
  private static final int REQUESTS_PER_ROUND = 50_000;

  private MalformedMain() {}

  public static void main(String[] args) throws IOException {
    int bodies = 10_000;
    int extreme = 20_000;
    int rounds = 0;
    long seed = 1;
    var only = "";
    boolean isVerbose = false;
    for (int i = 0; i < args.length; i++) {
      switch (args[i]) {
        case "--bodies" -> bodies = Integer.parseInt(args[++i]);
        case "--extreme" -> extreme = Integer.parseInt(args[++i]);
        case "--rounds" -> rounds = Integer.parseInt(args[++i]);
        case "--seed" -> seed = Long.parseLong(args[++i]);
        case "--only" -> only = args[++i];
        case "--verbose" -> isVerbose = true;
        default -> throw new IllegalArgumentException("unknown argument " + args[i]);
      }
    }
    int faults = bodies > 0 ? sendMalformed(bodies, seed, only) : 0;
    if (extreme > 0 && only.isEmpty()) {
      int roundCount = rounds > 0 ? rounds : Math.max(2, extreme / REQUESTS_PER_ROUND);
      var requests = new ExtremeRequests(extreme, roundCount, seed, isVerbose);
      faults += requests.run(Files.createTempDirectory("extreme")).size();
    }
    System.out.println(faults + " faults");
    if (faults > 0) {
      System.exit(1);
    }
  }

  /** Returns the number of faults. */
  private static int sendMalformed(int bodies, long seed, String only) throws IOException {
    try (var server = SampoProcess.start(Files.createTempDirectory("malformed"), SMALL);
        var requests = new MalformedRequests(server.url(), server.grpcPort(), seed)) {
      for (var kind : requests.run(bodies, only)) {
        System.out.printf(
            "%-60s %8d requests, slowest %5d ms%n",
            kind.kind(), kind.requests(), kind.slowestMillis());
      }
      requests.faults().forEach(System.out::println);
      return requests.faults().size();
    }
  }
}
