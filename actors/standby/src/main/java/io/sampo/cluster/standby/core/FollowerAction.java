package io.sampo.cluster.standby.core;

import io.sampo.cluster.control.catalog.model.Checkpoint;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ShardKey;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a follower does next. It does one thing at a time. */
public sealed interface FollowerAction {
  /** Takes a cursor at the end of the source's feed. */
  record Open() implements FollowerAction {}

  /** Reads the operations after the cursor. */
  record Read(String cursor, Backlog backlog) implements FollowerAction {}

  /** Merges point states into all in-sync replicas. */
  record Merge(List<KeyedPoints> points, Progress then) implements FollowerAction {}

  /**
   * Reads the source's state of at least one of these points, whose operations were late. Further
   * fetches read the rest.
   */
  record Fetch(LateIds points, Batch batch) implements FollowerAction {}

  /** Compares the next page of ids with the source, and reads the points that differ. */
  record Compare(String cursor, String position) implements FollowerAction {}

  /** Commits the checkpoint. */
  record Save(Checkpoint checkpoint, FollowerAction then) implements FollowerAction {}

  record Pause(Duration time) implements FollowerAction {}

  /** What the last read suggests about the next. */
  enum Backlog {
    /** More operations or a comparison may be waiting, so the read must not wait. */
    PENDING,
    /** The follower has caught up, but the last read had operations, so more are likely. */
    RECENT,

    /** The last read had no operations. */
    NONE
  }

  /** The work that a merge is part of, which continues when it is done. */
  sealed interface Progress {}

  /**
   * What remains of a read after a merge.
   *
   * @param end the cursor that is reached when no late points remain
   * @param late the points that still have to be copied
   * @param lateHlt the floor that their copies need, or 0 once it is committed
   */
  record Batch(FollowerEvent.Position end, List<LateIds> late, long lateHlt) implements Progress {}

  /** A page of a comparison; {@code next} is {@code null} after the last. */
  record Page(@Nullable String next) implements Progress {}

  /**
   * Points of one shard key that must be copied, because their operations are late or cannot be
   * merged.
   */
  record LateIds(@Nullable ShardKey key, List<PointId> ids) {}
}
