package io.sampo.cluster.data.feed;

import io.sampo.shard.model.VersionVector;
import java.util.List;
import java.util.UUID;

/**
 * The archive as the feed sees it: a store of operations that the WALs may no longer have. Calls
 * block.
 */
@FunctionalInterface
public interface FeedArchive {
  /**
   * Returns about {@code maxBytes} of the operations that are in {@code wanted} and not in {@code
   * known}, oldest first, or none if the archive lacks those that follow {@code known}. Throws if
   * the archive cannot be read.
   */
  List<FeedOperation> read(
      UUID collection, ShardLog log, VersionVector known, VersionVector wanted, long maxBytes);
}
