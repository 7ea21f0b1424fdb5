package io.sampo.storage.model;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The shard keys that a request targets: one or more keys, or one key with a fallback. */
public record ShardKeySelector(List<ShardKey> keys, @Nullable ShardKey fallback) {
  public ShardKeySelector {
    keys = List.copyOf(keys);
  }
}
