package io.sampo.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ChainedExecutorTest {
  private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
  private final ChainedExecutor first = new ChainedExecutor("first", 1);
  private final ChainedExecutor second =
      new ChainedExecutor("second", 1, (_, e) -> failure.complete(e));
  private final ChainedExecutor wide = new ChainedExecutor("wide", 3);
  private final CompletableFuture<Void> gate = new CompletableFuture<>();

  @AfterEach
  void stop() {
    gate.complete(null);
    List.of(first, second, wide).forEach(ChainedExecutor::shutdown);
  }

  private static CompletableFuture<Thread> threadOf(Executor executor) {
    return CompletableFuture.supplyAsync(Thread::currentThread, executor);
  }

  private record Submitted(Thread by, List<CompletableFuture<Thread>> tasks) {}

  @Test
  void onlyTheFirstTaskThatATaskSubmitsStaysOnItsThread() {
    var submitted =
        CompletableFuture.supplyAsync(
                () ->
                    new Submitted(
                        Thread.currentThread(), List.of(threadOf(second), threadOf(wide))),
                first)
            .join();

    assertThat(submitted.tasks().getFirst().join()).isSameAs(submitted.by());
    assertThat(submitted.tasks().getLast().join().getName()).startsWith("wide-");
  }

  @Test
  void aBlockedFollowUpTakesNothingFromTheExecutorWhoseThreadItHas() {
    var blocked = new CompletableFuture<Thread>();
    first.execute(() ->
        second.execute(() -> {
          blocked.complete(Thread.currentThread());
          gate.join();
        }));

    assertThat(blocked.join().getName()).startsWith("first-");
    assertThat(threadOf(first).join()).isNotSameAs(blocked.join());
  }

  @Test
  void aLimitedNumberOfTasksVacateTheirPlaces() throws InterruptedException {
    var vacated = new AtomicInteger();
    var started = new CountDownLatch(ChainedExecutor.MAX_VACATED + 1);
    for (int i = 0; i <= ChainedExecutor.MAX_VACATED; i++) {
      first.execute(() -> {
        ChainedExecutor.vacate();
        vacated.addAndGet(ChainedExecutor.hasVacated() ? 1 : 0);
        started.countDown();
        gate.join();
      });
    }
    var last = threadOf(first);
    started.await();
    first.shutdown();

    assertThat(vacated).hasValue(ChainedExecutor.MAX_VACATED);
    assertThat(last).isNotDone();
    gate.complete(null);
    assertThat(first.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
    assertThat(last).isDone();
  }

  @Test
  void aWaitingTaskDoesNotWaitForTheFollowUpOfItsPredecessor() {
    var queued = new CompletableFuture<Void>();
    first.execute(() -> {
      queued.join();
      second.execute(gate::join);
    });
    var waiting = threadOf(first);
    queued.complete(null);

    assertThat(waiting.join().getName()).startsWith("first-");
  }

  @Test
  void aTaskCanWaitForAFollowUpThatItHasReleased() {
    var followUp =
        CompletableFuture.supplyAsync(
            () -> {
              var task = threadOf(second);
              ChainedExecutor.releaseFollowUp();
              return task.join();
            },
            first);

    assertThat(followUp.join().getName()).startsWith("second-");
  }

  @Test
  void tasksStartInTheOrderOfTheirSubmission() {
    var order = new ArrayList<Integer>();
    first.execute(() -> IntStream.range(0, 1000).forEach(i -> second.execute(() -> order.add(i))));

    threadOf(first).join();
    threadOf(second).join();

    assertThat(order).isEqualTo(IntStream.range(0, 1000).boxed().toList());
  }

  @Test
  void noMoreTasksRunThanAllowedAndNoneIsLost() throws InterruptedException {
    var done = new CountDownLatch(5000);
    var running = new AtomicInteger();
    var peak = new AtomicInteger();
    Runnable counted =
        () -> {
          peak.accumulateAndGet(running.incrementAndGet(), Math::max);
          running.decrementAndGet();
          done.countDown();
        };
    for (int i = 0; i < 5000; i++) {
      wide.execute(() -> first.execute(() -> second.execute(counted)));
    }

    done.await();

    assertThat(peak).hasValue(1);
  }

  @Test
  void aFailedTaskIsReportedAndItsFollowUpStillRuns() {
    var bug = new IllegalStateException("a bug");
    var interrupted = new CompletableFuture<Boolean>();
    second.execute(() -> {
      first.execute(() -> interrupted.complete(Thread.currentThread().isInterrupted()));
      Thread.currentThread().interrupt();
      throw bug;
    });

    assertThat(failure.join()).isSameAs(bug);
    assertThat(interrupted.join()).isFalse();
    assertThat(threadOf(second).join().getName()).startsWith("second-");
  }

  @Test
  void shutdownRejectsNewTasksAndRunsTheWaitingOnes() throws InterruptedException {
    first.execute(gate::join);
    var waiting = threadOf(first);

    first.shutdown();

    assertThatThrownBy(() -> threadOf(first)).isInstanceOf(RejectedExecutionException.class);
    assertThat(first.isTerminated()).isFalse();
    gate.complete(null);
    assertThat(first.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
    assertThat(waiting).isCompleted();
    waiting.join().join();
  }

  @Test
  void shutdownNowDropsTheWaitingTasks() throws InterruptedException {
    first.execute(gate::join);
    var waiting = threadOf(first);

    assertThat(first.shutdownNow()).hasSize(1);

    gate.complete(null);
    assertThat(first.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
    assertThat(waiting).isNotDone();
  }
}
