package io.sampo.storage.engine;

import io.sampo.storage.io.DiskBudget;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import io.sampo.storage.optimizer.MergeCandidateStats;
import io.sampo.storage.optimizer.MergePolicy;
import io.sampo.storage.optimizer.MergeTask;
import io.sampo.storage.optimizer.MergeThresholds;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Fits a shard's merges into the disk budget. A merge that frees space may use the reserve of a
 * full disk; any other must leave room for upserts.
 */
record MergeSpaceCheck(DiskBudget budget, Path folder) {
  /** A vacuum that leaves no more than this runs even when deletions have used up their room. */
  private static final long SMALL_BYTES = 64 << 10;

  /** A merge that fits, and the rank in which it was admitted. */
  record Fit(MergeTask merge, DiskBudget.Use use) {}

  /** Returns the vacuum that must come before all other merges, if the disk is full. */
  Optional<MergeTask> findUrgent(List<MergeCandidateStats> segments) {
    return budget.level() == DiskBudget.Level.FULL
        ? MergePolicy.reclaim(
            segments, Math.max(SMALL_BYTES, budget.estimateRoom(DiskBudget.Use.REWRITE)))
        : Optional.empty();
  }

  /** Returns {@code wanted} if it fits, or else the first other due merge that does. */
  Optional<Fit> findFitting(
      MergeTask wanted, List<MergeCandidateStats> segments, MergeThresholds thresholds) {
    return Stream.concat(Stream.of(wanted), MergePolicy.all(segments, thresholds).stream())
        .flatMap(merge -> fit(merge, MergePolicy.neededBytes(merge, segments)).stream())
        .findFirst();
  }

  private Optional<Fit> fit(MergeTask merge, long bytes) {
    var reclaiming = bytes <= SMALL_BYTES ? DiskBudget.Use.LOG : DiskBudget.Use.REWRITE;
    var use = merge.reclaims() ? reclaiming : DiskBudget.Use.BULK;
    return budget.hasRoom(use, bytes) ? Optional.of(new Fit(merge, use)) : Optional.empty();
  }

  /** Returns true if other writers have taken the room of a running merge. Never blocks. */
  boolean mustYield(DiskBudget.Use use) {
    return budget.estimateRoom(use) < 0;
  }

  StorageException diskFull() {
    return new StorageException(new StorageFailure.DiskFull(folder, budget.freeBytes()));
  }
}
