package io.sampo.lifetime;

import com.google.common.collect.Lists;
import io.sampo.harness.Dice;
import io.sampo.harness.Options;
import io.sampo.harness.Waits;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Runs {@code ./dev faults lifetime --sites 2}: each group of seeds on a pair of sites of its own.
 */
final class SiteRunner {

  private SiteRunner() {}

  /** Runs all seeds. */
  static void run(Path folder, Options options, Results results) {
    for (var plans : Lists.partition(Plan.all(options), options.parallel())) {
      long seed = plans.getFirst().seed();
      try (var sites = new Sites(folder.resolve("from-" + seed), plans, results)) {
        run(sites, options, new Dice(seed));
        sites.both().forEach(site -> results.addErrors(site.servers));
      }
    }
  }

  private static void run(Sites sites, Options options, Dice dice) {
    var steps = new ArrayList<>(dice.shuffled(List.of(SiteStep.values())));
    steps.removeIf(options::omits);
    steps.sort(Comparator.comparing(step -> step == SiteStep.SECOND_PEER));
    try {
      take("START", sites, sites::start);
      for (var step : steps) {
        if (!sites.lives.living().isEmpty()) {
          take(step.name(), sites, () -> step.action.accept(sites, dice.fork()));
        }
      }
    } catch (RuntimeException e) {
      sites.lives.failAll(e);
    }
  }

  private static void take(String name, Sites sites, Runnable step) {
    long began = System.nanoTime();
    sites.begin(name);
    step.run();
    sites.checkCopies();
    System.out.printf("%s took %d s%n", name, Waits.since(began).toSeconds());
  }
}
