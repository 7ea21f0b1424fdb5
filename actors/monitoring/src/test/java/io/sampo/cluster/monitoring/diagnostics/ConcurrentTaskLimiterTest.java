package io.sampo.cluster.monitoring.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ConcurrentTaskLimiterTest {
  private final ConcurrentTaskLimiter limit = new ConcurrentTaskLimiter("tasks", 1);

  @Test
  void rejectsTasksOnlyWhileThePermitsAreTaken() {
    var running = new CompletableFuture<Integer>();
    var done = CompletableFuture.completedFuture(1);
    assertThat(limit.run(() -> running)).isNotDone();
    assertThat(limit.run(() -> done)).isCompletedExceptionally();

    running.completeExceptionally(new IllegalStateException());
    assertThat(
            limit.<Integer>run(() -> {
              throw new IllegalStateException();
            }))
        .isCompletedExceptionally();
    assertThat(limit.run(() -> done)).isCompletedWithValue(1);
  }
}
