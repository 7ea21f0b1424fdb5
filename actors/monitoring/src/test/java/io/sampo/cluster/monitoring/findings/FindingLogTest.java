package io.sampo.cluster.monitoring.findings;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.api.upkeep.Cause;
import io.sampo.cluster.api.upkeep.Finding;
import io.sampo.storage.model.PeerId;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FindingLogTest {

  private static final Finding FULL =
      new Finding(Cause.DISK_FULL, new PeerId(3), List.of(), "full", "Enlarge it");

  private final FindingLog log = new FindingLog();

  /**
   * Runs a check per second; {@code x} has the finding. Returns + for a beginning, - for an end.
   */
  private String lines(String checks) {
    var lines = new StringBuilder();
    for (int i = 0; i < checks.length(); i++) {
      var changes =
          log.record(checks.charAt(i) == 'x' ? List.of(FULL) : List.of(), Instant.ofEpochSecond(i));
      lines.append(changes.isEmpty() ? '.' : changes.getFirst().hasEnded() ? '-' : '+');
    }
    return lines.toString();
  }

  @ParameterizedTest
  @CsvSource({
    "xxxxx....., .+.....-..",
    "x.x.x., ......",
    "xx.x..xx..., .+........-",
    "xx...xx, .+..-.+"
  })
  void logsOneLineAtTheBeginningAndOneAtTheEnd(String checks, String expected) {
    assertThat(lines(checks)).isEqualTo(expected);
  }

  @Test
  void aFindingKeepsTheTimeOfItsFirstCheck() {
    lines("..xxx.x");

    assertThat(log.date(FULL, Instant.ofEpochSecond(9)).since())
        .isEqualTo(Instant.ofEpochSecond(2));
  }
}
