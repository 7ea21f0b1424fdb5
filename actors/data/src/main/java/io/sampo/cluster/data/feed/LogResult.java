package io.sampo.cluster.data.feed;

import io.sampo.shard.model.VersionVector;
import java.util.List;

/** The result of reading one log. */
public sealed interface LogResult permits LogResult.Operations, Gap {
  /**
   * The next operations. Those of one writer are in order.
   *
   * @param known the reader's position after them
   */
  record Operations(ShardLog log, List<FeedOperation> operations, VersionVector known)
      implements LogResult {}
}
