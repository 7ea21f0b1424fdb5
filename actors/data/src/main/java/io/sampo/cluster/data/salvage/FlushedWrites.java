package io.sampo.cluster.data.salvage;

import io.sampo.shard.model.ReplicaEvent;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.salvage.RemnantMerger;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.function.Predicate;

/**
 * The last upserts and deletions that a replica has flushed, according to its WAL. Where no
 * manifest is left, only they can show that a file is missing or short. Not thread-safe.
 */
final class FlushedWrites {
  /** Bounds the heap. */
  private static final int MAX_POINTS = 200_000;

  private final SequencedMap<PointId, Write> unseen = new LinkedHashMap<>();
  private boolean hasOutdatedPoint;

  private record Write(Stamp stamp, boolean isDeletion) {}

  private FlushedWrites() {}

  /**
   * Returns true if the WAL is readable, and the merged points reflect these writes. Blocks.
   *
   * @param isOverwritten tests whether an unflushed operation replaces or deletes the whole point
   */
  static boolean areIn(RemnantMerger merger, WalRemains wal, Predicate<PointId> isOverwritten) {
    var writes = new FlushedWrites();
    if (!wal.readFlushed(writes::add)) {
      return false;
    }
    writes.unseen.keySet().removeIf(isOverwritten);
    merger.merge(writes::compare);
    return !writes.hasOutdatedPoint && writes.unseen.values().stream().allMatch(Write::isDeletion);
  }

  private void add(ReplicaEvent.OperationLogged operation) {
    if (operation.update() instanceof UpdateOperation.Upsert(var points)) {
      points.forEach(point -> unseen.putLast(point.id(), new Write(operation.stamp(), false)));
    } else if (operation.update() instanceof UpdateOperation.DeletePoints(var ids)) {
      ids.forEach(id -> unseen.putLast(id, new Write(operation.stamp(), true)));
    }
    while (unseen.size() > MAX_POINTS) {
      unseen.pollFirstEntry();
    }
  }

  private void compare(ReplicatedPoint point) {
    var write = unseen.remove(point.id());
    if (write != null && (point.stamps().alive() || !write.isDeletion())) {
      hasOutdatedPoint |= write.stamp().isAfter(point.stamps().latest());
    }
  }
}
