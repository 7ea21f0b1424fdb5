package io.sampo.cluster.api.changes;

import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.ShardKey;
import org.jspecify.annotations.Nullable;

/** An item of the change stream. */
public sealed interface Change {
  /** The current state of a point that was written. */
  record Upsert(PointRecord point) implements Change {}

  /** A point that was written does not exist now. */
  record Delete(PointId id, @Nullable ShardKey key) implements Change {}

  /** A shard key was deleted with all its points. */
  record DeleteShardKey(ShardKey key) implements Change {}
}
