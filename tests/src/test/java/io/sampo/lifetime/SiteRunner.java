package io.sampo.lifetime;

import io.sampo.harness.Dice;
import io.sampo.harness.Options;
import io.sampo.harness.Waits;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.Gatherers;

/**
 * Runs {@code ./dev faults lifetime --sites 2}: each group of seeds on a pair of sites of its own.
 */
final class SiteRunner {
  private final Path folder;
  private final Options options;
  private final Consumer<Failure> listener;
  private final List<String> loggedErrors = new ArrayList<>();

  /** Creates a runner whose listener hears of each life that fails. */
  SiteRunner(Path folder, Options options, Consumer<Failure> listener) {
    this.folder = folder;
    this.options = options;
    this.listener = listener;
  }

  /** Runs all seeds, and returns the errors in the servers' logs. */
  List<String> run() {
    Plan.all(options).stream().gather(Gatherers.windowFixed(options.parallel())).forEach(this::run);
    return loggedErrors;
  }

  private void run(List<Plan> plans) {
    long seed = plans.getFirst().seed();
    try (var sites = new Sites(folder.resolve("from-" + seed), plans, listener)) {
      try {
        take("START", sites, sites::start);
        var dice = new Dice(seed);
        for (var step : drawOrder(dice)) {
          if (!sites.lives.living().isEmpty()) {
            take(step.name(), sites, () -> step.action.accept(sites, dice.fork()));
          }
        }
      } catch (RuntimeException e) {
        sites.lives.failAll(e);
      }
      sites.both().forEach(site -> loggedErrors.addAll(site.servers.loggedErrors()));
      loggedErrors.addAll(sites.cloneErrors);
    }
  }

  private List<SiteStep> drawOrder(Dice dice) {
    var steps = new ArrayList<>(List.of(SiteStep.values()));
    steps.removeIf(options::omits);
    Collections.shuffle(steps, new SplittableRandom(dice.seed()));
    steps.sort(Comparator.comparing(step -> step == SiteStep.SECOND_PEER));
    return steps;
  }

  private static void take(String name, Sites sites, Runnable step) {
    long began = System.nanoTime();
    sites.begin(name);
    step.run();
    sites.checkCopies();
    System.out.printf("%s took %d s%n", name, Waits.since(began).toSeconds());
  }
}
