package io.sampo.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LazyWakeupForkJoinPoolTest {
  private final LazyWakeupForkJoinPool pool =
      new LazyWakeupForkJoinPool(4, ForkJoinPool.defaultForkJoinWorkerThreadFactory);

  @AfterEach
  void stop() {
    pool.shutdownNow();
  }

  @Test
  void aChainOfTasksStartsNoFurtherThread() throws Exception {
    var threads = new CompletableFuture<Integer>();

    pool.execute(() -> pool.execute(() -> threads.complete(pool.getPoolSize())));

    assertThat(threads.get(1, TimeUnit.MINUTES)).isOne();
  }

  @Test
  void aSecondTaskWakesAnotherWorker() throws Exception {
    var ran = new Semaphore(0);
    var done = new CompletableFuture<Boolean>();

    pool.execute(() -> {
      pool.execute(() -> {});
      pool.execute(ran::release);
      ran.acquireUninterruptibly();
      done.complete(true);
    });

    assertThat(done.get(1, TimeUnit.MINUTES)).isTrue();
  }

  @Test
  void aTaskCanWaitForTheFutureOfItsSuccessor() throws Exception {
    for (int round = 0; round < 1_000; round++) {
      var inner = new CompletableFuture<Boolean>();
      var outer = new CompletableFuture<Boolean>();

      pool.execute(() -> {
        pool.execute(() -> inner.complete(true));
        outer.complete(inner.join());
      });

      assertThat(outer.get(1, TimeUnit.MINUTES)).isTrue();
    }
  }
}
