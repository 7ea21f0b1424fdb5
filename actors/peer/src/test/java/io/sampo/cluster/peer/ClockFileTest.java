package io.sampo.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.runtime.ClusterClock;
import io.sampo.runtime.SystemScheduler;
import io.sampo.storage.io.LocalDisk;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClockFileTest {
  @TempDir Path storage;

  @Test
  void theHistoryIsStillSavedAfterACheckHasFailed() {
    var failsNext = new AtomicBoolean();
    var clock =
        ClusterClock.trusting(() -> {
          if (failsNext.getAndSet(false)) {
            throw new IllegalStateException("the clock cannot be read");
          }
          return Instant.now();
        });
    var file = new ClockFile(LocalDisk.INSTANCE, storage);
    var scheduler = SystemScheduler.INSTANCE;
    failsNext.set(true);

    try (var executor = Executors.newSingleThreadExecutor()) {
      file.follow(clock, scheduler, executor);

      assertThat(
              scheduler.pollUntil(
                  Duration.ofSeconds(30),
                  Duration.ofMillis(50),
                  () -> !file.read().spans().isEmpty()))
          .isTrue();
    }
  }
}
