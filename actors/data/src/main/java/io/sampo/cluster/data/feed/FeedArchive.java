package io.sampo.cluster.data.feed;

import io.sampo.shard.model.VersionVector;
import java.util.List;
import java.util.UUID;

/** A store of operations that are older than the WALs. Calls block. */
@FunctionalInterface
public interface FeedArchive {
  /**
   * Returns about {@code maxBytes} of the operations that are in {@code wanted} and not in {@code
   * known}, oldest first, or none if it lacks the next ones. Throws if it cannot tell.
   */
  List<FeedOperation> read(
      UUID collection, ShardLog log, VersionVector known, VersionVector wanted, long maxBytes);
}
