package io.sampo.cluster.control.formation;

import io.sampo.cluster.recorded.GoldenFile;
import org.junit.jupiter.api.Test;

class RecordedHeartbeatTest {
  @Test
  void aHeartbeatIsAsReleased() {
    new GoldenFile<>(
            "heartbeat",
            Heartbeat.class,
            Heartbeat::toBytes,
            bytes -> Heartbeat.read(bytes).orElseThrow())
        .check();
  }
}
