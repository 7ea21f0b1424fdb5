package io.sampo.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class BackoffTest {
  private final Backoff backoff = Backoff.ofMillis(100, 500);

  @Test
  void doublesUpToTheMaximum() {
    assertThat(IntStream.rangeClosed(0, 5).mapToObj(failures -> backoff.after(failures).toMillis()))
        .containsExactly(100L, 100L, 200L, 400L, 500L, 500L);
  }

  @Test
  void staysAtTheMaximumAfterAnyNumberOfFailures() {
    assertThat(backoff.after(Integer.MAX_VALUE)).isEqualTo(backoff.max());
  }

  @Test
  void theNextPauseIsTwiceTheLastWithinTheBounds() {
    assertThat(
            LongStream.of(0, 100, 250, 251, Long.MAX_VALUE)
                .map(last -> Backoff.next(last, 100, 500)))
        .containsExactly(100L, 200L, 500L, 500L, 500L);
  }

  @Test
  void rejectsBoundsThatWouldSpin() {
    assertThatIllegalArgumentException().isThrownBy(() -> Backoff.ofMillis(0, 1));
    assertThatIllegalArgumentException().isThrownBy(() -> Backoff.ofMillis(2, 1));
  }
}
