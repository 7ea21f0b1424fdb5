package io.sampo.lifetime;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Gatherers;

/** Runs {@code ./dev lifetime --sites 2}: each group of seeds on a pair of sites of its own. */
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
    options.plans().stream().gather(Gatherers.windowFixed(options.parallel())).forEach(this::run);
    return loggedErrors;
  }

  private void run(List<Plan> plans) {
    long seed = plans.getFirst().seed();
    try (var sites = new Sites(folder.resolve("from-" + seed), listener)) {
      try {
        sites.start(plans);
        takeSteps(sites, new Dice(seed));
      } catch (RuntimeException e) {
        sites.failAll(e);
      }
      sites.both().forEach(site -> loggedErrors.addAll(site.servers.loggedErrors()));
    }
  }

  /** Takes each step once, in a random order. */
  private void takeSteps(Sites sites, Dice dice) {
    var steps = new SiteSteps(sites);
    steps.checkCopies();
    var left = new ArrayList<>(options.siteSteps());
    while (!left.isEmpty() && sites.hasLives()) {
      var step = left.remove(dice.below(left.size()));
      long began = System.nanoTime();
      sites.begin(step.name());
      step.action.accept(steps, dice.fork());
      steps.checkCopies();
      System.out.printf(
          "%s took %d s%n", step, Duration.ofNanos(System.nanoTime() - began).toSeconds());
    }
  }
}
