package io.sampo.cluster.control.formation;

import io.sampo.shard.model.PeerHealth.Metadata;
import java.time.Duration;

/// Decides what this peer reports of its {@link Metadata}, once per heartbeat. Does no IO. Not
/// thread-safe.
///
/// A *witness* is another peer that works and has a Raft leader. It shows that a majority commits
/// without this peer. The first matching row applies:
///
/// | state | when |
/// |---|---|
/// | `BEHIND` | A witness is ahead, and this peer's disk or Raft member has failed or stalled. |
/// | `BEHIND` | A witness is ahead, and this peer has applied nothing for the limit. |
/// | `BEHIND` | There has been a witness, but no leader here, for the limit. |
/// | `BEHIND` | It was behind, has not caught up, and has had a witness within the limit. |
/// | `FAILED` | Its Raft member has failed. |
/// | `NO_LEADER` | It has had no leader for three failure timeouts. |
/// | `CURRENT` | Otherwise |
///
/// So a peer without a witness never becomes `BEHIND`, and half of a cluster goes on serving. See
/// `docs/contributing/protocols.md#health`.
public final class MetadataCheck {
  /** The limit in failure timeouts. It outlasts an election, in which a peer has no leader. */
  private static final int LIMIT_TIMEOUTS = 4;

  /** The most that one check counts, so that a pause or starvation of this process is no lag. */
  private static final Duration MAX_STEP = HeartbeatExchange.PERIOD.multipliedBy(2);

  /** The index of the witnesses if there is none. */
  public static final long NO_WITNESS = -1;

  private final long limitNanos;
  private final long maxLeaderlessNanos;
  private Metadata state = Metadata.CURRENT;
  private long lastApplied;

  /** The witnesses' catalog index at the last check that had any. */
  private long targetIndex;

  private long checkedNanos;
  private long leaderlessNanos;
  private long cutOffNanos;
  private long laggingNanos;
  private long unwitnessedNanos;

  /**
   * What this peer knows at one heartbeat.
   *
   * @param raftWorks false if its Raft member has failed, until that has caught up
   * @param diskWorks false if its disk has stalled or failed
   * @param applied the index of the last Raft entry that it has applied
   * @param index its catalog index
   * @param witnessedIndex the highest catalog index of a witness, or {@link #NO_WITNESS}
   */
  public record Observation(
      boolean hasLeader,
      boolean raftWorks,
      boolean diskWorks,
      long applied,
      long index,
      long witnessedIndex) {}

  public MetadataCheck(Duration failureTimeout, long nowNanos) {
    limitNanos = LIMIT_TIMEOUTS * failureTimeout.toNanos();
    maxLeaderlessNanos = PeerLivenessTracker.MAX_LEADERLESS_TIMEOUTS * failureTimeout.toNanos();
    checkedNanos = nowNanos;
  }

  /** Returns the state to report now. */
  public Metadata next(Observation now, long nowNanos) {
    long step = Math.min(nowNanos - checkedNanos, MAX_STEP.toNanos());
    checkedNanos = nowNanos;
    boolean isWitnessed = now.witnessedIndex() != NO_WITNESS;
    boolean lags = now.index() < now.witnessedIndex();
    leaderlessNanos = now.hasLeader() ? 0 : leaderlessNanos + step;
    cutOffNanos = !now.hasLeader() && isWitnessed ? cutOffNanos + step : 0;
    laggingNanos = lags && now.applied() == lastApplied ? laggingNanos + step : 0;
    unwitnessedNanos = isWitnessed ? 0 : unwitnessedNanos + step;

    // The witnesses move on, so this peer has caught up once it has what they had last time.
    boolean hasCaughtUp = now.hasLeader() && now.raftWorks() && now.index() >= targetIndex;
    if ((lags && !(now.raftWorks() && now.diskWorks()))
        || Math.max(laggingNanos, cutOffNanos) >= limitNanos
        || (state == Metadata.BEHIND && !hasCaughtUp && unwitnessedNanos < limitNanos)) {
      assert state == Metadata.BEHIND || isWitnessed : "becomes behind without a witness";
      state = Metadata.BEHIND;
    } else if (!now.raftWorks()) {
      state = Metadata.FAILED;
    } else {
      state = leaderlessNanos >= maxLeaderlessNanos ? Metadata.NO_LEADER : Metadata.CURRENT;
    }
    assert state != Metadata.BEHIND || unwitnessedNanos < limitNanos
        : "stays behind without a witness";
    lastApplied = now.applied();
    targetIndex = isWitnessed ? now.witnessedIndex() : targetIndex;
    return state;
  }
}
