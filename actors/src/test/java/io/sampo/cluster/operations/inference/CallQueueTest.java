package io.sampo.cluster.operations.inference;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.InferenceContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class CallQueueTest {
  private static final ProviderSettings.Limits ONE_AT_A_TIME =
      new ProviderSettings.Limits(Duration.ofHours(1), 1, 1);

  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final CallQueue queue = new CallQueue("the server", ONE_AT_A_TIME, 1000, threads);
  private final CountDownLatch started = new CountDownLatch(1);
  private final CountDownLatch released = new CountDownLatch(1);
  private final CountDownLatch interrupted = new CountDownLatch(1);

  @AfterEach
  void stop() {
    threads.shutdownNow();
  }

  private void block() {
    started.countDown();
    try {
      released.await();
    } catch (InterruptedException _) {
      interrupted.countDown();
    }
  }

  private CompletableFuture<Void> run(InferenceContext request, Runnable... calls) {
    return queue.run(List.of(calls), request, null);
  }

  @Test
  void startsNoCallAfterAFailure() {
    var later = new AtomicInteger();
    var run =
        run(
            InferenceContext.anonymous(),
            () -> {
              throw Provider.badInput("broken");
            },
            later::incrementAndGet);

    assertThatThrownBy(run::join).hasMessageContaining("broken");
    threads.close();
    assertThat(later).hasValue(0);
  }

  @Test
  void timeoutCoversTheWaitForATurn() throws InterruptedException {
    var first = run(InferenceContext.anonymous(), this::block);
    started.await();
    var calls = new AtomicInteger();

    var second =
        queue.run(
            List.of(calls::incrementAndGet), InferenceContext.anonymous(), Duration.ofMillis(1));

    assertThatThrownBy(second::join)
        .hasMessageContaining("'Inference by the server' timed out after 1s");
    released.countDown();
    first.join();
    threads.close();
    assertThat(calls).hasValue(0);
  }

  @Test
  void cancellingInterruptsTheCallAndFreesItsTurn() throws InterruptedException {
    var run = run(InferenceContext.anonymous(), this::block);
    started.await();

    run.cancel(false);

    interrupted.await();
    assertThat(run(InferenceContext.anonymous(), () -> {})).succeedsWithin(Duration.ofMinutes(1));
  }

  @Test
  void boundsTheRequestsButNotTheRunsOfAnAdmittedOne() {
    var batch = InferenceContext.anonymous();
    var runs = new ArrayList<>(List.of(run(batch, this::block)));
    for (int i = 1; i < CallQueue.MAX_REQUESTS; i++) {
      runs.add(run(InferenceContext.anonymous(), this::block));
    }

    assertThat(run(InferenceContext.anonymous(), this::block).exceptionNow())
        .hasMessageContaining("too many requests are waiting for the server");
    runs.add(run(batch, this::block));
    released.countDown();
    runs.forEach(CompletableFuture::join);
    run(InferenceContext.anonymous(), () -> {}).join();
  }

  @Test
  void boundsTheMemoryOfWaitingRequests() {
    var memory = new MemoryBudget(1 << 30, Duration.ZERO).open(MemoryBudget.Use.REQUEST);
    memory.grow(1001);
    var large =
        run(new InferenceContext(null, Map.of(), memory, new ConcurrentHashMap<>()), this::block);

    assertThat(run(InferenceContext.anonymous(), this::block)).isCompletedExceptionally();
    released.countDown();
    large.join();
  }
}
