package io.sampo.grpc.call;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class GrpcTimeoutHeaderTest {
  @Test
  void readsEveryUnit() {
    assertThat(Stream.of("1H", "2M", "3S", "4m", "5u", "6n").map(GrpcTimeoutHeader::parse))
        .containsExactly(
            Duration.ofHours(1),
            Duration.ofMinutes(2),
            Duration.ofSeconds(3),
            Duration.ofMillis(4),
            Duration.ofNanos(5_000),
            Duration.ofNanos(6));
    assertThat(GrpcTimeoutHeader.parse("99999999H")).isEqualTo(Duration.ofHours(99_999_999));
  }

  @Test
  void ignoresMalformedTimeouts() {
    assertThat(
            Stream.of("", "S", "1", "-1S", "1x", "999999999S", "1 S").map(GrpcTimeoutHeader::parse))
        .containsOnlyNulls();
  }
}
