package io.sampo.storage.memory;

import static io.sampo.storage.memory.MemoryBudget.Use.BUILD;
import static io.sampo.storage.memory.MemoryBudget.Use.INDEX;
import static io.sampo.storage.memory.MemoryBudget.Use.REQUEST;
import static io.sampo.storage.memory.MemoryBudget.Use.WRITE_BACKLOG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.Reservation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class MemoryBudgetTest {
  private static final long MIB = 1 << 20;

  /** A budget of which large requests can use 150 MiB. */
  private final MemoryBudget budget = new MemoryBudget(160 * MIB, Duration.ofDays(1));

  @Test
  void requestThatCanNeverFitFailsAtOnceWithLimitAndSetting() {
    var request = holding(REQUEST, 100);

    assertThatThrownBy(() -> request.grow(Long.MAX_VALUE))
        .hasMessageStartingWith("Too large: ")
        .hasMessageContainingAll("150 MiB", "160 MiB", "-Xmx", "service.memory_budget_percent");
    assertThat(budget.usedBytes(REQUEST)).isEqualTo(100 * MIB);
    assertThat(budget.rejections()).isEqualTo(1);
  }

  @Test
  void waitersAreServedOldestFirst() {
    var running = holding(REQUEST, 100);
    var large = budget.open(REQUEST).growAsync(140 * MIB);
    var later = budget.open(REQUEST).growAsync(20 * MIB);
    assertThat(later).isNotDone();

    running.close();

    assertThat(large).isCompleted();
    assertThat(later).isNotDone();
  }

  @Test
  void smallRequestsPassWhileLargeOnesFillTheBudget() {
    holding(REQUEST, 150);
    budget.open(REQUEST).growAsync(MIB);

    assertThat(budget.open(REQUEST).growAsync(4096)).isCompleted();
  }

  @Test
  void waiterIsToldToRetryWhenItsTimeIsUp() {
    var impatient = new MemoryBudget(160 * MIB, Duration.ZERO);
    impatient.open(REQUEST).grow(100 * MIB);

    assertThatThrownBy(() -> impatient.open(REQUEST).grow(100 * MIB))
        .isInstanceOfSatisfying(
            RejectedException.class,
            e -> assertThat(e.rejection().retryAfterSeconds()).hasValue(1));
    assertThat(impatient.waiting()).isZero();
  }

  @Test
  void youngerOfTwoRequestsThatWaitForEachOtherIsRejected() {
    var older = holding(REQUEST, 70);
    var younger = holding(REQUEST, 70);
    var youngerGrows = younger.growAsync(30 * MIB);
    var olderGrows = older.growAsync(30 * MIB);

    assertThat(error(youngerGrows)).isInstanceOf(Rejection.Overloaded.class);
    younger.close();
    assertThat(olderGrows).isCompleted();
  }

  @Test
  void closingEndsTheWaitAndLaterGrowth() {
    holding(REQUEST, 150);
    var request = budget.open(REQUEST);
    var waiting = request.growAsync(MIB);

    request.close();
    request.force(MIB);

    assertThat(error(waiting)).isInstanceOf(Rejection.Overloaded.class);
    assertThat(request.tryGrow(1)).isFalse();
    assertThat(budget.usedBytes(REQUEST)).isEqualTo(150 * MIB);
  }

  @Test
  void backlogDoesNotWaitForRequestsButHasItsOwnBound() {
    holding(REQUEST, 150);
    var first = holding(WRITE_BACKLOG, 60);
    var second = budget.open(WRITE_BACKLOG).growAsync(MIB);
    assertThat(second).isNotDone();

    first.shrink(30 * MIB);

    assertThat(second).isCompleted();
  }

  @Test
  void indexesAndBuildsLeaveRoomForRequests() {
    holding(INDEX, 110);

    assertThat(error(budget.open(INDEX).growAsync(50 * MIB)))
        .isInstanceOf(Rejection.TooLarge.class);
    assertThat(error(budget.open(BUILD).growAsync(40 * MIB)))
        .isInstanceOf(Rejection.TooLarge.class);
    holding(BUILD, 30);
    assertThat(budget.open(REQUEST).tryGrow(10 * MIB)).isTrue();
  }

  @Test
  void someRequestsFinishWhenAllGrowInStepsBeyondTheBudget() {
    var finished = new AtomicInteger();
    var random = new Random(1);
    var tasks = new ArrayList<CompletableFuture<Void>>();
    try (var threads = Executors.newFixedThreadPool(16)) {
      for (int i = 0; i < 200; i++) {
        int steps = 100 + random.nextInt(50);
        tasks.add(CompletableFuture.runAsync(() -> run(steps, finished), threads));
      }
    }

    assertThat(tasks).allMatch(task -> task.isDone() && !task.isCompletedExceptionally());
    assertThat(finished).hasPositiveValue();
    assertThat(budget.usedBytes(REQUEST)).isZero();
  }

  private void run(int steps, AtomicInteger finished) {
    try (var request = budget.open(REQUEST)) {
      for (int step = 0; step < steps; step++) {
        request.grow(MIB);
        assertThat(budget.usedBytes(REQUEST)).isLessThanOrEqualTo(budget.limitBytes());
      }
      finished.incrementAndGet();
    } catch (RejectedException e) {
      assertThat(e.rejection()).isInstanceOf(Rejection.Overloaded.class);
    }
  }

  private Reservation holding(MemoryBudget.Use use, long mebibytes) {
    var reservation = budget.open(use);
    assertThat(reservation.tryGrow(mebibytes * MIB)).isTrue();
    return reservation;
  }

  private static Rejection error(CompletableFuture<Void> growth) {
    return ((RejectedException) growth.exceptionNow()).rejection();
  }
}
