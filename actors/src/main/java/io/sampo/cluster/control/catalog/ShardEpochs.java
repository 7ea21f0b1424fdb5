package io.sampo.cluster.control.catalog;

/**
 * The fencing tokens of a shard. Each is the catalog index of the event that raised it, or 0.
 *
 * @param incarnation raised when the shard's content is replaced; data of an earlier incarnation is
 *     never merged into it
 * @param epoch raised whenever a replica claims leadership; replicas reject the ordered writes of
 *     an earlier epoch
 * @param leader the peer that claimed {@code epoch}
 */
public record ShardEpochs(long incarnation, long epoch, long leader) {
  public static final ShardEpochs NONE = new ShardEpochs(0, 0, 0);

  ShardEpochs withLeader(long peer, long claimed) {
    return new ShardEpochs(incarnation, claimed, peer);
  }
}
