package io.sampo.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.Scheduler;
import org.apache.pekko.actor.SchedulerException;
import org.apache.pekko.event.NoLogging;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import scala.concurrent.ExecutionContext;

@Timeout(60)
class TicklessSchedulerTest {
  private static final Duration SOON = Duration.ofMillis(1);
  private static final Duration NEVER = Duration.ofDays(200 * 365);

  private final BlockingQueue<Runnable> due = new LinkedBlockingQueue<>();
  private final ExecutionContext executor = ExecutionContext.fromExecutor(due::add);
  private final List<String> ran = new ArrayList<>();
  private final TicklessScheduler scheduler =
      new TicklessScheduler(
          ConfigFactory.parseString("pekko.scheduler.tick-duration = 1ms"),
          NoLogging.getInstance(),
          Thread.ofPlatform().daemon().factory());

  @AfterEach
  void close() {
    scheduler.close();
  }

  private Cancellable once(Duration delay, String name) {
    return scheduler.scheduleOnce(delay, () -> ran.add(name), executor);
  }

  /** Runs all tasks that are due before a new timer. */
  private void runDueTasks() throws InterruptedException {
    once(Duration.ofMillis(20), "end");
    while (!ran.remove("end")) {
      due.take().run();
    }
  }

  @Test
  void anEarlierTimerOvertakesOneThatIsWaiting() throws InterruptedException {
    once(NEVER, "late");
    var early = once(SOON, "early");

    runDueTasks();

    assertThat(ran).containsExactly("early");
    assertThat(early.cancel()).isFalse();
    assertThat(early.isCancelled()).isFalse();
  }

  @Test
  void aTimerWithoutDelayExpiresAtOnce() {
    once(Duration.ZERO, "now");

    assertThat(due).hasSize(1);
  }

  @Test
  void repeatsAtAFixedRateUntilCancelled() throws InterruptedException {
    var timer = scheduler.scheduleAtFixedRate(SOON, SOON, () -> ran.add("tick"), executor);
    for (int i = 0; i < 3; i++) {
      due.take().run();
    }

    assertThat(timer.cancel()).isTrue();
    assertThat(timer.cancel()).isFalse();
    runDueTasks();

    assertThat(ran).hasSize(3);
  }

  @Test
  void aRepetitionEndsQuietlyWhenItsActorHasStopped() throws InterruptedException {
    scheduler.scheduleAtFixedRate(
        SOON,
        SOON,
        () -> {
          ran.add("tick");
          throw new SchedulerException("stopped");
        },
        executor);

    runDueTasks();
    runDueTasks();

    assertThat(ran).hasSize(1);
  }

  @Test
  void repetitionsEndQuietlyWhenTheSchedulerCloses() throws InterruptedException {
    scheduler.scheduleAtFixedRate(SOON, SOON, () -> ran.add("rate"), executor);
    scheduler.scheduleWithFixedDelay(SOON, SOON, () -> ran.add("delay"), executor);
    var tasks = List.of(due.take(), due.take());

    scheduler.close();
    tasks.forEach(Runnable::run);

    assertThat(ran).containsExactlyInAnyOrder("rate", "delay");
  }

  @Test
  void closingRunsOnlyThePendingTasksThatAskForIt() {
    once(NEVER, "plain");
    scheduler.scheduleOnce(NEVER, (Scheduler.TaskRunOnClose) () -> ran.add("marked"), executor);
    var cancelled =
        scheduler.scheduleOnce(
            NEVER, (Scheduler.TaskRunOnClose) () -> ran.add("cancelled"), executor);
    assertThat(cancelled.cancel()).isTrue();

    scheduler.close();

    assertThat(ran).containsExactly("marked");
    assertThatIllegalStateException().isThrownBy(() -> once(SOON, "closed"));
  }
}
