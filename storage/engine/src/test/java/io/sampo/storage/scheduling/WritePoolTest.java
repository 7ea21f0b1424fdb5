package io.sampo.storage.scheduling;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.runtime.ChainedExecutor;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class WritePoolTest {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private final WritePool pool = new WritePool("writes", 1, () -> {});
  private final CompletableFuture<Void> gate = new CompletableFuture<>();

  @AfterEach
  void stop() throws InterruptedException {
    gate.complete(null);
    pool.stop(PATIENCE);
  }

  private Executor turnsOf(int collection, int keys) {
    return pool.of(new UUID(1, collection), new Tenant(keys, 0));
  }

  @Test
  void endlessTasksPauseForOtherCollectionsAndShardKeys() {
    for (int keys = 1; keys <= 3; keys++) {
      turnsOf(1, keys)
          .execute(() -> {
            while (!gate.isDone()) {
              WritePool.offerTurn();
            }
          });
    }

    assertThat(CompletableFuture.runAsync(() -> {}, turnsOf(2, 0))).succeedsWithin(PATIENCE);
    assertThat(CompletableFuture.runAsync(() -> {}, turnsOf(1, 4))).succeedsWithin(PATIENCE);
  }

  @Test
  void aTaskThatCannotPauseHoldsUpOnlyItsOwnTenant() {
    turnsOf(1, 0).execute(gate::join);

    assertThat(CompletableFuture.runAsync(() -> {}, turnsOf(2, 0))).succeedsWithin(PATIENCE);
  }

  @Test
  void aTaskThatWaitsForALockLeavesItsPlace() {
    var actors = new ChainedExecutor("actors", 1);
    var lock = new ReentrantLock();
    assertThat(lock.tryLock()).isTrue();
    var waiter = CompletableFuture.runAsync(() -> WritePool.lock(lock), actors);

    assertThat(CompletableFuture.runAsync(() -> {}, actors)).succeedsWithin(PATIENCE);
    assertThat(waiter).isNotDone();
    lock.unlock();
    assertThat(waiter).succeedsWithin(PATIENCE);
    actors.shutdown();
  }
}
