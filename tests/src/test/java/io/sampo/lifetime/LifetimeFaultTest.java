package io.sampo.lifetime;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code ./dev lifetime} with fixed seeds. */
class LifetimeFaultTest {
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder = Path.of(".");

  @Test
  void collectionsEqualTheirModelsOnOneNode() {
    run("--seeds", "8", "--steps", "50", "--without", "expire_while_idle");
  }

  @Test
  @Tag("long")
  void moreSeedsUseEveryRoute() {
    assertThat(run("--from", "101", "--seeds", "60")).containsExactlyInAnyOrder(Route.values());
  }

  @Test
  @Tag("long")
  void collectionsEqualTheirModelsOnAStandaloneNode() {
    run("--from", "201", "--seeds", "10", "--without", "cluster,expire_while_idle");
  }

  @Test
  @Tag("long")
  void collectionsEqualTheirModelsOnThreePeers() {
    run("--from", "301", "--seeds", "10", "--peers", "3", "--without", "expire_while_idle");
  }

  /** Runs the seeds, and returns the routes that they have used. */
  private Set<Route> run(String... arguments) {
    var options = Options.parse(arguments);
    try (var runner = new Runner(folder, options)) {
      runner.start();
      var failures = runner.run(options.plans(), _ -> {});
      failures.forEach(failure -> System.out.println(failure.report()));

      assertThat(failures)
          .map(failure -> failure.summary() + "\n" + options.commandFor(failure.plan().seed()))
          .as("the servers' logs are in %s", folder)
          .isEmpty();
      assertThat(runner.loggedErrors()).isEmpty();
      assertThat(runner.restarts()).isPositive();
      return runner.usedRoutes();
    }
  }
}
