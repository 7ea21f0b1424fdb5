package io.sampo.grpc.mapping;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.sampo.proto.Points;
import io.sampo.storage.shard.Deadline;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RequestOptionsMapperTest {
  @ParameterizedTest
  @ValueSource(longs = {1L << 32, 1L << 40, Long.MAX_VALUE, Long.MIN_VALUE, -1})
  void hugeTimeoutIsADeadlineInTheFuture(long unsignedSeconds) {
    var request = Points.CountPoints.newBuilder().setTimeout(unsignedSeconds).build();
    var timeout = requireNonNull(RequestOptionsMapper.timeout(request));

    assertThatNoException().isThrownBy(() -> Deadline.in("Query", timeout).check());
  }
}
