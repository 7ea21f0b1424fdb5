package io.sampo.transfer.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class TransferRateLimiterTest {
  private final AtomicLong now = new AtomicLong(5_000);

  @Test
  void keepsToTheRateOverTime() {
    var throttle = new TransferRateLimiter(1000, now::get);
    long waitedNanos = 0;
    for (int i = 0; i < 100; i++) {
      long wait = Math.max(0, throttle.reserve(100));
      now.addAndGet(wait);
      waitedNanos += wait;
    }
    assertThat(TimeUnit.NANOSECONDS.toMillis(waitedNanos)).isEqualTo(9_900);
  }

  @Test
  void aPauseIsNotMadeUpFor() {
    var throttle = new TransferRateLimiter(1000, now::get);
    now.addAndGet(TimeUnit.HOURS.toNanos(1));
    assertThat(throttle.isFree()).isTrue();
    assertThat(throttle.reserve(300)).isNotPositive();
    assertThat(throttle.isFree()).isFalse();
    assertThat(TimeUnit.NANOSECONDS.toMillis(throttle.reserve(1))).isEqualTo(200);
  }

  @Test
  void whatAnOlderTransferDoesNotUseIsLeftToAYoungerOne() {
    var throttle = new TransferRateLimiter(1000, now::get);
    throttle.reserve(100);
    assertThat(throttle.during(1, () -> throttle.mustYield(2))).isTrue();
    assertThat(throttle.mustYield(2)).as("when the older one is over").isFalse();
    now.addAndGet(TimeUnit.SECONDS.toNanos(1));
    assertThat(throttle.during(1, () -> throttle.mustYield(2))).isFalse();
  }

  @Test
  void withoutALimitNobodyWaits() {
    var throttle = new TransferRateLimiter(0, now::get);
    assertThat(throttle.reserve(Long.MAX_VALUE)).isZero();
    assertThat(throttle.reserve(Long.MAX_VALUE)).isZero();
  }
}
