package io.sampo.extreme;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A short run of the extreme requests of {@code ./dev faults malformed}. */
@Tag("extended")
class ExtremeRequestsTest {
  @Test
  void nodeWithSmallHeapSurvivesExtremeRequestsAndLosesNothing(@TempDir Path folder) {
    assertSurvives(folder, 300);
  }

  @Test
  @Tag("long")
  void survivesMoreRequestsAndABurst(@TempDir Path folder) {
    assertSurvives(folder, 1500);
  }

  private static void assertSurvives(Path folder, int requests) {
    var report = new ExtremeRequests(requests, 1, 1, false).reports(folder).getFirst();

    assertThat(report.faults()).isEmpty();
    // Otherwise the generators have drifted from the API and test only its validation.
    assertThat(report.successes()).isGreaterThan(report.requests() / 3);
  }
}
