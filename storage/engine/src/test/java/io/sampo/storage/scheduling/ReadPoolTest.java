package io.sampo.storage.scheduling;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ProfileDetail;
import io.sampo.storage.model.ProfileStep;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ProfileRecorder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ReadPoolTest {
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private final AtomicLong waited = new AtomicLong();
  private final ReadPool pool = new ReadPool(1, waited::addAndGet);

  @AfterEach
  void stop() throws InterruptedException {
    pool.stop(PATIENCE);
  }

  @Test
  void aLongReadPausesForAnotherTenantAndReportsTheWait() throws Exception {
    var profile = new ProfileRecorder("read", new PeerId(1), ProfileStep.Level.BASIC);
    var slow = deadline(1, PATIENCE).within(profile.root());
    var isReleased = new AtomicBoolean();
    var scan = submit(slow, () -> spin(slow, isReleased));

    submit(deadline(2, PATIENCE), () -> isReleased.set(true)).get();

    scan.get();
    assertThat((Long) profile.snapshot().root().details().get(ProfileDetail.QUEUE_NANOS))
        .isPositive();
    assertThat(waited.get()).isPositive();
  }

  @Test
  void aReadThatPausesWithALockDoesNotDeadlockThePool() throws Exception {
    var lock = new ReentrantLock();
    var holder = deadline(1, PATIENCE);
    var first =
        submit(
            holder,
            () -> {
              lock.lock();
              try {
                while (!lock.hasQueuedThreads()) {
                  holder.check();
                }
              } finally {
                lock.unlock();
              }
            });

    submit(deadline(2, PATIENCE), lock::lock).get();

    assertThat(first).succeedsWithin(PATIENCE);
  }

  @Test
  void aQueuedReadFailsAtItsDeadlineWithoutRunning() throws Exception {
    var slow = deadline(1, PATIENCE);
    var isReleased = new AtomicBoolean();
    var scan = submit(slow, () -> spin(slow, isReleased));

    var late = submit(deadline(1, Duration.ofMillis(20)), () -> isReleased.set(true));

    assertThatThrownBy(late::get).hasCauseInstanceOf(RejectedException.class);
    assertThat(isReleased).isFalse();
    isReleased.set(true);
    scan.get();
  }

  @Test
  void moreTenantsThanMayPauseAllFinish() throws Exception {
    var reads = new ArrayList<CompletableFuture<?>>();
    for (int tenant = 0; tenant < 100; tenant++) {
      var deadline = deadline(tenant, PATIENCE);
      Runnable scan =
          () -> {
            long endNanos = ReadPool.workNanos() + 5 * ReadScheduler.SLICE_NANOS;
            while (ReadPool.workNanos() - endNanos < 0) {
              deadline.check();
            }
          };
      reads.add(submit(deadline, scan));
    }

    assertThat(reads).allSatisfy(read -> assertThat(read).succeedsWithin(PATIENCE));
  }

  @Test
  void stoppingEndsPausedReadsAndRejectsNewOnes() throws Exception {
    var started = new CountDownLatch(2);
    var reads = new ArrayList<CompletableFuture<?>>();
    for (int tenant = 0; tenant < 2; tenant++) {
      var deadline = deadline(tenant, PATIENCE);
      Runnable scan =
          () -> {
            started.countDown();
            while (!Thread.currentThread().isInterrupted()) {
              deadline.check();
            }
          };
      reads.add(submit(deadline, scan));
    }
    started.await();

    pool.stop(PATIENCE);

    assertThat(reads).allMatch(CompletableFuture::isDone);
    assertThatThrownBy(() -> pool.execute(() -> {})).isInstanceOf(RejectedExecutionException.class);
  }

  private static Deadline deadline(int tenant, Duration timeout) {
    return Deadline.in("Query", timeout)
        .scheduledAs(ReadTicket.ofClient(new UUID(1, 1), new Tenant(tenant, 0)));
  }

  private static void spin(Deadline deadline, AtomicBoolean isReleased) {
    while (!isReleased.get()) {
      deadline.check();
    }
  }

  private CompletableFuture<Boolean> submit(Deadline deadline, Runnable work) {
    var result = new CompletableFuture<Boolean>();
    Runnable read =
        () -> {
          work.run();
          result.complete(true);
        };
    deadline.submit(pool, ReadTask.Kind.READ, read, result::completeExceptionally);
    return result;
  }
}
