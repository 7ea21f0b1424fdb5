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

/** What the feed asks of one peer, which may be this one. Thread-safe and non-blocking. */
public interface FeedPeer {
  /** How long {@link #awaitChange} waits at most. Readers then choose their replicas again. */
  Duration MAX_WAIT = Duration.ofSeconds(5);

  /** How long a search of the WAL or a read of points may take. */
  Duration READ_TIMEOUT = Duration.ofSeconds(30);

  /** How long a peer may take to apply the catalog that another has applied. */
  Duration CATALOG_TIMEOUT = Duration.ofSeconds(2);

  /**
   * What an open or closed replica has logged.
   *
   * @param inSync false if it is Dead, being filled, or may be stale
   * @param floor includes those of its operations that its WAL may lack
   */
  record Head(ShardId shard, boolean inSync, VersionVector versions, VersionVector floor) {}

  /** The heads of a peer's replicas, and the catalog index that it had applied afterwards. */
  record Heads(List<Head> heads, long index) {}

  /**
   * A read of stored points, including those that have expired or wait for their index.
   *
   * @param ring the hash ring by which the shard owns the points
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

  /** Points that reflect no operation outside of {@code versions}. */
  record Points(List<PointRecord> points, VersionVector versions) {}

  /** Returns the heads of those shards that the peer has, once it has applied the catalog index. */
  CompletionStage<Heads> heads(UUID collection, long index, List<ShardId> shards);

  /**
   * Completes when a replica has logged more than is given, when the collection has changed after
   * the catalog index, or after {@link #MAX_WAIT}.
   */
  CompletionStage<Void> awaitChange(UUID collection, long index, Map<ShardId, VersionVector> heads);

  /** Completes when no operation that the replica has logged can be discarded any more. */
  CompletionStage<Void> awaitCommitted(ReplicaId id);

  /** Searches the peer's WAL, whether or not it has the replica. */
  CompletionStage<List<OperationLogged>> history(ReplicaId id, HistorySearch.Query query);

  /** Reads points from an in-sync replica, which opens it. */
  CompletionStage<Points> points(ReplicaId id, PointQuery query, Reservation memory);

  /**
   * Reads the stamps of the selected ids in the same way. It includes tombstones, and no content.
   */
  CompletionStage<List<ReplicatedPoint>> stamps(ReplicaId id, PointQuery query, Reservation memory);
}
