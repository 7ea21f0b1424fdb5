package io.sampo.node.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.node.cli.admin.AdminException.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class PollerTest {
  private final VirtualTicker ticker = new VirtualTicker();
  private final Poller poller = new Poller(ticker, Duration.ofSeconds(100), _ -> {});
  private final List<Long> attemptSeconds = new ArrayList<>();

  private void retryWhileThrottled(Duration retryAfter) {
    Supplier<String> request =
        () -> {
          attemptSeconds.add(Duration.ofNanos(ticker.nanoTime()).toSeconds());
          throw new AdminException(Kind.THROTTLED, "too fast", retryAfter);
        };
    assertThatThrownBy(() -> poller.retry(request)).hasMessage("too fast");
  }

  @Test
  void waitsAsLongAsTheServerAsksButNotBeyondItsTimeout() {
    retryWhileThrottled(Duration.ofSeconds(40));

    assertThat(attemptSeconds).containsExactly(0L, 40L, 80L);
  }

  @Test
  void retriesEverySecondIfTheServerNamesNoDelay() {
    retryWhileThrottled(Duration.ZERO);

    assertThat(attemptSeconds).startsWith(0L, 1L, 2L).endsWith(100L);
  }
}
