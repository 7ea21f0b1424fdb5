package io.sampo.lifetime;

import io.sampo.harness.Options;
import java.nio.file.Path;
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
    var options = Options.parse("lifetime --sites 2 --seeds 5");
    var results = new Results(folder);

    SiteRunner.run(folder, options, results);

    results.assertNone(options);
  }
}
