package io.sampo.cluster.wire;

import static io.sampo.cluster.wire.CoarseTimeoutScheduler.TICK_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CoarseTimeoutSchedulerTest {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  @ParameterizedTest
  @ValueSource(longs = {0, 1, -1, 24_999_999, 1_234_567_890, Long.MIN_VALUE})
  void aPauseEndsAtTheFirstTickThatIsNotEarly(long now) {
    for (long pause : new long[] {0, 1, TICK_NANOS, 150_000_001}) {
      long delay = CoarseTimeoutScheduler.untilTick(now, pause);
      assertThat(delay).isBetween(pause, pause + TICK_NANOS - 1);
      assertThat((now + delay) % TICK_NANOS).isZero();
    }
  }

  @Test
  void theLongestPauseDoesNotOverflow() {
    assertThat(CoarseTimeoutScheduler.untilTick(1, Long.MAX_VALUE))
        .isGreaterThan(Long.MAX_VALUE / 2);
  }

  @Test
  void aResponseThatDoesNotComeFails() {
    var response = new CompletableFuture<Void>();
    CoarseTimeoutScheduler.limit(response, Duration.ofMillis(1));
    assertThat(response)
        .failsWithin(PATIENCE)
        .withThrowableThat()
        .withCauseInstanceOf(TimeoutException.class);
  }
}
