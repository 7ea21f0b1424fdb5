package io.sampo.cluster.data.feed;

import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * The operations of one incarnation of a shard.
 *
 * @param key {@code null} with automatic sharding
 */
public record ShardLog(ShardId shard, long incarnation, @Nullable ShardKey key)
    implements Comparable<ShardLog> {
  private static final Comparator<ShardLog> ORDER =
      Comparator.comparingInt((ShardLog log) -> log.shard.value())
          .thenComparingLong(ShardLog::incarnation)
          .thenComparing(log -> log.key == null ? "" : log.key.shown());

  @Override
  public int compareTo(ShardLog other) {
    return ORDER.compare(this, other);
  }
}
