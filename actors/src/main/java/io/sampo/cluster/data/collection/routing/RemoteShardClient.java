package io.sampo.cluster.data.collection.routing;

import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.UpdateResult;
import io.sampo.storage.model.WriteOptions;
import io.sampo.storage.shard.ReadWatermark;
import io.sampo.storage.shard.ShardView;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The client for remote replicas. Thread-safe; futures fail with {@code RejectedException}. */
public interface RemoteShardClient {
  /** Fetches the statistics of a peer's replica. */
  CompletionStage<ReplicaSummary> stats(PeerId peer, ReplicaId replica);

  /**
   * Fetches a replica's read watermark: the operation up to which its writes are visible to reads.
   * The default implementation uses the replica's statistics, which only show whether any points
   * are hidden while they wait to be indexed.
   */
  default CompletionStage<ReadWatermark> visibility(PeerId peer, ReplicaId replica) {
    return stats(peer, replica)
        .thenApply(stats -> stats.deferred() == 0 ? ReadWatermark.ALL : ReadWatermark.UNKNOWN);
  }

  /** Encodes a filter in the peer wire format. */
  default String encodeFilter(Filter filter) {
    throw new IllegalStateException("there are no other peers");
  }

  /** Returns a view for reading a peer's replica. */
  ShardView view(PeerId peer, ReplicaId replica);

  /**
   * Forwards a write to the peer that is to apply and replicate it as leader.
   *
   * @param hops how many more times the write may be forwarded
   * @param handover the deadline by which the peer must start the write
   * @param limit the request timeout
   */
  CompletionStage<UpdateResult> write(
      PeerId peer,
      ReplicaId replica,
      ShardWrite write,
      WriteOptions options,
      int hops,
      Optional<ForwardingDeadline> handover,
      Duration limit);

  /** Returns the implementation for a single node, on which every call fails. */
  static RemoteShardClient none() {
    return new RemoteShardClient() {
      @Override
      public CompletionStage<ReplicaSummary> stats(PeerId peer, ReplicaId replica) {
        return CompletableFuture.failedFuture(elsewhere(peer, replica));
      }

      @Override
      public ShardView view(PeerId peer, ReplicaId replica) {
        throw elsewhere(peer, replica);
      }

      @Override
      public CompletionStage<UpdateResult> write(
          PeerId peer,
          ReplicaId replica,
          ShardWrite write,
          WriteOptions options,
          int hops,
          Optional<ForwardingDeadline> handover,
          Duration limit) {
        return CompletableFuture.failedFuture(elsewhere(peer, replica));
      }

      private static RejectedException elsewhere(PeerId peer, ReplicaId replica) {
        return new RejectedException(
            new Rejection.ShardUnavailable(
                "shard " + replica.shard() + " is on peer " + peer + ", which is not here"));
      }
    };
  }
}
