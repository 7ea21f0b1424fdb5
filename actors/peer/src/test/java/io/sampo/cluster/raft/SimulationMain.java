package io.sampo.cluster.raft;

import io.sampo.cluster.raft.MembershipSimulation.Guard;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * {@code ./dev sim [raft|membership] [--seeds N] [--from S] [--steps N] [--trace yes] [--without
 * GUARD]}: runs {@link RaftSimulation}, {@link MembershipSimulation} or both for many seeds, and
 * prints the failing ones. With a guard disabled, it stops at the first.
 */
public final class SimulationMain {
  private static final String USAGE =
      "dev sim [raft|membership] [--seeds N] [--from S] [--steps N] [--trace yes]"
          + " [--without GUARD]";

  private static final int SEEDS_PER_REPORT = 500;

  private final Map<String, Long> counts = new TreeMap<>();
  private long from = 1;
  private int seeds = 1000;
  private int steps = RaftSimulation.STEPS;
  private @Nullable Consumer<String> lines;
  private String without = "";

  private SimulationMain() {}

  public static void main(String[] arguments) {
    var part = arguments.length > 0 && !arguments[0].startsWith("--") ? arguments[0] : "";
    var main = new SimulationMain();
    for (int i = part.isEmpty() ? 0 : 1; i < arguments.length; i += 2) {
      main.set(arguments[i], i + 1 < arguments.length ? arguments[i + 1] : "");
    }
    if (part.isEmpty() && !main.without.isEmpty()) {
      part = main.membershipGuard().isPresent() ? "membership" : "raft";
    }
    int failures =
        switch (part) {
          case "raft" -> main.run(part, main::raft);
          case "membership" -> main.run(part, main::membership);
          case "" -> main.run("raft", main::raft) + main.run("membership", main::membership);
          default -> throw new IllegalArgumentException(USAGE);
        };
    System.exit(failures == 0 ? 0 : 1);
  }

  private void set(String option, String value) {
    switch (option) {
      case "--seeds" -> seeds = Integer.parseInt(value);
      case "--from" -> from = Long.parseLong(value);
      case "--steps" -> steps = Integer.parseInt(value);
      case "--trace" -> lines = value.equals("yes") ? System.out::println : null;
      case "--without" -> without = value;
      default -> throw new IllegalArgumentException(USAGE);
    }
  }

  private Optional<Guard> membershipGuard() {
    return Guard.ALL.stream().filter(guard -> guard.name().equals(without)).findFirst();
  }

  /** Returns the number of failed seeds. */
  private int run(String name, LongFunction<Optional<String>> simulation) {
    counts.clear();
    int failures = 0;
    long beganNanos = System.nanoTime();
    long seed = from;
    for (; seed < from + seeds && (without.isEmpty() || failures == 0); seed++) {
      var violation = simulation.apply(seed);
      if (violation.isPresent()) {
        failures++;
        System.out.printf("seed %d: %s --trace yes%n", seed, violation.get());
      }
      if (seed > from && (seed - from) % SEEDS_PER_REPORT == 0) {
        System.out.printf("%s: %d seeds so far%n", name, seed - from);
      }
    }
    System.out.printf(
        "%s: %d seeds, %d failed, %.1f s%n  %s%n",
        name, seed - from, failures, (System.nanoTime() - beganNanos) / 1e9, counts);
    return failures;
  }

  private Optional<String> raft(long seed) {
    var bug =
        without.isEmpty()
            ? RaftSimulation.InjectedBug.NOTHING
            : RaftSimulation.InjectedBug.without(without);
    var report = new RaftSimulation(seed, steps, bug, lines).run();
    report.guarded().forEach((guard, hits) -> count("mended by " + guard, hits));
    if (seeds == 1) {
      System.out.println(report.summary());
    }
    return report.violation().map(what -> "%s%n  again: %s".formatted(what, report.command()));
  }

  private Optional<String> membership(long seed) {
    var guards = without.isEmpty() ? Guard.ALL : Guard.valueOf(without).others();
    var report = new MembershipSimulation(seed, guards, lines).run();
    count("removals", report.removals());
    count("forked members", report.forks());
    count("wipes", report.wipes());
    count("crashes", report.crashes());
    count("regrowths from one peer", report.regrowths());
    var option = without.isEmpty() ? "" : " --without " + without;
    return report
        .violation()
        .map(what ->
            "%s%n  again: ./dev sim membership --seeds 1 --from %d%s"
                .formatted(what, seed, option));
  }

  private void count(String what, long number) {
    counts.merge(what, number, Long::sum);
  }
}
