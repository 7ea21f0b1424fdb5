package io.sampo.shard.wal;

import io.sampo.shard.core.UpdatedPointIdExtractor;
import io.sampo.shard.model.ReplicaWriteRequest;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.operation.OperationSizeEstimator;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Collects consecutive updates for one WAL write. The conditions of a group are all evaluated
 * before any of its updates is applied, so none may read a point that an earlier member changes.
 * Not thread-safe.
 */
final class UpdateGroup {
  private final List<PendingUpdate> updates = new ArrayList<>();
  private long bytes;

  /** The points that the members change, or {@code null} if the first one has no condition. */
  private @Nullable Set<PointId> changed;

  List<PendingUpdate> updates() {
    return updates;
  }

  /** Adds the update if it can share this group's write. The first one always can. */
  boolean add(PendingUpdate update) {
    boolean isConditional = update.draft() instanceof ReplicaWriteRequest.Conditional;
    var bound = update.bound();
    long added =
        isConditional && bound != null
            ? OperationSizeEstimator.estimateBytes(bound)
            : update.bytes();
    if (updates.isEmpty()) {
      changed = isConditional ? new HashSet<>() : null;
    } else if (updates.size() == UpdateQueue.MAX_GROUP_UPDATES
        || bytes + added > UpdateQueue.MAX_GROUP_BYTES
        || !isIndependent(isConditional, bound)) {
      return false;
    }
    if (changed != null && bound != null && added <= UpdateQueue.MAX_GROUP_BYTES) {
      changed.addAll(UpdatedPointIdExtractor.of(bound));
    }
    updates.add(update);
    bytes += added;
    return true;
  }

  /** An update that lists no points may read or change any, so it stays apart from conditions. */
  private boolean isIndependent(boolean isConditional, @Nullable UpdateOperation bound) {
    if (changed == null) {
      return !isConditional;
    }
    var points = bound == null ? List.<PointId>of() : UpdatedPointIdExtractor.of(bound);
    return !changed.isEmpty()
        && !points.isEmpty()
        && !(isConditional && points.stream().anyMatch(changed::contains));
  }
}
