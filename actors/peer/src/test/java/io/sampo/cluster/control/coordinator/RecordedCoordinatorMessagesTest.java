package io.sampo.cluster.control.coordinator;

import io.sampo.cluster.recorded.GoldenFile;
import org.junit.jupiter.api.Test;

class RecordedCoordinatorMessagesTest {
  @Test
  void requestsAreAsReleased() {
    new GoldenFile<>(
            "coordinator-request",
            CoordinatorRequest.class,
            CoordinatorCodec.REQUEST::write,
            CoordinatorCodec.REQUEST::read)
        .check();
  }

  @Test
  void answersAreAsReleased() {
    new GoldenFile<>(
            "coordinator-answer",
            Coordinator.Response.class,
            CoordinatorCodec.RESPONSE::write,
            CoordinatorCodec.RESPONSE::read)
        .check();
  }
}
