package io.sampo.cluster.control.formation;

import io.sampo.runtime.ClusterClock;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the peers' wall clocks from heartbeats and derives a cluster-wide time. That time is used
 * for write timestamps if the local clock is too far off. Thread-safe.
 *
 * <p>The cluster time is the median clock of all live peers, including this one. With an even count
 * the earlier clock wins, because a timestamp from the future does lasting damage. Each clock is
 * stored as an offset from {@code System.nanoTime}, so the bound holds immediately after the local
 * clock is changed. While no peer is reachable, the last time on which a majority of at least two
 * clocks agreed stays in force, or else the local clock does. A clock that merely won a tie thus
 * stops counting with its peer.
 */
public final class PeerClockSkewTracker {
  /**
   * The tolerated clock skew. It is large enough that NTP-synchronized clocks are never corrected.
   */
  public static final Duration MAX_SKEW = ClusterClock.MAX_SKEW;

  /**
   * The length of a clock sampling window. A peer counts as live for one window after its latest
   * heartbeat. If its clock is set back a little, the estimate reflects that after two windows.
   */
  private static final Duration WINDOW = Duration.ofSeconds(5);

  /**
   * A clock that is set back by more is followed at once. Deadlines from before and after such a
   * step are too far apart to be confused.
   */
  private static final long LARGE_STEP_MILLIS = 30_000;

  /** Smaller steps of the local clock leave enough of the shortest start deadline. */
  private static final long MIN_STEP_MILLIS = 100;

  private static final long UNKNOWN = Long.MIN_VALUE;

  private final Map<PeerId, Clock> clocks = new HashMap<>();
  private final Map<PeerId, Long> latestMillis = new HashMap<>();
  private final Map<PeerId, Step> steps = new HashMap<>();
  private volatile Estimate estimate = new Estimate(UNKNOWN, UNKNOWN, 0);
  private long ownBaseMillis = UNKNOWN;
  private @Nullable Long ownStepNanos;

  /** The cluster time at the latest heartbeat, and the last one that a majority shared. */
  private record Estimate(long medianBaseMillis, long agreedBaseMillis, long nanos) {}

  /** A large step back of a peer's clock, whose deadlines from {@code fromMillis} on predate it. */
  private record Step(long formerBaseMillis, long fromMillis, long nanos) {}

  /**
   * Estimates one peer's wall clock as an offset from a local clock. The largest recent offset is
   * used, because it comes from the heartbeat with the least delay.
   */
  static final class Clock {
    long heardNanos;
    long windowFromNanos;
    long inWindowMillis = UNKNOWN;
    long beforeMillis = UNKNOWN;

    Clock(long nowNanos) {
      windowFromNanos = nowNanos;
    }

    void read(long baseMillis, long nowNanos) {
      if (nowNanos - windowFromNanos > WINDOW.toNanos()) {
        windowFromNanos = nowNanos;
        beforeMillis = inWindowMillis;
        inWindowMillis = UNKNOWN;
      }
      inWindowMillis = Math.max(inWindowMillis, baseMillis);
      heardNanos = nowNanos;
    }

    boolean isLive(long nowNanos) {
      return nowNanos - heardNanos <= WINDOW.toNanos();
    }

    long baseMillis() {
      return Math.max(inWindowMillis, beforeMillis);
    }
  }

  /** Records a peer's clock. The median follows with the next {@link #recordHeartbeat}. */
  synchronized void recordClock(PeerId peer, long peerMillis, long nowNanos) {
    // A delayed heartbeat shows an old time too, but not one before that of its predecessor.
    var previous = latestMillis.put(peer, peerMillis);
    if (previous != null && previous - peerMillis > LARGE_STEP_MILLIS) {
      long former = Objects.requireNonNull(clocks.remove(peer)).baseMillis();
      steps.put(peer, new Step(former, previous - (previous - peerMillis) / 3, nowNanos));
    }
    clocks
        .computeIfAbsent(peer, _ -> new Clock(nowNanos))
        .read(base(peerMillis, nowNanos), nowNanos);
  }

  /** Records the clock in a peer's heartbeat, which arrived at local time {@code ownMillis}. */
  synchronized void recordHeartbeat(PeerId peer, long peerMillis, long ownMillis, long nowNanos) {
    recordClock(peer, peerMillis, nowNanos);
    var others =
        clocks.values().stream()
            .filter(clock -> clock.isLive(nowNanos))
            .mapToLong(Clock::baseMillis);
    var all =
        LongStream.concat(others, LongStream.of(base(ownMillis, nowNanos))).sorted().toArray();
    long median = all[(all.length - 1) / 2];
    long agreeing =
        LongStream.of(all).filter(base -> Math.abs(base - median) <= MAX_SKEW.toMillis()).count();
    boolean isAgreed = agreeing > all.length / 2;
    estimate = new Estimate(median, isAgreed ? median : estimate.agreedBaseMillis(), nowNanos);
    noteOwnClock(ownMillis, nowNanos);
  }

  private void noteOwnClock(long ownMillis, long nowNanos) {
    long base = base(ownMillis, nowNanos);
    if (ownBaseMillis != UNKNOWN && ownBaseMillis - base > MIN_STEP_MILLIS) {
      ownStepNanos = nowNanos;
    }
    ownBaseMillis = base;
  }

  /** Returns true while other peers may not have noticed that the local clock was set back. */
  public synchronized boolean hasSteppedBack(long ownMillis, long nowNanos) {
    noteOwnClock(ownMillis, nowNanos);
    return ownStepNanos != null && isRecent(ownStepNanos, nowNanos);
  }

  private static boolean isRecent(long stepNanos, long nowNanos) {
    return nowNanos - stepNanos <= 3 * WINDOW.toNanos();
  }

  /**
   * Returns whether a deadline on a peer's clock has passed, or empty if that clock is unknown. The
   * local wall clock plays no part.
   */
  public synchronized Optional<Boolean> hasPassed(PeerId peer, long deadlineMillis, long nowNanos) {
    var step = steps.get(peer);
    if (step != null && isRecent(step.nanos(), nowNanos) && deadlineMillis >= step.fromMillis()) {
      return Optional.of(step.formerBaseMillis() > base(deadlineMillis, nowNanos));
    }
    return Optional.ofNullable(clocks.get(peer))
        .map(clock -> clock.baseMillis() > base(deadlineMillis, nowNanos));
  }

  /** Returns the local wall time, or the peers' median time if the two differ by over 10 s. */
  public long bounded(long ownMillis, long nowNanos) {
    var last = estimate;
    boolean isAlone = nowNanos - last.nanos() > WINDOW.toNanos();
    long median = isAlone ? last.agreedBaseMillis() : last.medianBaseMillis();
    if (median == UNKNOWN) {
      return ownMillis;
    }
    long skewMillis = median - base(ownMillis, nowNanos);
    return Math.abs(skewMillis) <= MAX_SKEW.toMillis() ? ownMillis : ownMillis + skewMillis;
  }

  /**
   * Returns the clock offset of each live peer whose skew exceeds {@link #MAX_SKEW}. A positive
   * offset means that the peer is ahead of the local clock.
   */
  public synchronized Map<PeerId, Duration> skews(long ownMillis, long nowNanos) {
    var skews = new HashMap<PeerId, Duration>();
    clocks.forEach((peer, clock) -> {
      long skewMillis = clock.baseMillis() - base(ownMillis, nowNanos);
      if (clock.isLive(nowNanos) && Math.abs(skewMillis) > MAX_SKEW.toMillis()) {
        skews.put(peer, Duration.ofMillis(skewMillis));
      }
    });
    return skews;
  }

  private static long base(long wallMillis, long nowNanos) {
    return wallMillis - TimeUnit.NANOSECONDS.toMillis(nowNanos);
  }
}
