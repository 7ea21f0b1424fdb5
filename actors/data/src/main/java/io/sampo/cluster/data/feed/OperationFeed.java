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
   * Returns the cursor that a reader has to reach to be up to date. It has the ends of the removed
   * shards, and the operations of all in-sync replicas that respond. Returns empty if the reader
   * has a gap, or a shard has no such replica.
   */
  Optional<FeedCursor> end(FeedCursor cursor);

  /**
   * Exchanges catalog indexes with a majority of the voters, and returns true if that has
   * succeeded. Those voters have then applied the index that this peer had before the call, and
   * this peer has applied theirs.
   */
  boolean syncCatalog(UUID collection);

  /**
   * Reads about {@code maxBytes} of the operations that the cursor lacks. If there are none, it
   * waits for new ones for up to {@code wait}.
   */
  FeedResult read(FeedCursor cursor, long maxBytes, Duration wait);
}
