package io.sampo.lifetime;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.harness.Options;
import java.nio.file.Path;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code ./dev faults lifetime --sites 2} with fixed seeds. */
@Tag("long")
class SitesFaultTest {
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder = Path.of(".");

  @Test
  void everyCopyEqualsTheModelOrSaysThatItDoesNot() {
    var failures = new CopyOnWriteArrayList<Failure>();
    var options = Options.parse("lifetime --sites 2 --seeds 5");

    var errors = new SiteRunner(folder, options, failures::add).run();

    failures.forEach(failure -> System.out.println(failure.report()));
    assertThat(failures).map(Failure::summary).as("the servers' logs are in %s", folder).isEmpty();
    assertThat(errors).isEmpty();
  }
}
