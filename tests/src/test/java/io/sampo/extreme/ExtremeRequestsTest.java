package io.sampo.extreme;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A short run of the extreme requests of {@code ./dev malformed}. */
class ExtremeRequestsTest {
  @Test
  void nodeWithSmallHeapSurvivesExtremeRequestsAndLosesNothing(@TempDir Path folder) {
    var report = new ExtremeRequests(1500, 1, 1, false).reports(folder).getFirst();

    assertThat(report.faults()).isEmpty();
    // Otherwise the generators have drifted from the API and test only its validation.
    assertThat(report.successes()).isGreaterThan(report.requests() / 3);
  }
}
