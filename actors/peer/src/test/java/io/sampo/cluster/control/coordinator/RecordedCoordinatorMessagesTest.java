package io.sampo.cluster.control.coordinator;

import io.sampo.cluster.recorded.GoldenFile;
import org.junit.jupiter.api.Test;

class RecordedCoordinatorMessagesTest {
  @Test
  void requestsAreAsReleased() {
    new GoldenFile<>(
            "coordinator-request",
            CoordinatorRequest.class,
            RelayingCoordinatorClient.RELAY.request()::write,
            RelayingCoordinatorClient.RELAY.request()::read)
        .check();
  }

  @Test
  void answersAreAsReleased() {
    new GoldenFile<>(
            "coordinator-answer",
            Coordinator.Response.class,
            RelayingCoordinatorClient.RELAY.response()::write,
            RelayingCoordinatorClient.RELAY.response()::read)
        .check();
  }
}
