package io.sampo.shard.actor;

import io.sampo.shard.core.HlcPhysicalClock;
import io.sampo.shard.core.ReplicaStateMachine;
import io.sampo.shard.model.ReplicaCommand;
import io.sampo.shard.model.ReplicaFsmState;
import io.sampo.shard.model.ReplicaWriteRequest;
import io.sampo.shard.model.VersionVector.Clock;
import io.sampo.shard.model.WriteTag;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation;
import java.time.InstantSource;
import java.util.function.IntUnaryOperator;

/**
 * Assigns a version stamp to each write that originates at this replica. A stamp consists of a
 * writer id, a sequence number and a hybrid logical timestamp. The writer id (clock id) changes
 * whenever the replica restarts. Only the replica's actor may use this class.
 */
final class WriteTimestampAssigner {
  /**
   * The time from which clock ids are counted: 2026-01-01. At each start, a replica derives a new
   * clock id from the current time to identify its writes.
   */
  private static final long CLOCK_ID_EPOCH_MILLIS = 1_767_225_600_000L;

  /**
   * The resolution of the time-based writer ids (clock ids) that a replica picks at startup. Any
   * restart takes longer than this, so ids do not repeat. The id range lasts 17 years.
   */
  private static final long CLOCK_STEP_MILLIS = 256;

  /** The most that a start adds to an id which is ahead of the time. It allows 2^20 starts. */
  private static final int CLOCK_ID_SPREAD = 1024;

  /** Each peer keeps its clock within ten seconds of the median. A later time is an error. */
  private static final long MAX_SKEW_MILLIS = 20_000;

  private final PeerId self;
  private final InstantSource time;
  private final IntUnaryOperator next;
  private final HlcPhysicalClock shardTime = new HlcPhysicalClock();
  private Clock clock;

  /** The latest wall-clock time of the operations logged since the replica's start. */
  private long latestMillis;

  /**
   * Creates the assigner. Given a minimum, {@code next} returns an unused writer id (clock id) that
   * is at least that large.
   */
  WriteTimestampAssigner(PeerId self, InstantSource time, IntUnaryOperator next) {
    this.self = self;
    this.time = time;
    this.next = next;
    this.clock = new Clock(self, 0);
  }

  /**
   * Picks a new writer id (clock id) when the replica starts. The id is derived from the current
   * time, because the WAL may not record the id that was in use before a crash.
   */
  void begin(ReplicaFsmState state) {
    long now = time.millis() - CLOCK_ID_EPOCH_MILLIS;
    int byTime = Math.clamp(now / CLOCK_STEP_MILLIS, 1, Integer.MAX_VALUE / 2);
    int used = state.versionVector().lastClock(self);
    // If the ids are ahead of the time, two starts from the same files must still differ.
    int unused = byTime > used ? byTime : used + 1 + (byTime - 1) % CLOCK_ID_SPREAD;
    clock = new Clock(self, next.applyAsInt(unused));
  }

  /**
   * Converts an update to a WAL append command. A new update gets a timestamp here; a replicated
   * update keeps the timestamp that its leader assigned.
   */
  ReplicaCommand.Append take(
      ReplicaFsmState state, ReplicaWriteRequest draft, long physicalMillis) {
    long now = shardTime.forWrites(state.latestHlt(), physicalMillis);
    return switch (draft) {
      case ReplicaWriteRequest.Resolved(var update, _) ->
          new ReplicaCommand.Append(
              ReplicaStateMachine.stamp(state, clock, now),
              update,
              // Point merges come from transfers, so they are accepted in every replica state.
              update instanceof UpdateOperation.MergePoints);
      case ReplicaWriteRequest.Copied(var stamp, var update, var inOrder) ->
          new ReplicaCommand.Append(
              stamp,
              update,
              inOrder ? ReplicaCommand.Admission.IN_ORDER : ReplicaCommand.Admission.FORCED,
              WriteTag.NONE);
      case ReplicaWriteRequest.Local(var update) -> {
        if (update instanceof UpdateOperation.Reset) {
          begin(state); // the version vector is about to forget which sequence numbers were used
        }
        yield new ReplicaCommand.Append(
            ReplicaStateMachine.localStamp(state, clock, now), update, true);
      }
      case ReplicaWriteRequest.Conditional _ ->
          throw new IllegalStateException("it was not resolved");
    };
  }

  /**
   * Adds a new write's wall-clock time to its tag, unless the stamp shows it. A stamp runs ahead of
   * the clock after a retry or an idempotency key, so it cannot tell what was acknowledged by a
   * given moment. Like the stamp, the time is not before that of a write that this one follows.
   */
  WriteTag addTime(WriteTag tag, Stamp stamp, long wallMillis) {
    if (latestMillis - wallMillis > MAX_SKEW_MILLIS) {
      latestMillis = 0; // the clock was set back
    }
    long millis = Math.max(wallMillis, latestMillis);
    return millis < ReplicaStateMachine.millis(stamp.hlt()) ? tag.withMillis(millis) : tag;
  }

  /** Notes the wall-clock time of an operation that is being logged. */
  void observe(Stamp stamp, WriteTag tag, long wallMillis) {
    long millis = tag.millis() != 0 ? tag.millis() : ReplicaStateMachine.millis(stamp.hlt());
    if (!stamp.isLocal() && millis - wallMillis <= MAX_SKEW_MILLIS) {
      latestMillis = Math.max(latestMillis, millis);
    }
  }

  /** Returns the physical time. */
  long millis() {
    return time.millis();
  }
}
