package io.sampo.cluster.control.job;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class RepeatedTaskTest {
  private final AtomicLong millis = new AtomicLong();
  private final List<Long> starts = new ArrayList<>();

  /** Ticks for 20 s of a task with an interval of 5 s. */
  private void run(Runnable work) {
    var interval = Duration.ofSeconds(5);
    var task =
        new RepeatedTask(
            () -> millis.get() * 1_000_000,
            Runnable::run,
            interval,
            interval,
            () -> {
              starts.add(millis.get());
              work.run();
            },
            _ -> {});
    for (; millis.get() < 20_000; millis.addAndGet(200)) {
      task.startIfDue();
    }
  }

  @Test
  void startsOneIntervalAfterTheLastStartHoweverLongItRan() {
    run(() -> millis.addAndGet(3000));

    assertThat(starts).containsExactly(0L, 5000L, 10_000L, 15_000L);
  }

  @Test
  void backsOffUpToItsLimit() {
    run(() -> {
      throw new IllegalStateException("the store is down");
    });

    assertThat(starts).containsExactly(0L, 200L, 600L, 1400L, 3000L, 6200L, 11_200L, 16_200L);
  }
}
