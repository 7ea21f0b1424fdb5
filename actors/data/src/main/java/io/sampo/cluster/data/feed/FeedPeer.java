package io.sampo.cluster.data.feed;

import io.sampo.shard.model.ReplicaEvent.OperationLogged;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.VersionVector;
import io.sampo.shard.wal.HistorySearch;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.VectorSelector;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The requests that the feed sends to one peer, which may be this one. Thread-safe and
 * non-blocking.
 */
public interface FeedPeer {
  /**
   * The longest wait of {@link #awaitChange}. The reader then starts a new round, which may choose
   * other sources.
   */
  Duration MAX_WAIT = Duration.ofSeconds(5);

  /** How long a search of the WAL or a read of points may take. */
  Duration READ_TIMEOUT = Duration.ofSeconds(30);

  /** How long a peer may take to apply the catalog that another has applied. */
  Duration CATALOG_TIMEOUT = Duration.ofSeconds(2);

  /**
   * What a replica has logged. A closed replica reports it without being opened.
   *
   * @param inSync false if the replica is Dead, is being filled, or may be stale
   * @param versions all operations that the replica has
   * @param floor the old part of {@code versions}, which the peer's WAL may no longer have. The WAL
   *     has all other operations.
   */
  record Head(ShardId shard, boolean inSync, VersionVector versions, VersionVector floor) {}

  /** The heads of a peer's replicas, and the catalog index that it had applied afterwards. */
  record Heads(List<Head> heads, long index) {}

  /**
   * A read of stored points, including those that have expired or wait for their index.
   *
   * @param ring the number of the ring by which the reader expects the shard to own the points
   * @param required operations that the result must reflect
   */
  record PointQuery(long incarnation, long ring, VersionVector required, Selection selection) {}

  /**
   * The points to read.
   *
   * @param ids if empty, the first {@code limit} points from the id {@code from} on are read
   */
  record Selection(
      List<PointId> ids,
      @Nullable PointId from,
      int limit,
      PayloadSelector payload,
      VectorSelector vectors) {
    public static Selection bare(List<PointId> ids) {
      return new Selection(ids, null, 0, PayloadSelector.NONE, VectorSelector.NONE);
    }
  }

  /**
   * Points that were read from a replica. They show the effects of no operation outside {@code
   * versions}.
   */
  record Points(List<PointRecord> points, VersionVector versions) {}

  /**
   * Waits until the peer has applied the catalog index, and returns the heads of its replicas of
   * these shards.
   */
  CompletionStage<Heads> heads(UUID collection, long index, List<ShardId> shards);

  /**
   * Completes when one of the peer's replicas has operations beyond its entry in {@code heads},
   * when the collection has changed after the catalog index, or after {@link #MAX_WAIT}.
   */
  CompletionStage<Void> awaitChange(UUID collection, long index, Map<ShardId, VersionVector> heads);

  /**
   * Completes when all operations that the replica has logged so far are there to stay. In a
   * linearizable collection, a new leader may discard those that were never acknowledged.
   */
  CompletionStage<Void> awaitCommitted(ReplicaId id);

  /**
   * Searches the peer's WAL for a shard's operations. The WAL may still have some after the peer
   * has dropped its replica.
   */
  CompletionStage<List<OperationLogged>> history(ReplicaId id, HistorySearch.Query query);

  /** Reads points from the peer's replica, which must be in sync. This opens a closed replica. */
  CompletionStage<Points> points(ReplicaId id, PointQuery query, Reservation memory);

  /**
   * Reads the stamps of the selected ids like {@link #points}. The result includes tombstones, and
   * has no payloads or vectors.
   */
  CompletionStage<List<ReplicatedPoint>> stamps(ReplicaId id, PointQuery query, Reservation memory);
}
