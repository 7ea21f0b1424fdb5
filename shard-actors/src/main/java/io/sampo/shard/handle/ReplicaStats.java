package io.sampo.shard.handle;

import io.sampo.storage.model.JsonPath;
import io.sampo.storage.shard.ShardComponentMemoryUsage;
import io.sampo.storage.shard.ShardInfo;
import io.sampo.storage.shard.ShardStats;
import io.sampo.storage.shard.ShardStatusAndSize;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/** Describes a local replica's data. A closed one responds from its summary. Thread-safe. */
public interface ReplicaStats {
  ShardInfo info();

  /** Returns the part of {@link #info} that is cheap enough to poll. */
  default ShardStatusAndSize summary() {
    return info().summary();
  }

  /**
   * Returns the engine's statistics for telemetry and metrics. May scan many rows; see {@link
   * io.sampo.storage.shard.ShardEngine#stats}.
   */
  ShardStats engine();

  /** Returns the number and size of the tombstones. Cheap. */
  default ShardStats.Tombstones tombstones() {
    return ShardStats.Tombstones.NONE;
  }

  /** Returns the disk and memory usage per component. */
  default List<ShardComponentMemoryUsage> memoryUsage() {
    return List.of();
  }

  /** Returns the payload indexes that could not be loaded, each with the reason. Cheap. */
  default Map<JsonPath, String> failedIndexes() {
    return Map.of();
  }

  /** Returns the bytes of the vectors that searches have scored. Cheap. */
  default long searchedBytes() {
    return 0;
  }

  /** Returns the number of updates that are not visible to reads yet. */
  int pendingUpdates();

  /**
   * Returns a lower bound of the datetimes by which a closed replica's points expire, in epoch
   * microseconds. Empty if it is open, or if none expires.
   */
  default OptionalLong earliestDatetimeMicros() {
    return OptionalLong.empty();
  }

  /**
   * Returns true until the replica has the catalog's vectors, payload indexes and settings. It does
   * not open the replica.
   */
  default boolean isOutdated() {
    return false;
  }
}
