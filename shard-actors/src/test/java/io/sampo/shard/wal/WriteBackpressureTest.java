package io.sampo.shard.wal;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.runtime.SystemScheduler;
import io.sampo.storage.memory.MemoryBudget;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class WriteBackpressureTest {
  private static final UUID SLOW = new UUID(0, 1);
  private static final UUID OTHER = new UUID(0, 2);

  /** A quarter of this budget is for the write backlog, and one collection may use half of that. */
  private final MemoryBudget budget = new MemoryBudget(8_000, Duration.ZERO);

  private final WriteBackpressure backlog = new WriteBackpressure(budget, SystemScheduler.INSTANCE);
  private final CompletableFuture<Long> applied = new CompletableFuture<>();

  @Test
  void clientsWaitUntilTheBacklogIsApplied() {
    backlog.hold(SLOW, 1_001, applied);
    var admitted = backlog.admit(SLOW, null).toCompletableFuture();
    assertThat(admitted).isNotDone();
    assertThat(backlog.admit(OTHER, null).toCompletableFuture()).isCompleted();
    assertThat(budget.usedBytes(MemoryBudget.Use.WRITE_BACKLOG)).isEqualTo(1_001);

    applied.complete(1L);
    assertThat(admitted).isCompleted();
    assertThat(budget.usedBytes(MemoryBudget.Use.WRITE_BACKLOG)).isZero();
  }

  @Test
  void aClientThatHasWaitedInVainIsToldToRetry() {
    backlog.hold(SLOW, 1_001, applied);
    assertThat(backlog.admit(SLOW, Duration.ofMillis(1)).toCompletableFuture())
        .failsWithin(Duration.ofSeconds(30))
        .withThrowableThat()
        .withMessageContaining("Overloaded");
  }

  @Test
  void manyCollectionsShareOneLimit() {
    for (int i = 0; i < 5; i++) {
      backlog.hold(new UUID(1, i), 900, applied);
    }
    assertThat(backlog.admit(OTHER, null).toCompletableFuture()).isNotDone();
  }

  @Test
  void aWriteFromAnotherReplicaIsAcknowledgedLateButNotRejected() {
    backlog.hold(SLOW, 5_000, applied);
    var acknowledged =
        backlog.acknowledge(SLOW, CompletableFuture.completedFuture(7L)).toCompletableFuture();
    assertThat(backlog.isExhausted()).isFalse();
    assertThat(acknowledged).isNotDone();

    applied.completeExceptionally(new IllegalStateException("a failed write leaves as well"));
    assertThat(acknowledged).isCompletedWithValue(7L);
  }
}
