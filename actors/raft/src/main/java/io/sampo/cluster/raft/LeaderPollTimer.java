package io.sampo.cluster.raft;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Times a loop that has work mainly on the Raft leader. A follower polls rarely, except for a while
 * after its Raft status has changed. Only the loop's thread may call {@link #await}.
 */
public final class LeaderPollTimer {
  static final Duration FOLLOWER_PERIOD = Duration.ofSeconds(1);

  /** Covers the entries that a follower applies after it has found a leader. */
  static final int POLLS_AFTER_CHANGE = 50;

  private final RaftGroup group;
  private final Semaphore changes = new Semaphore(0);
  private int fastPolls = POLLS_AFTER_CHANGE;

  private LeaderPollTimer(RaftGroup group) {
    this.group = group;
  }

  /** Creates a timer that every change of the group's status wakes. */
  public static LeaderPollTimer following(RaftGroup group) {
    var timer = new LeaderPollTimer(group);
    group.listen(_ -> timer.wake());
    return timer;
  }

  /** Ends the current or the next wait. Thread-safe. */
  public void wake() {
    changes.release();
  }

  /** Waits for the next poll: for {@code period} at most, unless this is an idle follower. */
  public void await(Duration period, boolean isBusy) throws InterruptedException {
    if (changes.tryAcquire(nextDelay(period, isBusy).toNanos(), TimeUnit.NANOSECONDS)) {
      changes.drainPermits();
      fastPolls = POLLS_AFTER_CHANGE;
    }
  }

  Duration nextDelay(Duration period, boolean isBusy) {
    if (fastPolls > 0) {
      fastPolls--;
      return period;
    }
    var view = group.view();
    return isBusy || view.leads() || view.leader().isEmpty() ? period : FOLLOWER_PERIOD;
  }
}
