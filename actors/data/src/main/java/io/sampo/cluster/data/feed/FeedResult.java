package io.sampo.cluster.data.feed;

import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import java.util.List;

/** The result of reading a collection's operations. */
public sealed interface FeedResult permits FeedResult.Page, Gap {
  /**
   * The next operations.
   *
   * @param deletedKeys shard keys that were deleted before these operations, and may exist again
   * @param pending the number of operations that remain after {@code next}, in the shards that
   *     could be read
   * @param unavailable the shards that cannot be read now
   */
  record Page(
      List<ShardKey> deletedKeys,
      List<LogResult.Operations> logs,
      FeedCursor next,
      long pending,
      List<ShardId> unavailable)
      implements FeedResult {}
}
