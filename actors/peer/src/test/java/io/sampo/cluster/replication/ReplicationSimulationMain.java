package io.sampo.cluster.replication;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.EnumSet;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/**
 * {@code ./dev sim replicas|resharding [--seeds N] [--from S] [--trace yes] [--without GUARD]}:
 * runs the replication or resharding simulation for many seeds and prints the failing ones. {@code
 * --without} disables a {@link SafetyMechanism}.
 */
public final class ReplicationSimulationMain {
  private static final String USAGE =
      "dev sim replicas|resharding [--seeds N] [--from S] [--trace yes] [--without GUARD]";

  private ReplicationSimulationMain() {}

  public static void main(String[] arguments) {
    long from = 1;
    int seeds = 1000;
    boolean trace = false;
    var lacking = EnumSet.noneOf(SafetyMechanism.class);
    for (int i = 1; i < arguments.length; i += 2) {
      var value = i + 1 < arguments.length ? arguments[i + 1] : "";
      switch (arguments[i]) {
        case "--seeds" -> seeds = Integer.parseInt(value);
        case "--from" -> from = Long.parseLong(value);
        case "--trace" -> trace = value.equals("yes");
        case "--without" -> lacking.add(SafetyMechanism.valueOf(value));
        default -> throw new IllegalArgumentException(USAGE);
      }
    }
    ((Logger) LoggerFactory.getLogger("io.sampo")).setLevel(trace ? Level.INFO : Level.OFF);
    int failures = 0;
    var all = SimulationCounts.NONE;
    Consumer<String> lines = trace ? System.out::println : null;
    long began = System.nanoTime();
    for (long seed = from; seed < from + seeds; seed++) {
      try {
        all =
            all.plus(
                arguments[0].equals("resharding")
                    ? new ReshardingSimulation(seed, lacking, lines).run()
                    : new ReplicationSimulation(seed, lacking, lines).run());
      } catch (AssertionError | RuntimeException e) {
        failures++;
        System.out.printf("seed %d: %s%n", seed, e.getMessage());
        if (trace) {
          var text = new StringWriter();
          e.printStackTrace(new PrintWriter(text));
          System.out.println(text);
        }
      }
    }
    System.out.printf(
        "%d seeds, %d failed, %.1f s; %s%n",
        seeds, failures, (System.nanoTime() - began) / 1e9, all);
    System.exit(failures == 0 ? 0 : 1);
  }
}
