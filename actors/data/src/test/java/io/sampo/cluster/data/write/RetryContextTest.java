package io.sampo.cluster.data.write;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.data.write.ShardUpdateDispatcher.Purpose;
import io.sampo.cluster.data.write.ShardUpdateDispatcher.RetryContext;
import io.sampo.shard.model.WriteOptions;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class RetryContextTest {
  private final RetryContext write =
      new RetryContext(
          new RequestIds(1).begin(), WriteOptions.WAIT, SECONDS.toNanos(60), Purpose.UPDATE);

  @Test
  void retriesForTenSecondsAfterTheFirstFence() {
    var fencedTwice = write.retry(SECONDS.toNanos(9)).retry(SECONDS.toNanos(15));

    assertThat(fencedTwice.untilNanos()).isEqualTo(SECONDS.toNanos(19));
  }

  @Test
  void retriesUntilTheTimeoutThatTheClientHasChosen() {
    var options = new WriteOptions(true, WriteOptions.Ordering.WEAK, Duration.ofSeconds(40));
    var patient = new RetryContext(write.id(), options, SECONDS.toNanos(40), Purpose.UPDATE);

    assertThat(patient.retry(SECONDS.toNanos(1)).untilNanos()).isEqualTo(SECONDS.toNanos(40));
  }

  @Test
  void retriesNoLongerThanTheRequestWaits() {
    assertThat(write.retry(SECONDS.toNanos(55)).untilNanos()).isEqualTo(SECONDS.toNanos(60));
  }
}
