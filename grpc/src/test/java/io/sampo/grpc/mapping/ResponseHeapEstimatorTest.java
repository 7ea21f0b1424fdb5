package io.sampo.grpc.mapping;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.payload.Payloads;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ResponseHeapEstimatorTest {
  private static void reserve(Object value) {
    var payload = Payloads.encode(Map.of("v", value));
    ResponseHeapEstimator.reserveRecords(
        new MemoryBudget(8 << 20, Duration.ZERO).open(MemoryBudget.Use.REQUEST),
        List.of(new PointRecord(PointId.num(1), payload, null, null, null)));
  }

  @Test
  void manySmallValuesCostFarMoreThanTheirStoredBytes() {
    reserve("x".repeat(1 << 20));

    assertThatThrownBy(() -> reserve(Collections.nCopies(1 << 18, 1L)))
        .hasMessageStartingWith("Too large");
  }
}
