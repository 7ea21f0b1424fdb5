package io.sampo.cluster.control.catalog;

import io.sampo.storage.model.ShardId;
import java.util.Objects;

/**
 * Identifies which points a shard's files hold, apart from clients' writes. Files that were in sync
 * under one catalog fit another one only if their content is the same in both.
 *
 * @param ringSize the number of shards among which its key's points are divided, as far as this
 *     shard is concerned. It changes just before a resharding first adds points to the shard or
 *     deletes some, and is 0 for a shard that has given all its points away.
 */
public record ShardContent(long incarnation, int ringSize) {
  private static final int RING_SIZES = 1_000_000;

  public static ShardContent of(CollectionEntry entry, ShardId shard) {
    return new ShardContent(
        entry.epochsOf(shard).incarnation(), entry.hasShard(shard) ? ringSize(entry, shard) : 0);
  }

  private static int ringSize(CollectionEntry entry, ShardId shard) {
    var key = entry.keyOf(shard).orElse(null);
    int all = key == null ? entry.shards().size() : ReshardingRules.shards(entry, key).size();
    var resharding = entry.resharding();
    if (resharding == null || resharding.rollsBack() || !Objects.equals(resharding.key(), key)) {
      return all;
    }
    boolean isHandedOver = resharding.stage().readsUseNewRing();
    if (resharding.changes(shard.value())) {
      return isHandedOver && !resharding.up() ? 0 : all;
    }
    return isHandedOver && resharding.up() ? all : all - resharding.shards().size();
  }

  /** Returns true if the shard has given points to others on its way to {@code later}. */
  public boolean hasGivenPoints(ShardContent later) {
    return later.ringSize == 0 || later.ringSize > ringSize;
  }

  /** Encodes the content for the name of a file. */
  public long toNumber() {
    return incarnation * RING_SIZES + ringSize;
  }

  public static ShardContent ofNumber(long number) {
    return new ShardContent(number / RING_SIZES, (int) (number % RING_SIZES));
  }
}
