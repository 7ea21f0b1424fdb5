package io.sampo.cluster.api.collections;

import io.sampo.storage.model.ShardKey;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The deleted collections and shard keys that can still be restored. Thread-safe. */
public interface DeletionsApi {
  /**
   * A deletion that can be undone.
   *
   * @param shardKey {@code null} if the whole collection was deleted
   * @param expiresAt when its files go at the latest
   */
  record Deleted(
      long id,
      String collection,
      @Nullable ShardKey shardKey,
      Instant deletedAt,
      Instant expiresAt) {}

  /** Lists them, newest first. */
  List<Deleted> list();

  /**
   * Undoes a deletion, and waits until the points are back.
   *
   * @param copy the name of a new collection for them, or {@code null} for the name that they had
   */
  CompletionStage<Boolean> restore(long id, @Nullable String copy, @Nullable Duration timeout);

  /** Makes a deletion final. Yields false if it could not be undone anyway. */
  CompletionStage<Boolean> purge(long id, @Nullable Duration timeout);
}
