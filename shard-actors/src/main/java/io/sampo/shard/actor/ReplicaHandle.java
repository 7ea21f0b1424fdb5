package io.sampo.shard.actor;

import io.sampo.shard.model.Receipt;
import io.sampo.shard.model.ReplicaFsmState;
import io.sampo.shard.model.ReplicaPosition;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.ReplicaWriteRequest;
import io.sampo.shard.model.RequestId;
import io.sampo.shard.model.VersionToWalOffsetIndex;
import io.sampo.shard.model.VersionVector;
import io.sampo.shard.model.WalDelta;
import io.sampo.shard.model.WriteTerms;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.shard.LocalShardReader;
import io.sampo.storage.shard.ShardComponentMemoryUsage;
import io.sampo.storage.shard.ShardInfo;
import io.sampo.storage.shard.ShardSnapshotFiles;
import io.sampo.storage.shard.ShardStats;
import io.sampo.storage.shard.ShardStatusAndSize;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Thread-safe access to a local replica. Reads go directly to the data, not through the actor's
 * mailbox. The handle stays valid when the replica's actor or engine restarts.
 *
 * <p>An idle replica closes its files. Reads, writes and the methods that say so open it again; the
 * others use its summary.
 */
public interface ReplicaHandle {
  ReplicaState state();

  /**
   * Returns the read interface for client requests. Returns empty if the replica's state does not
   * allow reads, or if the replica may be stale.
   */
  Optional<LocalShardReader> view();

  /**
   * Completes when a new replica can serve reads, or when it is certain that it never will. Reads
   * can arrive early, because other peers may learn that the replica is Active before this peer
   * does.
   */
  default CompletionStage<Void> arrival() {
    return CompletableFuture.completedStage(null);
  }

  /**
   * Returns a read interface that works in any replica state. Used by replication and diagnostics.
   */
  LocalShardReader data();

  /** Hides the points that have expired by now in a view of this replica, as {@link #view} does. */
  default LocalShardReader hideExpired(LocalShardReader view) {
    return view;
  }

  /**
   * Returns the error message if the replica could not be opened, and empty otherwise. Such a
   * replica rejects all requests.
   */
  default Optional<String> damage() {
    return Optional.empty();
  }

  /** Returns the payload indexes that could not be loaded, each with the reason. Cheap. */
  default Map<JsonPath, String> failedIndexes() {
    return Map.of();
  }

  /** Returns true if the replica has started and accepts commands, even if it is not resident. */
  boolean isOpen();

  /** Returns true if the replica's files are open. */
  default boolean isResident() {
    return isOpen();
  }

  /** Returns true if the replica has been closed before, and has received no operation since. */
  default boolean isUnchangedSinceClosing() {
    return false;
  }

  /** Opens the replica, and keeps it open until the result of {@code work} completes. */
  default <T> CompletionStage<T> whileOpen(Supplier<CompletionStage<T>> work) {
    return work.get();
  }

  /**
   * Runs {@code work} on this thread with what clients would see, unless the replica is closed. It
   * neither opens the replica nor restarts its idle time.
   */
  default void ifResident(Consumer<LocalShardReader> work) {}

  /**
   * Returns a lower bound of the datetimes by which a closed replica's points expire, in epoch
   * microseconds. Empty if it is open, or if none expires.
   */
  default OptionalLong earliestDatetimeMicros() {
    return OptionalLong.empty();
  }

  /** Returns the disk and memory usage per component. */
  default List<ShardComponentMemoryUsage> memoryUsage() {
    return List.of();
  }

  /**
   * Returns true until the replica has the catalog's vectors, payload indexes and settings. It does
   * not open the replica.
   */
  default boolean isOutdated() {
    return false;
  }

  /** Returns true if no reachable replica is known to be ahead of this one. */
  boolean isCaughtUp();

  /**
   * Returns true if this replica may act as the leader for new writes. Such a replica has all
   * acknowledged writes, so it gives new writes later timestamps than any of them.
   */
  boolean leads();

  /**
   * Returns a counter that increases whenever the replica becomes ineligible to be the leader for
   * writes. If the counter changes during a write, a newly recovered replica may have missed that
   * write.
   */
  int leadershipEpoch();

  /**
   * Submits an update. The returned stages report its progress.
   *
   * @param await whether the caller will wait until all replicas have applied it
   */
  default ReplicatedWriteFutures submit(ReplicaWriteRequest draft, boolean await) {
    return submit(draft, await, WriteTerms.NONE);
  }

  /** Submits an update on the given terms. */
  ReplicatedWriteFutures submit(ReplicaWriteRequest draft, boolean await, WriteTerms terms);

  /** Returns the logged receipts of the request's parts. Call it {@link #whileOpen}. */
  default List<Receipt> receipts(RequestId request) {
    return List.of();
  }

  /** Returns the number of updates that are not visible to reads yet. */
  int pendingUpdates();

  ShardInfo info();

  /** Returns the part of {@link #info} that is cheap enough to poll. */
  default ShardStatusAndSize summary() {
    return info().summary();
  }

  /**
   * Returns the engine's statistics for telemetry and metrics. May scan many rows; see {@link
   * io.sampo.storage.shard.ShardEngine#stats}.
   */
  ShardStats stats();

  /** Returns the bytes of the vectors that searches have scored. Cheap. */
  default long searchedBytes() {
    return 0;
  }

  /** Returns the last WAL event's sequence number; 0 if there is none or before the replay. */
  long lastOperation();

  /**
   * Returns the version vector of the replicated operations that this replica has logged. It is
   * empty until the WAL has been replayed.
   */
  VersionVector versionVector();

  /** Returns the checkpoints of the WAL. A closed replica has none in memory. */
  default VersionToWalOffsetIndex checkpoints() {
    return VersionToWalOffsetIndex.NONE;
  }

  /** Returns the position after all events logged so far. */
  default CompletionStage<ReplicaPosition> position() {
    return replica().thenApply(ReplicaFsmState::position);
  }

  /** Opens the replica, and returns the FSM state after all events logged so far. */
  CompletionStage<ReplicaFsmState> replica();

  /**
   * Returns the operations that a replica with version vector {@code known} is missing.
   *
   * @param maxBytes approximate size limit; a single operation may exceed it
   */
  CompletionStage<WalDelta> missing(VersionVector known, long maxBytes);

  /**
   * Returns the operations logged after sequence number {@code operation}, up to about {@code
   * maxBytes}. Returns {@code Truncated} if the replica's state has changed since.
   */
  CompletionStage<WalDelta> loggedAfter(long operation, long maxBytes);

  /** Completes when all operations logged so far, and the catalog's schema, are applied. */
  CompletionStage<Void> settled();

  /** Takes a point-in-time copy of the shard's files in {@code folder}, with all logged writes. */
  CompletionStage<ShardSnapshotFiles> freeze(Path folder);

  /** Opens the replica, and rewrites the segments that hold any deleted or overwritten data. */
  CompletionStage<Void> vacuum();

  /**
   * Records in the WAL that this replica has merged all points of another replica. This replica's
   * state then includes the other's version vector and latest timestamp.
   */
  CompletionStage<Void> adopt(VersionVector versionVector, long latestHlt);

  /** Marks the replica as caught up: no reachable replica is ahead of it. */
  void markCaughtUp();

  /**
   * Marks the replica as caught up, unless it was marked stale again after the caller read {@code
   * leadershipEpoch}.
   *
   * @return false if the replica remains stale
   */
  boolean markCaughtUp(int leadershipEpoch);

  /** Marks the replica as possibly behind, for example after this process was paused. */
  void markStale();
}
