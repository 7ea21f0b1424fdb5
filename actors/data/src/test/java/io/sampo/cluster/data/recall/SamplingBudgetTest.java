package io.sampo.cluster.data.recall;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SamplingBudgetTest {
  private static final long MILLISECOND = 1_000_000;

  @ParameterizedTest
  @ValueSource(longs = {2, 30, 900})
  void usesAlmostItsShareUnderConstantSearches(long sampleMillis) {
    var budget = new SamplingBudget(0.02, 0);
    long end = 1_000_000 * MILLISECOND;
    long cost = sampleMillis * MILLISECOND;
    long used = 0;
    for (long now = 0; now < end; now += MILLISECOND) {
      if (budget.tryAcquire(now)) {
        assertThat(budget.tryAcquire(now)).isFalse();
        var _ = budget.release(now, now + cost, cost);
        used += cost;
      }
    }

    assertThat((double) used / end).isBetween(0.017, 0.02);
  }

  @Test
  void chargesASampleThatWaitedForTheDisk() {
    var budget = new SamplingBudget(0.02, 0);
    assertThat(budget.tryAcquire(0)).isTrue();

    assertThat(budget.release(0, 4_000 * MILLISECOND, 0)).isGreaterThan(50_000 * MILLISECOND);
  }
}
