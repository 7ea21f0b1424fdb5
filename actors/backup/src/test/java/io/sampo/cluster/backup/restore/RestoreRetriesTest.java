package io.sampo.cluster.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.model.Rejection;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RestoreRetriesTest {
  @Test
  void aPermanentErrorFailsAtOnce() {
    assertThat(patience(new Rejection.BadInput("damaged"), true)).isZero();
  }

  @Test
  void anUnexplainedErrorIsRetriedForHalfAMinute() {
    assertThat(patience(new Rejection.Internal("disk"), false))
        .isBetween(Duration.ofSeconds(20), Duration.ofSeconds(40));
  }

  @Test
  void aPeerOrReplicaIsAwaitedForAnHour() {
    assertThat(
            List.of(
                patience(new Rejection.Internal("refused"), true),
                patience(new Rejection.ShardUnavailable("opening"), false)))
        .allSatisfy(
            time -> assertThat(time).isBetween(Duration.ofMinutes(59), Duration.ofMinutes(61)));
  }

  private static Duration patience(Rejection error, boolean isAnyPeerDown) {
    return Stream.iterate(
            RestoreRetries.NONE.after(error, isAnyPeerDown),
            Optional::isPresent,
            last -> last.orElseThrow().after(error, isAnyPeerDown))
        .map(retries -> retries.orElseThrow().pause())
        .reduce(Duration.ZERO, Duration::plus);
  }
}
