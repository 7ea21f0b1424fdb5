package io.sampo.storage.shard;

import io.sampo.storage.io.StorageFailure;
import io.sampo.storage.model.ExpiryCutoff;
import io.sampo.storage.model.HardwareUsageCounter.Counter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardSchema;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.schema.CollectionConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The storage engine of one local shard replica.
 *
 * <p>{@link #apply} is called by one thread at a time, with strictly ascending operation numbers;
 * {@link #view}, {@link #info} and {@link #stats} are thread-safe. Nothing is durable before a
 * flush: the WAL retains every operation above {@link #flushedOperation()} and replays it at
 * startup.
 */
public interface ShardEngine extends AutoCloseable {

  /** Returns the number of the last operation that is durable without the WAL; 0 if none is. */
  long flushedOperation();

  /** Returns the opaque replication metadata that the last flush stored; empty for a new shard. */
  byte[] replicaState();

  /**
   * Applies one operation and makes it visible atomically. Point operations commute: the later
   * timestamp wins for a point's existence and each payload key and vector (see {@link
   * io.sampo.storage.model.PointWriteTimestamps}). Operations on vector names and payload indexes,
   * and those documented as order-dependent, must be applied in the same order on all replicas.
   *
   * <p>An update of unknown points returns an error that names the first one, but is still applied:
   * to the other points now, and to the unknown ones if an earlier upsert arrives later.
   *
   * @param operation the operation number; already applied numbers are skipped, so WAL replay is
   *     idempotent
   * @return empty on success, otherwise why the operation had no effect (on the unknown ids)
   * @throws io.sampo.storage.io.StorageException on a disk error; nothing becomes visible, and the
   *     shard rejects operations until it is reopened
   */
  Optional<Rejection> apply(long operation, Stamp stamp, UpdateOperation update);

  /**
   * Applies one operation in parts, and calls {@code between} after each but the last. That may
   * {@link #apply} later operations on other points, each of which also makes the earlier parts
   * visible. A flush has all parts or none.
   *
   * @param parts operations on disjoint points that together equal {@code whole}
   */
  default Optional<Rejection> applyInParts(
      long operation,
      Stamp stamp,
      UpdateOperation whole,
      List<UpdateOperation> parts,
      Runnable between) {
    return apply(operation, stamp, whole);
  }

  /**
   * From now on, lets a shard that {@linkplain ShardSchema#hasTenants has tenants} build new
   * payload indexes on this executor, beside later operations. Thread-safe.
   */
  default void buildIndexesOn(Executor executor) {}

  /** Returns true while an index is built beside the operations. Cheap and thread-safe. */
  default boolean isBuildingIndexes() {
    return false;
  }

  /**
   * Completes when no index of these fields is being built {@linkplain #buildIndexesOn beside the
   * operations}, or the shard has stopped. Never fails. Cheap and thread-safe.
   */
  default CompletableFuture<Void> whenIndexed(Predicate<JsonPath> fields) {
    return CompletableFuture.completedFuture(null);
  }

  /**
   * Purges tombstones and per-field stamps older than a time. All operations with earlier stamps
   * must already be applied or never arrive, as a late one could resurrect deleted data.
   * Thread-safe; cheap if there is nothing to purge.
   *
   * @param hltBelow hybrid logical time; {@link Long#MAX_VALUE} purges everything, which suits a
   *     shard with one replica
   */
  void purgeTombstones(long hltBelow);

  /** Returns the number and size of the tombstones. Thread-safe and cheap. */
  default ShardStats.Tombstones tombstones() {
    return ShardStats.Tombstones.NONE;
  }

  /**
   * Has the optimizer rewrite every segment that holds deleted or overwritten points, payloads or
   * vectors, whatever its thresholds. Fails if it is turned off, or a merge fails. Thread-safe.
   */
  default CompletionStage<Void> vacuum() {
    return CompletableFuture.completedStage(null);
  }

  /** Starts a graph build that is due, instead of letting it wait for more points. Thread-safe. */
  default void startIndexing() {}

  /**
   * Returns this shard as a lender, whose methods read files on the caller's thread and may throw.
   */
  default Optional<LinkLender> lender() {
    return Optional.empty();
  }

  /** Returns a consistent read view of exactly the operations applied so far. */
  LocalShardReader view();

  /** Returns the vectors and payload indexes after the operations applied so far. Thread-safe. */
  ShardSchema schema();

  /** Returns summary statistics for collection info and telemetry. */
  ShardInfo info();

  /** Returns the part of {@link #info} that is cheap enough to poll. */
  default ShardStatusAndSize summary() {
    return info().summary();
  }

  /**
   * Returns detailed statistics for telemetry and metrics. Does not wait for writers but may scan
   * rows, so call it rarely and never from an actor.
   */
  ShardStats stats();

  /** Returns the bytes of the vectors that searches have scored. Cheap and thread-safe. */
  default long searchedBytes() {
    return stats().usage().of(Counter.CPU);
  }

  /** Returns the payload indexes that failed to load, with the reasons. Cheap and thread-safe. */
  default Map<JsonPath, String> failedIndexes() {
    return Map.of();
  }

  /**
   * Starts pending background work on id and payload indexes: writing index files and rebuilding
   * failed indexes. Call it periodically. Cheap and thread-safe.
   */
  default void retryIndexes() {}

  /**
   * Shows the points that {@code prevent_unoptimized} hides so far. Later writes are hidden as
   * before. Thread-safe.
   */
  default void revealUnindexed() {}

  /**
   * Sets the listener that is called when a request, a scrub, a merge or a transfer finds a corrupt
   * file. The shard then rejects operations, and does not reopen while the file is corrupt. The
   * listener must not block. It is not called for index files, which the engine rebuilds. It is
   * also called if a failed flush has made the shard reject operations until it is reopened.
   */
  default void onDamage(Consumer<StorageFailure> listener) {}

  /** Returns true once such damage is found. The view may then lack acknowledged writes. */
  default boolean isDamaged() {
    return false;
  }

  /**
   * Sets the listener for repairs of sparse vectors that an earlier release damaged. It first gets
   * those that opening the shard has made, and must not block.
   */
  default void onRepair(Consumer<VectorRepair> listener) {}

  /** Applies changed optimizer and index settings. Does not modify points. */
  void configure(CollectionConfig config);

  /**
   * Asynchronously makes all applied operations and {@code replicaState} durable. Call it from the
   * applying thread.
   *
   * @return the operation number up to which the WAL can be truncated
   */
  CompletionStage<Long> flush(byte[] replicaState);

  /**
   * Creates a point-in-time copy of the shard by hard-linking its files into an empty directory. It
   * includes all applied operations and {@code replicaState}. Copy the linked files before opening
   * a shard from them, because this shard still appends to them. Thread-safe; blocks writers only
   * briefly.
   *
   * @return the directory, which the caller must delete. The content of its files is immutable up
   *     to the lengths in its manifest, and bytes beyond them belong to later writes
   */
  CompletionStage<Path> freeze(Path folder, byte[] replicaState);

  /**
   * Verifies the block at an offset of a file, if the shard still has that file. Acts on damage as
   * a scrub does, and then throws it. Thread-safe; blocks.
   */
  default void verifyBlock(String relativeFile, long offsetBytes) {}

  /** Returns the disk and memory usage per component. Takes no lock and reads no data. */
  default List<ShardComponentMemoryUsage> memoryUsage() {
    return List.of();
  }

  /**
   * Returns true if no merge, flush or index maintenance is running or due. Cheap and thread-safe.
   */
  default boolean isIdle() {
    return false;
  }

  /** Returns true if files are locked in RAM, which closing would undo. Cheap and thread-safe. */
  default boolean isPinned() {
    return false;
  }

  /**
   * Returns a lower bound of the earliest datetime in the cutoff's field, in epoch microseconds, or
   * {@link Long#MAX_VALUE} if no point has one. May scan payloads. Thread-safe.
   */
  default long earliestDatetime(ExpiryCutoff cutoff, Deadline deadline) {
    return Long.MAX_VALUE;
  }

  /** Closes the shard and unmaps its files. Its views then fail with an exception. */
  default void unload() {
    close();
  }

  /**
   * Tells a closed shard that it gets no new readers, so that its files are unmapped after the
   * last.
   */
  default void retire() {}

  /** Stops background work and closes files, but leaves its view readable. Does not flush. */
  @Override
  void close();
}
