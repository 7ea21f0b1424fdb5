package io.sampo.fault;

import io.sampo.contract.BadRequests;
import io.sampo.harness.InternalErrors;
import io.sampo.harness.Options;
import io.sampo.junit.process.Shell;
import io.sampo.lifetime.Lifetime;
import io.sampo.peers.LocalCluster;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Predicate;
import picocli.CommandLine;

/**
 * {@code ./dev faults KIND}: runs one kind of random test, and exits with 1 if it finds a fault.
 */
public final class FaultRunner {
  private FaultRunner() {}

  public static void main(String[] arguments) throws IOException {
    try {
      System.exit(run(Options.parse(arguments)) ? 0 : 1);
    } catch (CommandLine.PicocliException e) {
      System.err.println(e.getMessage() + "; see ./dev faults --help");
      System.exit(2);
    }
  }

  private static boolean run(Options options) throws IOException {
    var folder = Files.createTempDirectory("sampo-faults");
    System.out.println("The files of the servers and of any failure are in " + folder);
    var summary = new StringWriter();
    var out = new PrintWriter(summary);
    boolean passed =
        switch (options.kind) {
          case LIFETIME, READS -> Lifetime.run(options, folder);
          case SOAK, HISTORY, OPERATOR, HEALTH, CALM -> new Soak(options, folder, out).run();
          case MIXED ->
              onBothBuilds(
                  options, folder, cluster -> new MixedBuilds(cluster).run(options.seed()));
          case UPGRADE -> onBothBuilds(options, folder, RollingUpgrade::run);
          case MALFORMED -> BadRequests.run(options, folder);
        };
    // The previous release responds with 500 to any outage.
    if (options.launcher.isEmpty()) {
      var internal = InternalErrors.drain();
      internal.forEach(out::println);
      passed &= internal.isEmpty();
    }
    System.out.println(summary + (passed ? "No violation" : "FAILED"));
    if (options.report.isPresent()) {
      Files.writeString(options.report.get(), summary.toString());
    }
    if (passed) {
      Shell.delete(folder);
    }
    return passed;
  }

  /** Runs a test on three unstarted peers of the released build. */
  private static boolean onBothBuilds(Options options, Path folder, Predicate<LocalCluster> test) {
    Options.require(options.launcher.isPresent(), "--launcher must name the released build");
    try (var cluster = LocalCluster.direct(folder, 3)) {
      cluster.peers().forEach(peer -> peer.process().launcher(options.launcher.orElseThrow()));
      return test.test(cluster);
    }
  }
}
