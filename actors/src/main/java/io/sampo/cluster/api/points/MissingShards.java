package io.sampo.cluster.api.points;

import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardId;
import java.util.List;
import java.util.concurrent.ConcurrentSkipListSet;
import org.jspecify.annotations.Nullable;

/** Collects the shards that a partial read has left out. Thread-safe. */
public interface MissingShards {
  /** The REST and gRPC header with which a client accepts partial results. */
  String ALLOW_HEADER = "x-sampo-allow-partial";

  void add(ShardId shard);

  boolean contains(ShardId shard);

  /** Returns the ids of the shards that the read skipped as unavailable, in ascending order. */
  List<Integer> ids();

  /**
   * Returns a collector for skipped shards if the header allows partial results, else {@code null}.
   */
  static @Nullable MissingShards ifAllowed(@Nullable String header) {
    if (header == null || header.equalsIgnoreCase("false")) {
      return null;
    }
    if (header.equalsIgnoreCase("true")) {
      return create();
    }
    throw new RejectedException(
        new Rejection.BadInput("the header " + ALLOW_HEADER + " must be `true` or `false`"));
  }

  static MissingShards create() {
    var ids = new ConcurrentSkipListSet<Integer>();
    return new MissingShards() {
      @Override
      public void add(ShardId shard) {
        ids.add(shard.value());
      }

      @Override
      public boolean contains(ShardId shard) {
        return ids.contains(shard.value());
      }

      @Override
      public List<Integer> ids() {
        return List.copyOf(ids);
      }
    };
  }
}
