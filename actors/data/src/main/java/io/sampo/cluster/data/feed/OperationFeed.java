package io.sampo.cluster.data.feed;

import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.ShardKey;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The stamped operations of a collection, readable on any peer. Methods block, never open a closed
 * replica, and throw {@link RejectedException} if the collection is gone or no replica responds.
 */
public interface OperationFeed {
  /**
   * Returns a cursor after all operations of the live in-sync replicas.
   *
   * @param keys the shard keys to follow, or {@code null} for the whole collection
   */
  FeedCursor head(UUID collection, @Nullable Set<ShardKey> keys);

  /**
   * Returns what a reader has to reach: the ends of its removed shards, and the operations of all
   * in-sync replicas that respond. Returns empty if it has a gap, or a shard has no such replica.
   */
  Optional<FeedCursor> end(FeedCursor cursor);

  /**
   * Exchanges catalog indexes with a majority of the voters. If it returns true, they have applied
   * what this peer had before the call, and this peer what they had.
   */
  boolean syncCatalog(UUID collection);

  /** Reads about {@code maxBytes} of what the cursor lacks, and waits while it lacks nothing. */
  FeedResult read(FeedCursor cursor, long maxBytes, Duration wait);
}
