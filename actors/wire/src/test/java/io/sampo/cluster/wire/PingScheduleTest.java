package io.sampo.cluster.wire;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PingScheduleTest {
  private static final long MILLI = 1_000_000;

  private final PingSchedule pings = new PingSchedule();

  @Test
  void silenceCountsFromTheFirstUnansweredPing() {
    assertThat(pings.takeDue(0, 100 * MILLI)).isFalse();
    assertThat(pings.takeDue(0, 5_000 * MILLI)).isTrue();
    assertThat(pings.takeDue(0, 5_100 * MILLI)).isFalse();
    assertThat(pings.takeDue(0, 5_200 * MILLI)).isTrue();

    assertThat(pings.silentSinceNanos(0)).isEqualTo(5_000 * MILLI);
    assertThat(pings.silentSinceNanos(5_201 * MILLI)).isEqualTo(5_201 * MILLI);
  }

  @Test
  void pingsOfAnEarlierOutageDoNotCount() {
    pings.takeDue(0, 5_000 * MILLI);
    pings.takeDue(0, 9_000 * MILLI);

    assertThat(pings.silentSinceNanos(0)).isEqualTo(9_000 * MILLI);
  }
}
