package io.sampo.cluster.standby;

import io.sampo.cluster.standby.core.FollowerAction;
import io.sampo.cluster.standby.remote.Remote;
import io.sampo.cluster.standby.remote.SourceRequest;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Shares a remote among the followers of one peer, and bounds their requests. Thread-safe. */
final class SourceChannel {
  /**
   * The most requests at once. With more followers than this, each polls at intervals, because long
   * polls would take all permits.
   */
  private static final int MAX_REQUESTS = 32;

  private static final int MAX_COPIES = 4;
  private static final Duration IDLE_WAIT = Duration.ofSeconds(1);

  /**
   * The minimum time between a follower's reads while it has no backlog. It lets writes gather into
   * batches if the source is near.
   */
  private static final Duration MIN_READ_INTERVAL = Duration.ofMillis(40);

  private final Remote remote;
  private final Site site;
  private final Semaphore requests = new Semaphore(MAX_REQUESTS, true);
  private final Semaphore copies = new Semaphore(MAX_COPIES, true);
  private volatile int followers;
  private volatile boolean draining;
  private volatile @Nullable UUID fence;

  SourceChannel(Remote remote, Site site) {
    this.site = site;
    this.remote = remote;
  }

  void setFollowers(int count) {
    followers = count;
  }

  /**
   * Notes the state of a switchover, during which followers read without long polls.
   *
   * @param fenced the switchover's id once the source has confirmed its fence, and else {@code
   *     null}
   */
  void setSwitchover(boolean running, @Nullable UUID fenced) {
    draining = running;
    fence = fenced;
  }

  @Nullable UUID fence() {
    return fence;
  }

  /**
   * Waits until a follower's next read is due, and returns how long the source may wait for new
   * operations before it responds.
   */
  Duration pace(FollowerAction.Backlog backlog, Duration sinceLastRead) {
    if (backlog == FollowerAction.Backlog.PENDING) {
      return Duration.ZERO;
    }
    boolean holds = !draining && followers <= MAX_REQUESTS;
    var interval =
        holds || draining || backlog == FollowerAction.Backlog.RECENT
            ? MIN_READ_INTERVAL
            : IDLE_WAIT;
    var left = interval.minus(sinceLastRead);
    if (left.isPositive() && left.compareTo(interval) <= 0) {
      site.pause(left);
    }
    return holds ? IDLE_WAIT : Duration.ZERO;
  }

  <R> R call(SourceRequest<R> request) {
    return runWithPermit(requests, () -> remote.call(request));
  }

  /** Runs a step that holds a page of points in memory. At most {@link #MAX_COPIES} run at once. */
  <T> T copy(Supplier<T> step) {
    return runWithPermit(copies, step);
  }

  void avoidPeer() {
    remote.avoidPeer();
  }

  private static <T> T runWithPermit(Semaphore permits, Supplier<T> work) {
    permits.acquireUninterruptibly();
    try {
      return work.get();
    } finally {
      permits.release();
    }
  }
}
