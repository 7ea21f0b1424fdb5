package io.sampo.transfer.points;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.runtime.Scheduler;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointWriteTimestamps;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.VectorValue;
import io.sampo.transfer.files.TransferRateLimiter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PointStreamPacerTest {
  private static final long SECOND = 1_000_000_000;

  /** A page of about 1 MB. */
  private static final List<ReplicatedPoint> PAGE =
      List.of(
          new ReplicatedPoint(
              PointId.num(1),
              PointWriteTimestamps.UNKNOWN,
              Payload.EMPTY,
              Map.of("", new VectorValue.Dense(new float[250_000]))));

  /** Advances its clock by each delay instead of waiting. */
  private static final class SkippingScheduler implements Scheduler {
    private long nanos;

    @Override
    public long nanoTime() {
      return nanos;
    }

    @Override
    public void execute(Runnable task) {
      task.run();
    }

    @Override
    public void later(Duration delay, Executor executor, Runnable task) {
      nanos += delay.toNanos();
      task.run();
    }

    @Override
    public <T> CompletableFuture<T> within(Duration limit, CompletableFuture<T> future) {
      return future;
    }
  }

  @ParameterizedTest
  @CsvSource({"0, 0", "2000000, 5", "1000, 10"})
  void waitsForTheRateLimitButNotBeyondTheStep(long bytesPerSecond, long seconds) {
    var time = new SkippingScheduler();
    var pacer =
        new PointStreamPacer(
            new TransferRateLimiter(bytesPerSecond, time::nanoTime), time, () -> 0);
    for (int page = 0; page < 11; page++) {
      pacer.sent(PAGE);
      assertThat(pacer.awaitTurn(10 * SECOND)).isCompleted();
    }
    assertThat(time.nanoTime() / SECOND).isEqualTo(seconds);
  }

  @Test
  void restsAsLongAsAPageTookWhileReadsAreRecent() {
    var time = new SkippingScheduler();
    var reads = new AtomicLong();
    var pacer = new PointStreamPacer(new TransferRateLimiter(0, time::nanoTime), time, reads::get);
    assertThat(restAfter(30, pacer, time)).isZero();

    reads.incrementAndGet();
    assertThat(restAfter(30, pacer, time)).hasMillis(30);
    assertThat(restAfter(500, pacer, time)).hasMillis(200);

    time.nanos += SECOND;
    assertThat(restAfter(30, pacer, time)).isZero();
  }

  private static Duration restAfter(
      long pageMillis, PointStreamPacer pacer, SkippingScheduler time) {
    long start = time.nanos;
    time.nanos += Duration.ofMillis(pageMillis).toNanos();
    long end = time.nanos;
    assertThat(pacer.rest(start)).isCompleted();
    return Duration.ofNanos(time.nanos - end);
  }
}
