package io.sampo.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReshardingMergeThrottleTest {
  private long nanos;
  private final ReshardingMergeThrottle moving = new ReshardingMergeThrottle(() -> nanos);

  /**
   * Simulates three minutes in 100 ms ticks, with a page of points moved every {@code every} ticks.
   * Returns the number of ticks in which merges were paused.
   */
  private int held(int every) {
    int held = 0;
    for (int tenth = 0; tenth < 1_800; tenth++) {
      if (tenth % every == 0) {
        moving.watching(Runnable::run).execute(() -> {});
      }
      held += moving.pausesMerges() ? 1 : 0;
      nanos += Duration.ofMillis(100).toNanos();
    }
    return held;
  }

  @Test
  void aLongMovePausesMergesOnlyAtItsStartAndSoDoesTheNext() {
    assertThat(moving.pausesMerges()).isFalse();
    assertThat(held(1)).isBetween(145, 150);
    nanos += Duration.ofSeconds(16).toNanos();
    assertThat(held(1)).isBetween(145, 150);
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 4, 5, 6, 7, 20})
  void intermittentPagesDoNotStarveMerges(int every) {
    assertThat(held(every)).isBetween(1, 900);
  }
}
