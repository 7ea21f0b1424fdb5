package io.sampo.cluster.data.strict;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.model.Rejection;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class RateLimitsTest {
  private static final long SECOND = 1_000_000_000;

  @Test
  void tokensComeBackEvenlyAndNeverMoreThanThereWere() {
    var bucket = new TokenBucket("Read", 60, 0);
    assertThat(bucket.take(60, 0)).isEmpty();
    assertThat(bucket.take(5, 2 * SECOND))
        .contains(
            new Rejection.RateLimited(
                "Read rate limit exceeded: Operation requires 5 tokens but only 2.0 were"
                    + " available. Retry after 3s",
                Duration.ofSeconds(3)));
    assertThat(bucket.take(5, 5 * SECOND)).isEmpty();
    assertThat(bucket.take(60, 1000 * SECOND)).isEmpty();
    assertThat(bucket.take(1, 1000 * SECOND)).isPresent();
  }

  @Test
  void aCostAboveTheBucketCapacityIsReported() {
    var rejection = new TokenBucket("Write", 10, 0).take(11, 0).orElseThrow();
    assertThat(rejection.text())
        .isEqualTo(
            "Rate limiting exceeded: Write rate limit exceeded, request larger than rate limiter"
                + " capacity, please try to split your request");
  }
}
