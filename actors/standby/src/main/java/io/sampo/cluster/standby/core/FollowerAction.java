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

  /** Writes states to all in-sync replicas. */
  record Merge(List<KeyedPoints> points, Progress then) implements FollowerAction {}

  /** Reads at least one of these points, whose operations were late. */
  record Fetch(LateIds points, Batch batch) implements FollowerAction {}

  /** Reads the next points in which the collections differ. */
  record Compare(String cursor, String position) implements FollowerAction {}

  /** Commits the checkpoint. */
  record Save(Checkpoint checkpoint, FollowerAction then) implements FollowerAction {}

  record Pause(Duration time) implements FollowerAction {}

  /** What the last read suggests about the next. */
  enum Backlog {
    /** There is work, so the read must not wait. */
    PENDING,
    /** The source is being written to. */
    RECENT,
    NONE
  }

  /** What a merge achieves. */
  sealed interface Progress {}

  /**
   * The rest of a read's operations.
   *
   * @param lateHlt the floor that its late points need, or 0 once they have it
   */
  record Batch(FollowerEvent.Position end, List<LateIds> late, long lateHlt) implements Progress {}

  /** A page of a comparison; {@code next} is {@code null} after the last. */
  record Page(@Nullable String next) implements Progress {}

  /** Points of one shard key whose operations cannot be merged. */
  record LateIds(@Nullable ShardKey key, List<PointId> ids) {}
}
