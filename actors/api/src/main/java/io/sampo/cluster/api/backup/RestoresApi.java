package io.sampo.cluster.api.backup;

import io.sampo.cluster.api.access.Rights;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The progress of restores in the whole cluster. Thread-safe. */
public interface RestoresApi {
  /**
   * A collection's running or last restore.
   *
   * @param id is the same for all collections of one request
   * @param source {@code backup}, {@code snapshot}, {@code archive} or, for a fork, {@code
   *     collection}
   * @param at the moment, if the source is an archive
   * @param name of the source; {@code null} for a snapshot
   * @param shardsDone the shards that have passed the stage; in a replay, the chunks
   * @param peerId the peer that does the work
   * @param error why a step is being repeated, or why the restore has ended early
   * @param missingShards those that answer 503 until a snapshot fills them; {@code null} for none
   */
  record Status(
      UUID id,
      String collection,
      String source,
      @Nullable Instant at,
      @Nullable String name,
      String stage,
      int shardsDone,
      int shardsTotal,
      int collectionsDone,
      int collectionsTotal,
      long peerId,
      boolean createsCollection,
      @Nullable String error,
      @Nullable List<Integer> missingShards) {}

  /** Lists the restores that are running, or have left their collection incomplete. */
  List<Status> list();

  /**
   * Returns a collection's running or last restore, or throws a not-found error. It names the
   * source only to a client with global rights.
   */
  Status get(String collection, Rights rights);

  /** Aborts a collection's running, failed or partial restore. Yields false if it has none. */
  CompletionStage<Boolean> abort(String collection, @Nullable Duration timeout);
}
