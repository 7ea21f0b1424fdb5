package io.sampo.cluster.control.catalog;

import org.jspecify.annotations.Nullable;

/**
 * A shard that a resharding has removed. Readers of changes that are behind need its operations.
 *
 * @param replaced as in {@link ShardEpochs}
 * @param index the index of the event that removed it
 * @param versions its last version vector in Base64; empty if it never took a client's write, and
 *     {@code null} if that is unknown
 */
public record RetiredShard(
    int shard, long incarnation, boolean replaced, long index, @Nullable String versions) {
  /** The most that a hash ring remembers, which is enough for one resharding of any size. */
  public static final int MAX_REMEMBERED = ReshardingRules.MAX_SHARDS;
}
