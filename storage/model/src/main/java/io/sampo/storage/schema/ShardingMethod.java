package io.sampo.storage.schema;

/** How points are assigned to shards: by hash ring, or by user-defined shard keys. */
public enum ShardingMethod {
  AUTO,
  CUSTOM
}
