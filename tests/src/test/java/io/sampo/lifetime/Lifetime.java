package io.sampo.lifetime;

import io.sampo.harness.Options;
import io.sampo.harness.Waits;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * {@code ./dev faults lifetime}: runs all seeds, lists their failures by kind, and shrinks some.
 */
public final class Lifetime {
  private static final int MAX_SHRUNK = 3;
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
    var results = new Results(folder);
    long began = System.nanoTime();
    if (races) {
      // A race depends on timing, so it is not shrunk. Each finding is a single request anyway.
      RaceRunner.run(folder, options, results);
    } else if (options.sites == 2) {
      // A seed shares the steps of its sites with others, so it cannot be shrunk alone.
      SiteRunner.run(folder, options, results);
    } else {
      live(folder, options, results);
    }
    System.out.printf(
        "%n%d seeds in %d s%n", options.seeds().count(), Waits.since(began).toSeconds());
    return results.summarize();
  }

  private static void live(Path folder, Options options, Results results) {
    long began = System.nanoTime();
    try (var runner = new Runner(folder, options)) {
      runner.start();
      var ended = new AtomicInteger();
      Consumer<Optional<Failure>> listener =
          failure -> {
            failure.ifPresent(results::add);
            int count = ended.incrementAndGet();
            if (count % SEEDS_PER_LINE == 0) {
              System.out.printf("%d seeds after %d s%n", count, Waits.since(began).toSeconds());
            }
          };
      var failures = runner.run(Plan.all(options), listener);
      System.out.println(runner.restarts() + " restarts");
      results.addErrors(runner.servers);
      failures.stream().collect(Collectors.groupingBy(Failure::kind)).values().stream()
          .map(same -> Collections.min(same, Comparator.comparingInt(f -> f.requests().size())))
          .limit(options.shrinkRounds == 0 ? 0 : MAX_SHRUNK)
          .forEach(failure -> shrink(options, runner, failure, results));
    }
  }

  private static void shrink(Options options, Runner runner, Failure failure, Results results) {
    long seed = failure.plan().seed();
    System.out.println("\nShrinking " + options.commandFor(options.kind, seed));
    var shrunk =
        Shrinker.shrink(failure, options.shrinkRounds, plans -> runner.run(plans, _ -> {}));
    var lines = shrunk.requests();
    lines.stream()
        .skip(Math.max(0, lines.size() - Results.MAX_PRINTED_LINES))
        .forEach(line -> Results.print("  " + line));
    Results.print(shrunk.summary());
    System.out.println("In full: " + results.write("seed-" + seed + "-shrunk", shrunk.report()));
  }
}
