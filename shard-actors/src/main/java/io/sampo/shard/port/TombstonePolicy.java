package io.sampo.shard.port;

import io.sampo.shard.model.ReplicaId;

/**
 * Decides how long a replica keeps tombstones. A tombstone is needed as long as a write older than
 * the deletion may still arrive.
 */
public interface TombstonePolicy {
  /**
   * Returns the hybrid logical timestamp below which tombstones may be purged; {@link
   * Long#MAX_VALUE} if all writes originate at this replica. It may send requests, but waits for
   * none.
   */
  long purgeBefore(ReplicaId replica, long nowMillis);
}
