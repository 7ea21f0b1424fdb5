package io.sampo.storage.model;

/** The id of a shard within its collection. With automatic sharding, ids start at 0. */
public record ShardId(int value) {
  @Override
  public String toString() {
    return Integer.toUnsignedString(value);
  }
}
