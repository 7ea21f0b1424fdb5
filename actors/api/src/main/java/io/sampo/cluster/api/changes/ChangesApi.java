package io.sampo.cluster.api.changes;

import io.sampo.cluster.api.points.RequestContext;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.model.VectorSelector;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The change stream of collections. */
public interface ChangesApi {
  int DEFAULT_LIMIT = 1000;
  int MAX_LIMIT = 10_000;
  int MAX_TIMEOUT_SECONDS = 60;

  /** Where a reader without a cursor starts. */
  enum Start {
    /** With the next change. */
    NOW,
    /** With all points, as if they had just been upserted. */
    SCAN
  }

  /**
   * A request for the next changes.
   *
   * @param timeout how long to wait while there are none
   * @param keys the shard keys to follow, or {@code null} for all that the client may read
   */
  record Request(
      @Nullable String cursor,
      Start start,
      @Nullable Integer givenLimit,
      Duration timeout,
      PayloadSelector payload,
      VectorSelector vectors,
      @Nullable List<ShardKey> keys) {
    public int limit() {
      return givenLimit == null ? DEFAULT_LIMIT : givenLimit;
    }
  }

  /**
   * The next changes.
   *
   * @param more false if the reader then has all that was written before its request
   * @param pending the number of operations that it then still lacks
   * @param waited true if the request has waited, so that its rights may have changed since
   */
  record Page(List<Change> changes, String cursor, boolean more, long pending, boolean waited) {}

  /**
   * Fails with {@link Rejection.Gone} if changes after the cursor can no longer be read. Readers
   * have places of their own, so the request gives back that of its context.
   */
  CompletionStage<Page> read(String collection, Request request, RequestContext context);
}
