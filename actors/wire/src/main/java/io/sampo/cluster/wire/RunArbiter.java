package io.sampo.cluster.wire;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Decides which of the runs that claim to be one member is accepted. Does no IO, and is not
/// thread-safe. The *holder* is the accepted run, and a *contender* any other.
///
/// | The run | The holder | Verdict |
/// |---|---|---|
/// | is the holder | | accepted |
/// | was the holder | | replaced |
/// | contends | has no open connection | accepted |
/// | contends | is silent for the limit, and has ignored pings | accepted |
/// | contends | was heard a limit after the contest began | duplicate |
/// | contends | otherwise | contested: the caller pings the holder |
///
/// A contest lasts a silence limit, because the last frames of a dead holder may arrive late.
final class RunArbiter {
  /** The number of former holders, and of contenders, that are remembered. */
  private static final int MAX_RUNS = 16;

  private final long silenceLimitNanos;
  private final long pingTimeoutNanos;
  private final SequencedSet<UUID> replaced = new LinkedHashSet<>();
  private final SequencedMap<UUID, Long> contendingSinceNanos = new LinkedHashMap<>();
  private @Nullable UUID holder;

  RunArbiter(Duration silenceLimit) {
    this.silenceLimitNanos = silenceLimit.toNanos();
    this.pingTimeoutNanos = Math.min(silenceLimitNanos, FailureDetector.SILENCE.toNanos());
  }

  /**
   * Judges a run's claim, and makes the run the holder if it is accepted.
   *
   * @param connected true if the holder has an open connection
   * @param heardNanos when the holder was last heard
   */
  Verdict judge(UUID run, boolean connected, long heardNanos, long nowNanos) {
    if (run.equals(holder)) {
      return Verdict.ACCEPTED;
    }
    if (replaced.contains(run)) {
      return Verdict.REPLACED;
    }
    if (!connected) {
      return accept(run);
    }
    long sinceNanos = contendingSinceNanos.computeIfAbsent(run, _ -> nowNanos);
    if (contendingSinceNanos.size() > MAX_RUNS) {
      contendingSinceNanos.pollFirstEntry();
    }
    // Silence alone proves nothing: heartbeats may be relayed, or this process may have paused.
    if (nowNanos - heardNanos >= silenceLimitNanos && nowNanos - sinceNanos >= pingTimeoutNanos) {
      return accept(run);
    }
    return heardNanos - sinceNanos >= silenceLimitNanos ? Verdict.DUPLICATE : Verdict.CONTESTED;
  }

  private Verdict accept(UUID run) {
    if (holder != null && replaced.add(holder) && replaced.size() > MAX_RUNS) {
      replaced.removeFirst();
    }
    holder = run;
    contendingSinceNanos.clear();
    return Verdict.ACCEPTED;
  }
}
