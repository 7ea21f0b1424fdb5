package io.sampo.cluster.inference;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.api.points.InferenceContext;
import io.sampo.cluster.control.job.ClockedScheduler;
import io.sampo.runtime.SystemScheduler;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(120)
class CallQueueTest {
  private static final ProviderSettings.Limits ONE_AT_A_TIME =
      new ProviderSettings.Limits(Duration.ofHours(1), 1, 1);

  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final CallQueue queue =
      new CallQueue("the server", ONE_AT_A_TIME, 1000, threads, SystemScheduler.INSTANCE);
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
    return queue.run(
        Stream.of(calls).map(CallQueueTest::call).toList(), request, null, () -> false);
  }

  private static ProviderCall call(Runnable work) {
    return () -> {
      work.run();
      return List.of();
    };
  }

  private static RejectedException rateLimit(Duration delay) {
    return new RejectedException(new Rejection.RateLimited("too fast", delay));
  }

  @Test
  void letsRunningCallsFinishAfterAFailure() throws InterruptedException {
    var run =
        new CallRun(
            List.of(
                call(this::block),
                call(() -> {
                  throw RejectedException.badInput("broken");
                })),
            Duration.ofHours(1),
            () -> false,
            SystemScheduler.INSTANCE);
    var turns = new Semaphore(2);
    threads.execute(() -> run.work(new Semaphore(1), turns));
    started.await();

    run.work(new Semaphore(1), turns);

    assertThat(run.done()).isNotDone();
    released.countDown();
    assertThatThrownBy(run.done()::join).hasMessageContaining("broken");
  }

  @ParameterizedTest
  @CsvSource({
    "3, 60, false, true",
    "4, 60, false, false",
    "4, 60, true, true",
    "60, 60, true, false"
  })
  void repeatsOnlyTheLimitedCallIfThePauseFits(
      int delay, int timeout, boolean mustWait, boolean isRepeated) {
    var calls = new ArrayList<String>();
    var nanos = new AtomicLong();
    var limited =
        call(() -> {
          calls.add("limited");
          if (calls.size() == 2) {
            throw rateLimit(Duration.ofSeconds(delay));
          }
        });
    // The clock jumps past the pause as soon as that has begun.
    LongSupplier clock =
        () -> calls.size() < 2 ? 0 : nanos.getAndSet(Duration.ofHours(1).toNanos());
    var run =
        new CallRun(
            List.of(call(() -> calls.add("first")), limited),
            Duration.ofSeconds(timeout),
            () -> mustWait,
            new ClockedScheduler(clock));

    run.work(new Semaphore(1), new Semaphore(1));

    assertThat(run.done().state())
        .isEqualTo(isRepeated ? Future.State.SUCCESS : Future.State.FAILED);
    assertThat(calls).startsWith("first", "limited").hasSize(isRepeated ? 3 : 2);
  }

  @Test
  void aPausedRequestHoldsNoTurn() throws InterruptedException {
    var limited =
        call(() -> {
          started.countDown();
          throw rateLimit(Duration.ofMinutes(30));
        });
    var paused = queue.run(List.of(limited), InferenceContext.anonymous(), null, () -> true);
    started.await();

    run(InferenceContext.anonymous(), () -> {}).join();

    assertThat(paused).isNotDone();
  }

  @Test
  void startsNoCallAfterAFailure() {
    var later = new AtomicInteger();
    var run =
        run(
            InferenceContext.anonymous(),
            () -> {
              throw RejectedException.badInput("broken");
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
            List.of(call(calls::incrementAndGet)),
            InferenceContext.anonymous(),
            Duration.ofMillis(1),
            () -> false);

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
  void aCollectionThatFillsTheQueueNeitherShutsOutNorStarvesAnother() throws InterruptedException {
    var calls = new Semaphore(0);
    for (int i = 0; i < CallQueue.MAX_REQUESTS; i++) {
      var _ =
          run(
              InferenceContext.anonymous().forCollection("flood"),
              () -> {
                started.countDown();
                calls.acquireUninterruptibly();
              });
    }
    started.await();

    var other = run(InferenceContext.anonymous().forCollection("other"), () -> {});
    int overtaking = 0;
    for (; !other.isDone(); overtaking++) {
      calls.release();
      other.copy().completeOnTimeout(null, 100, TimeUnit.MILLISECONDS).join();
    }

    assertThat(other).isCompleted();
    assertThat(overtaking).isLessThan(CallQueue.MAX_REQUESTS);
    calls.release(CallQueue.MAX_REQUESTS);
  }

  @Test
  void boundsTheMemoryOfWaitingRequests() {
    var memory = new MemoryBudget(1 << 30, Duration.ZERO).open(MemoryBudget.Use.REQUEST);
    memory.grow(1001);
    var large =
        run(
            new InferenceContext(null, Map.of(), memory, new ConcurrentHashMap<>(), ""),
            this::block);

    assertThat(run(InferenceContext.anonymous(), this::block)).isCompletedExceptionally();
    released.countDown();
    large.join();
  }
}
