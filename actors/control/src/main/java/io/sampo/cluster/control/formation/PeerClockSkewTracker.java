package io.sampo.cluster.control.formation;

import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

/**
 * Tracks the peers' wall clocks from heartbeats and derives a cluster-wide time. That time is used
 * for write timestamps if the local clock is too far off. Thread-safe.
 *
 * <p>The cluster time is the median clock of all live peers, including this one. With an even count
 * the earlier clock wins, because a timestamp from the future does lasting damage. Each clock is
 * stored as an offset from {@code System.nanoTime}, so the bound holds immediately after the local
 * clock is changed and while no peer is reachable.
 */
public final class PeerClockSkewTracker {
  /**
   * The tolerated clock skew. It is large enough that NTP-synchronized clocks are never corrected.
   */
  public static final Duration MAX_SKEW = Duration.ofSeconds(10);

  /**
   * The length of a clock sampling window. A peer counts as live for one window after its latest
   * heartbeat. If its clock is set back, the estimate reflects that after two windows.
   */
  private static final Duration WINDOW = Duration.ofSeconds(5);

  private static final long UNKNOWN = Long.MIN_VALUE;

  private final Map<PeerId, Clock> clocks = new HashMap<>();
  private volatile long medianBaseMillis = UNKNOWN;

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
    medianBaseMillis = all[(all.length - 1) / 2];
  }

  /** Returns the local wall time, or the peers' median time if the two differ by over 10 s. */
  public long bounded(long ownMillis, long nowNanos) {
    long median = medianBaseMillis;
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
