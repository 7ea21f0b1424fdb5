package io.sampo.storage.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.memory.MemoryBudget.Use;
import io.sampo.storage.model.Reservation;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;

class IndexSpillerTest {
  private static final long MIB = 1 << 20;

  private final Queue<Runnable> spills = new ArrayDeque<>();

  /** A budget of which indexes can use 120 MiB, and large requests 150 MiB. */
  private final MemoryBudget budget = new MemoryBudget(160 * MIB, Duration.ofDays(1), spills::add);

  private record Index(Reservation memory) implements Spillable {
    @Override
    public long spillableBytes() {
      return memory.bytes();
    }

    @Override
    public void spill() {
      memory.close();
    }
  }

  @Test
  void spillsTheLargestIndexesAboveTheHighWatermark() {
    addIndex(10);
    addIndex(30);
    addIndex(15);
    assertThat(spills).isEmpty();

    addIndex(10);
    spills.remove().run();

    assertThat(budget.usedBytes(Use.INDEX)).isEqualTo(35 * MIB);
  }

  @Test
  void fixedOverheadRaisesTheWatermarks() {
    addIndex(5);
    budget.open(Use.INDEX).force(100 * MIB);
    spills.remove().run();
    addIndex(1);

    assertThat(spills).isEmpty();
    assertThat(budget.usedBytes(Use.INDEX)).isEqualTo(106 * MIB);
  }

  @Test
  void writersSpillOnlyWhenTheBackgroundFallsBehind() {
    var writer = addIndex(80);
    budget.spiller().throttle(writer);
    assertThat(budget.usedBytes(Use.INDEX)).isEqualTo(80 * MIB);

    addIndex(20);
    budget.spiller().throttle(writer);
    assertThat(budget.usedBytes(Use.INDEX)).isEqualTo(20 * MIB);
  }

  @Test
  void aWriterOfSmallIndexesDoesNotWaitForTheSpillOfLargeOnes() {
    addIndex(100);

    budget.spiller().throttle(addIndex(1));

    assertThat(budget.usedBytes(Use.INDEX)).isEqualTo(101 * MIB);
  }

  @Test
  void requestsThatBlockThreadsAllWaitForTheSpill() {
    addIndex(120);
    try (var threads = Executors.newFixedThreadPool(2)) {
      Runnable request = () -> budget.open(Use.REQUEST).grow(50 * MIB);
      var first = CompletableFuture.runAsync(request, threads);
      var second = CompletableFuture.runAsync(request, threads);
      while (budget.waiting() + budget.rejections() < 2) {
        Thread.onSpinWait();
      }
      spills.remove().run();
      CompletableFuture.allOf(first, second).join();
    }
    assertThat(budget.usedBytes(Use.REQUEST)).isEqualTo(100 * MIB);
  }

  @Test
  void rejectsARequestThatStillDoesNotFitAfterTheSpill() {
    addIndex(20);
    budget.open(Use.INDEX).force(20 * MIB);
    var request = budget.open(Use.REQUEST).growAsync(140 * MIB);

    spills.remove().run();

    assertThat(request.exceptionNow()).hasMessageContainingAll("Too large", "130 MiB");
  }

  @Test
  void spillsNothingForARequestLargerThanTheBudget() {
    addIndex(20);
    assertThat(budget.open(Use.REQUEST).growAsync(151 * MIB)).isCompletedExceptionally();
    assertThat(spills).isEmpty();
  }

  private Index addIndex(long mebibytes) {
    var index = new Index(budget.open(Use.INDEX));
    budget.spiller().register(index);
    index.memory.grow(mebibytes * MIB);
    return index;
  }
}
