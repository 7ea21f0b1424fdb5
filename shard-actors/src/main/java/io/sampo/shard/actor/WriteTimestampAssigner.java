package io.sampo.shard.actor;

import io.sampo.shard.core.HlcPhysicalClock;
import io.sampo.shard.core.ReplicaStateMachine;
import io.sampo.shard.model.ReplicaCommand;
import io.sampo.shard.model.ReplicaFsmState;
import io.sampo.shard.model.UnloggedUpdate;
import io.sampo.shard.model.VersionVector.Clock;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.UpdateOperation;
import java.time.InstantSource;
import java.util.function.IntUnaryOperator;

/**
 * Assigns stamps (origin, counter and hybrid logical timestamp) to the operations that originate at
 * one replica. Each run of the replica has its own clock number. Confined to the replica's actor.
 */
final class WriteTimestampAssigner {
  /**
   * The time from which clock ids are counted: 2026-01-01. At each start, a replica derives a new
   * clock id from the current time to identify its writes.
   */
  private static final long CLOCKS_BEGIN_MILLIS = 1_767_225_600_000L;

  /**
   * The interval at which time-based clock ids increase by one. It is shorter than any restart, yet
   * long enough for the ids to last 17 years.
   */
  private static final long CLOCK_STEP_MILLIS = 256;

  private final PeerId self;
  private final InstantSource time;
  private final IntUnaryOperator next;
  private final HlcPhysicalClock shardTime = new HlcPhysicalClock();
  private Clock clock;

  /** Creates a clock; {@code next} returns an unused clock id that is at least its argument. */
  WriteTimestampAssigner(PeerId self, InstantSource time, IntUnaryOperator next) {
    this.self = self;
    this.time = time;
    this.next = next;
    this.clock = new Clock(self, 0);
  }

  /**
   * Picks a clock id that no earlier run of the replica has used. The id is derived from the time,
   * because a run that crashed may have left no trace in the WAL.
   */
  void begin(ReplicaFsmState state) {
    long now = time.millis() - CLOCKS_BEGIN_MILLIS;
    int byTime = Math.clamp(now / CLOCK_STEP_MILLIS, 1, Integer.MAX_VALUE / 2);
    int used = state.versionVector().lastClock(self);
    clock = new Clock(self, next.applyAsInt(Math.max(used + 1, byTime)));
  }

  /** Turns an update into a WAL append command, and timestamps it unless its leader already has. */
  ReplicaCommand.Append take(ReplicaFsmState state, UnloggedUpdate draft) {
    long now = shardTime.forWrites(state.latestHlt(), time.millis());
    return switch (draft) {
      case UnloggedUpdate.Resolved(var update) ->
          new ReplicaCommand.Append(
              ReplicaStateMachine.stamp(state, clock, now),
              update,
              // Point merges come from transfers, so they are accepted in every replica state.
              update instanceof UpdateOperation.MergePoints);
      case UnloggedUpdate.Copied(var stamp, var update) ->
          new ReplicaCommand.Append(stamp, update, true);
      case UnloggedUpdate.Local(var update) ->
          new ReplicaCommand.Append(
              ReplicaStateMachine.localStamp(state, clock, now), update, true);
      case UnloggedUpdate.Conditional _ -> throw new IllegalStateException("it was not resolved");
    };
  }
}
