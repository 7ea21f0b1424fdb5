package io.sampo.cluster.data.routing.replica;

import io.sampo.shard.model.Receipt;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.RequestId;
import io.sampo.shard.model.WriteOptions;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.UpdateResult;
import io.sampo.storage.shard.ShardReader;
import io.sampo.storage.shard.WriteVisibilityWatermark;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/** The client for remote replicas. Thread-safe; futures fail with {@code RejectedException}. */
public interface RemoteShardClient {
  /** The operation of a read that a peer sends to its own port, and that no metric counts. */
  String WARM_UP = "Warm-up";

  /** Fetches the statistics of a peer's replica. */
  CompletionStage<ReplicaStatusAndCounts> stats(PeerId peer, ReplicaId replica);

  /** Fetches the sequence number up to which a replica's writes are visible to reads. */
  CompletionStage<WriteVisibilityWatermark> visibility(PeerId peer, ReplicaId replica);

  /** Fetches a peer's {@link SchemaProgress} once it has the catalog index. */
  default CompletionStage<Long> schemaProgress(PeerId peer, UUID collection, long index) {
    return CompletableFuture.completedFuture(0L);
  }

  /** Fetches a replica's receipts of one request. */
  default CompletionStage<List<Receipt>> receipts(PeerId peer, ReplicaId replica, RequestId of) {
    throw new IllegalStateException("there are no other peers");
  }

  /** Returns a reader whose reads each see the replica's current data. */
  ShardReader view(PeerId peer, ReplicaId replica);

  /**
   * Returns a reader whose reads all see the same version of a point, or else fail with {@link
   * io.sampo.storage.shard.ViewLostException}.
   *
   * @param hasEnded tells on any thread that no further read will follow
   */
  default ShardReader snapshot(PeerId peer, ReplicaId replica, BooleanSupplier hasEnded) {
    return view(peer, replica);
  }

  /**
   * Forwards a write to {@code peer}, which acts as the leader: it applies the write and replicates
   * it.
   *
   * @param handover the deadline by which the peer must start the write
   * @param limit the request timeout
   * @param maxSilence how long to wait for a silent peer, if longer than the failure detector would
   */
  CompletionStage<UpdateResult> write(
      PeerId peer,
      ReplicaId replica,
      ShardWriteRequest write,
      WriteOptions options,
      Handover handover,
      Duration limit,
      Duration maxSilence);

  /** Returns the implementation for a single node, on which every call fails. */
  static RemoteShardClient none() {
    return new RemoteShardClient() {
      @Override
      public CompletionStage<ReplicaStatusAndCounts> stats(PeerId peer, ReplicaId replica) {
        return CompletableFuture.failedFuture(elsewhere(peer, replica));
      }

      @Override
      public CompletionStage<WriteVisibilityWatermark> visibility(PeerId peer, ReplicaId replica) {
        return CompletableFuture.failedFuture(elsewhere(peer, replica));
      }

      @Override
      public ShardReader view(PeerId peer, ReplicaId replica) {
        throw elsewhere(peer, replica);
      }

      @Override
      public CompletionStage<UpdateResult> write(
          PeerId peer,
          ReplicaId replica,
          ShardWriteRequest write,
          WriteOptions options,
          Handover handover,
          Duration limit,
          Duration maxSilence) {
        return CompletableFuture.failedFuture(elsewhere(peer, replica));
      }

      private static RejectedException elsewhere(PeerId peer, ReplicaId replica) {
        return RejectedException.shardUnavailable(
            "shard " + replica.shard() + " is on peer " + peer + ", which is not here");
      }
    };
  }
}
