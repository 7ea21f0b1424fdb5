package io.sampo.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ClusterClockTest {
  private static final Duration WEEK = Duration.ofDays(7);
  private static final long DAY = Duration.ofDays(1).toMillis();
  private static final long START = 1_800_000_000_000L;

  private long trueMillis = START;
  private long errorMillis;
  private ClusterClock clock = start(ClockHistory.EMPTY);

  private ClusterClock start(ClockHistory history) {
    long origin = trueMillis;
    return new ClusterClock(
        () -> Instant.ofEpochMilli(trueMillis + errorMillis), () -> trueMillis - origin, history);
  }

  @Test
  void aStepForwardCountsOnlyAfterAWholePeriod() {
    assertThat(clock.horizonMillis(WEEK)).isEqualTo(START - 7 * DAY);

    errorMillis = 365 * DAY;
    assertThat(clock.horizonMillis(WEEK)).isEqualTo(START - 7 * DAY);
    trueMillis += 7 * DAY;
    assertThat(clock.horizonMillis(WEEK)).isEqualTo(START);
    trueMillis += 1;
    assertThat(clock.horizonMillis(WEEK)).isEqualTo(START + 365 * DAY + 1);
  }

  @Test
  void aDateFromAFastClockExpiresAPeriodAfterTheCorrection() {
    errorMillis = 365 * DAY;
    long date = clock.millis();
    errorMillis = 0;
    assertThat(clock.isFromEarlierSetting(date, WEEK)).isFalse();

    trueMillis += 7 * DAY;
    assertThat(clock.isFromEarlierSetting(date, WEEK)).isFalse();
    trueMillis += 1;
    assertThat(clock.isFromEarlierSetting(date, WEEK)).isTrue();
  }

  @Test
  void nothingExpiresEarlyWhateverTheStepsAndRestarts() {
    var random = new Random(91);
    var dates = new TreeMap<Long, Long>();
    for (int step = 0; step < 2_000; step++) {
      var history = clock.history();
      trueMillis += random.nextLong(1, DAY / 20);
      errorMillis = random.nextInt(3) == 0 ? 0 : random.nextLong(-400 * DAY, 400 * DAY);
      if (random.nextInt(4) == 0) {
        clock = start(history);
      }
      dates.put(trueMillis, clock.millis());

      var young = dates.tailMap(trueMillis - 7 * DAY).values();
      long horizon = clock.horizonMillis(WEEK);
      assertThat(young)
          .allMatch(date -> date >= horizon && !clock.isFromEarlierSetting(date, WEEK));
    }
    assertThat(clock.history().spans()).hasSizeLessThanOrEqualTo(64);

    errorMillis = 0;
    assertThat(clock.millis()).isEqualTo(trueMillis);
    trueMillis += 8 * DAY;
    assertThat(clock.horizonMillis(WEEK)).isEqualTo(trueMillis - 7 * DAY);
  }
}
