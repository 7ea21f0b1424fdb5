package io.sampo.storage.model;

/** The number of a shard within its collection, starting at 0 with automatic sharding. */
public record ShardId(int value) {
  @Override
  public String toString() {
    return Integer.toString(value);
  }
}
