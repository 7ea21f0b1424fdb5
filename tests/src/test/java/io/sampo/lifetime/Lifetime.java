package io.sampo.lifetime;

import io.sampo.harness.Options;
import io.sampo.harness.Waits;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.commons.io.function.Uncheck;

/**
 * {@code ./dev faults lifetime}: runs all seeds, lists their failures by kind, and shrinks some.
 */
public final class Lifetime {
  private static final int MAX_SHRUNK = 3;
  private static final int MAX_PRINTED_LINES = 40;
  private static final int WIDTH = 400;
  private static final int SEEDS_PER_LINE = 50;

  private Lifetime() {}

  /** Runs lives or races with their files in a folder, and returns whether all have passed. */
  public static boolean run(Options options, Path folder) {
    boolean races = options.kind == Options.Kind.READS;
    boolean isCluster = options.peers() > 1;
    var omissible = new ArrayList<Object>(List.of("kills", "cluster"));
    if (!races) {
      Stream.of(List.of("cache"), List.of(Step.values()), List.of(SiteStep.values()))
          .forEach(omissible::addAll);
    }
    options.requireOmitsOnly(omissible);
    Options.require(
        options.listeners == 0 || (options.listeners == 1 && isCluster),
        "only a cluster of several peers has a listener, and only one");
    Options.require(!(isCluster && options.omits("cluster")), "several peers need a cluster");
    Options.require(
        options.sites == 1
            || (options.sites == 2
                && !isCluster
                && !options.omits("cluster")
                && !options.omits("cache")),
        "there are one or two sites, and two start with one ordinary peer each");
    return races
        ? race(folder, options)
        : options.sites == 1 ? live(folder, options) : runOnSites(folder, options);
  }

  private static boolean live(Path folder, Options options) {
    long began = System.nanoTime();
    try (var runner = new Runner(folder, options)) {
      runner.start();
      var ended = new AtomicInteger();
      var failures =
          runner.run(
              Plan.all(options),
              failure -> {
                failure.ifPresent(one -> System.out.println(cut(one.summary())));
                failure.ifPresent(one -> write(folder, "", one));
                int count = ended.incrementAndGet();
                if (count % SEEDS_PER_LINE == 0) {
                  System.out.printf("%d seeds after %d s%n", count, Waits.since(began).toSeconds());
                }
              });
      System.out.printf(
          "%n%d of %d seeds failed, with %d restarts in %d s%n",
          failures.size(),
          options.seeds().count(),
          runner.restarts(),
          Waits.since(began).toSeconds());
      var errors = runner.loggedErrors();
      var kinds = printKinds(failures, errors);
      kinds.values().stream()
          .map(same -> Collections.min(same, Comparator.comparingInt(f -> f.requests().size())))
          .limit(options.shrinkRounds == 0 ? 0 : MAX_SHRUNK)
          .forEach(failure -> shrink(folder, options, runner, failure));
      return failures.isEmpty() && errors.isEmpty();
    }
  }

  /** A seed shares the steps of its sites with others, so it cannot be shrunk alone. */
  private static boolean runOnSites(Path folder, Options options) {
    long began = System.nanoTime();
    var failures = new CopyOnWriteArrayList<Failure>();
    var errors =
        new SiteRunner(
                folder,
                options,
                failure -> {
                  System.out.println(cut(failure.summary()));
                  write(folder, "", failure);
                  failures.add(failure);
                })
            .run();
    System.out.printf(
        "%n%d of %d seeds failed in %d s%n",
        failures.size(), options.seeds().count(), Waits.since(began).toSeconds());
    printKinds(failures, errors);
    return failures.isEmpty() && errors.isEmpty();
  }

  /** A race depends on timing, so it is not shrunk. Each finding is a single request anyway. */
  private static boolean race(Path folder, Options options) {
    long began = System.nanoTime();
    try (var runner = new RaceRunner(folder, options)) {
      var reports = runner.run(report -> print(folder, report));
      var failed = reports.stream().filter(report -> !report.findings().isEmpty()).toList();
      System.out.printf(
          "%n%d of %d seeds failed in %d s%n",
          failed.size(), options.seeds().count(), Waits.since(began).toSeconds());
      var seeds = new TreeMap<String, List<Long>>();
      for (var report : failed) {
        report
            .findings()
            .forEach(
                one -> seeds.computeIfAbsent(one.kind(), _ -> new ArrayList<>()).add(one.seed()));
      }
      seeds.forEach((kind, same) -> System.out.println(cut(kind + ": seeds " + same)));
      var errors = runner.loggedErrors();
      printErrors(errors);
      return failed.isEmpty() && errors.isEmpty();
    }
  }

  private static void print(Path folder, RaceReport report) {
    System.out.println(report);
    var text = new StringBuilder();
    for (var finding : report.findings()) {
      System.out.println("  " + cut(finding.message()));
      text.append(finding.message()).append('\n').append(finding.exchange()).append("\n\n");
    }
    if (!text.isEmpty()) {
      write(folder, "seed-" + report.plan.seed(), text.toString());
    }
  }

  /** Prints the failures by kind, which it returns, and the errors in the servers' logs. */
  private static Map<String, List<Failure>> printKinds(
      List<Failure> failures, List<String> errors) {
    var kinds =
        failures.stream()
            .collect(Collectors.groupingBy(Failure::kind, TreeMap::new, Collectors.toList()));
    kinds.forEach((kind, same) ->
        System.out.println(
            cut(kind + ": seeds " + same.stream().map(one -> one.plan().seed()).toList())));
    printErrors(errors);
    return kinds;
  }

  private static void printErrors(List<String> errors) {
    errors.stream()
        .limit(MAX_PRINTED_LINES)
        .forEach(line -> System.out.println("Logged: " + cut(line)));
  }

  private static void shrink(Path folder, Options options, Runner runner, Failure failure) {
    System.out.println("\nShrinking " + options.commandFor(options.kind, failure.plan().seed()));
    var shrunk =
        Shrinker.shrink(failure, options.shrinkRounds, plans -> runner.run(plans, _ -> {}));
    var lines = shrunk.requests();
    lines.stream()
        .skip(Math.max(0, lines.size() - MAX_PRINTED_LINES))
        .forEach(line -> System.out.println("  " + cut(line)));
    System.out.println(cut(shrunk.summary()) + "\nIn full: " + write(folder, "-shrunk", shrunk));
  }

  private static Path write(Path folder, String suffix, Failure failure) {
    return write(folder, "seed-" + failure.plan().seed() + suffix, failure.report());
  }

  private static Path write(Path folder, String name, String text) {
    return Uncheck.get(() -> Files.writeString(folder.resolve(name + ".txt"), text));
  }

  /** Shortens a line in its middle, since a request's status is at its end. */
  private static String cut(String line) {
    return line.length() <= WIDTH
        ? line
        : line.substring(0, WIDTH * 3 / 4) + " … " + line.substring(line.length() - WIDTH / 4);
  }
}
