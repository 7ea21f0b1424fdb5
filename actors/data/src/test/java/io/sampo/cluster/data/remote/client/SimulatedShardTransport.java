package io.sampo.cluster.data.remote.client;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.coordinator.MetadataCommandClient;
import io.sampo.cluster.data.remote.codec.ReadRequest;
import io.sampo.cluster.data.remote.codec.ReplicationBatchResults;
import io.sampo.cluster.data.remote.codec.ReplicationCodec.Batch;
import io.sampo.cluster.data.remote.codec.ReplicationCodec.Result;
import io.sampo.cluster.data.remote.codec.ReplicationRequest;
import io.sampo.cluster.data.remote.codec.ShardRequest;
import io.sampo.cluster.data.remote.codec.ShardResponse;
import io.sampo.cluster.data.remote.server.SimulatedShardServer;
import io.sampo.cluster.data.resharding.ReshardingClusterClient;
import io.sampo.cluster.data.routing.replica.Handover;
import io.sampo.cluster.data.routing.replica.NoResponseException;
import io.sampo.cluster.data.routing.replica.RemoteShardClient;
import io.sampo.cluster.data.routing.replica.ReplicaStatusAndCounts;
import io.sampo.cluster.data.routing.replica.ShardWriteRequest;
import io.sampo.cluster.data.routing.write.PointsMovedException;
import io.sampo.runtime.Futures;
import io.sampo.runtime.Scheduler;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.WriteOptions;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.shard.replication.ReplicaClient;
import io.sampo.storage.digest.Digest;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.UpdateResult;
import io.sampo.storage.shard.ShardReader;
import io.sampo.storage.shard.WriteVisibilityWatermark;
import io.sampo.transfer.port.ShardTransferClusterClient;
import java.net.ConnectException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * The client side of the shard protocol for one simulated peer, with the real classes on both ends.
 */
public final class SimulatedShardTransport implements ShardTransport, ReplicationTransport {
  /** The simulated network between client and server. */
  public interface Network {
    /**
     * Runs {@code work} on the peer and returns its responses in order. A lost response fails its
     * future, and so does a silence of the peer that exceeds {@code maxSilence} and the usual
     * limit, or a disk that hangs if the work {@code needsDisk}.
     */
    <T> List<CompletableFuture<T>> ask(
        PeerId to,
        int responses,
        Function<SimulatedShardServer, List<CompletionStage<T>>> work,
        Duration limit,
        Duration maxSilence,
        boolean needsDisk);

    default <T> List<CompletableFuture<T>> ask(
        PeerId to,
        int responses,
        Function<SimulatedShardServer, List<CompletionStage<T>>> work,
        Duration limit) {
      return ask(to, responses, work, limit, Duration.ZERO, true);
    }
  }

  private final Network network;

  public SimulatedShardTransport(Network network) {
    this.network = network;
  }

  /** Returns the real replica client, using this transport. */
  public ReplicaClient client(Catalog catalog, PeerId self) {
    return new PeerReplicationClient(this, this, () -> catalog.state().index(), self);
  }

  /** Returns the real transfer port, using this transport. */
  public ShardTransferClusterClient transfers(
      Catalog catalog,
      MetadataCommandClient commands,
      ClusterMembershipView others,
      Scheduler scheduler) {
    return new PeerTransferClient(this, catalog, commands, others, scheduler);
  }

  /** Returns the real resharding port, using this transport. */
  public ReshardingClusterClient reshardings(
      Catalog catalog,
      MetadataCommandClient commands,
      ClusterMembershipView others,
      Scheduler scheduler) {
    return new PeerReshardingClient(this, catalog, commands, others, scheduler);
  }

  /** Returns remote replicas that forward writes as the real implementation does. */
  public RemoteShardClient replicas() {
    return new RemoteShardClient() {
      @Override
      public CompletionStage<ReplicaStatusAndCounts> stats(PeerId peer, ReplicaId replica) {
        throw new UnsupportedOperationException();
      }

      // No simulated point waits for an index.
      @Override
      public CompletionStage<WriteVisibilityWatermark> visibility(PeerId peer, ReplicaId replica) {
        return CompletableFuture.completedFuture(WriteVisibilityWatermark.ALL);
      }

      @Override
      public ShardReader view(PeerId peer, ReplicaId replica) {
        return new RemoteShardReader(
            (request, operation, limit, _) -> send(peer, replica, request, operation, limit));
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
        return network
            .<UpdateResult>ask(
                peer,
                1,
                end -> List.of(end.write(replica, write, options, Optional.of(handover))),
                limit,
                maxSilence,
                true)
            .getFirst()
            .exceptionally(failure -> {
              throw new CompletionException(rejected(peer, Futures.cause(failure)));
            });
      }
    };
  }

  /** Requests the content digest of a replica from the peer. */
  public CompletionStage<Digest> digest(PeerId peer, ReplicaId replica) {
    return network
        .<Digest>ask(peer, 1, end -> List.of(end.digest(replica)), Duration.ofSeconds(60))
        .getFirst();
  }

  @Override
  public CompletionStage<ShardResponse> send(
      PeerId peer, ReplicaId replica, ShardRequest<?> request, String operation, Duration limit) {
    boolean needsDisk =
        !(request instanceof ReplicationRequest.Withdraw || request instanceof ReadRequest<?>);
    return network
        .<ShardResponse>ask(
            peer,
            1,
            end -> List.of(end.respond(replica, request, limit)),
            limit,
            Duration.ZERO,
            needsDisk)
        .getFirst()
        .exceptionally(failure -> {
          throw new CompletionException(rejected(peer, Futures.cause(failure)));
        });
  }

  private static RuntimeException rejected(PeerId peer, Throwable cause) {
    if (cause instanceof PointsMovedException moved) {
      return moved;
    }
    return cause instanceof RejectedException rejected
        ? new RejectedException(rejected.rejection())
        : new NoResponseException(
            new Rejection.Unavailable("peer " + peer + " cannot answer: " + cause.getMessage()),
            !(cause instanceof ConnectException));
  }

  @Override
  public Function<PeerId, ReplicationBatchResults> send(Batch batch, Duration limit) {
    return peer -> {
      var responses =
          network.<List<Result>>ask(
              peer,
              2,
              end -> {
                var results = end.take(batch);
                return List.of(results.logged(), results.applied());
              },
              limit);
      return new ReplicationBatchResults(responses.getFirst(), responses.getLast());
    };
  }
}
