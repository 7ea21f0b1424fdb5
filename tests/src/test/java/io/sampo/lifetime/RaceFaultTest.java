package io.sampo.lifetime;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.harness.Options;
import io.sampo.lifetime.RaceReport.Tally;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code ./dev faults reads} on three peers with fixed seeds. */
@Tag("extended")
class RaceFaultTest {
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder = Path.of(".");

  @Test
  void readsAreRightBesideWritesAndAResharding() {
    assertThat(run(4, 1)).containsExactly(RacePlan.Event.RESHARD);
  }

  @Test
  @Tag("long")
  void readsAreRightThroughEveryEvent() {
    assertThat(run(20, 4)).contains(RacePlan.Event.values());
  }

  /** Runs the seeds, and returns their events. */
  private List<RacePlan.Event> run(int from, int seeds) {
    var options =
        Options.parse("reads --steps 105 --peers 3 --seed %d --seeds %d".formatted(from, seeds));
    var results = new Results(folder);
    var reports = RaceRunner.run(folder, options, results);
    results.assertNone(options);
    assertThat(reports).anyMatch(report -> report.count(Tally.OVER_GRPC) > 0);
    assertThat(reports).anyMatch(report -> report.count(Tally.OVER_ONE_MIB) > 0);
    return reports.stream().map(report -> report.plan.event()).toList();
  }
}
