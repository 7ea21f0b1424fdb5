package io.sampo.cluster.data.remote.client;

import io.sampo.cluster.control.metadata.ClusterStateHolder;
import io.sampo.cluster.data.remote.codec.ReadRequest;
import io.sampo.cluster.data.remote.codec.ReplicationBatchResults;
import io.sampo.cluster.data.remote.codec.ReplicationCodec;
import io.sampo.cluster.data.remote.codec.ReplicationCodec.Result;
import io.sampo.cluster.data.remote.codec.ReplicationRequest;
import io.sampo.cluster.data.remote.codec.ShardResponse;
import io.sampo.cluster.data.remote.codec.TransferRequest;
import io.sampo.cluster.data.stats.RemoteCallMetricsRecorder;
import io.sampo.cluster.wire.PeerNetwork;
import io.sampo.shard.codec.VersionVectorCodec;
import io.sampo.shard.model.Receipts;
import io.sampo.shard.model.ReplicaEvent.OperationLogged;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.VersionVector;
import io.sampo.shard.model.WalDelta;
import io.sampo.shard.port.RemoteWriteCompletionFutures;
import io.sampo.shard.port.StaleLeaderException;
import io.sampo.shard.port.WriteCompletionFutures;
import io.sampo.shard.replication.ReplicaClient;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.transfer.model.StepResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The replication client: sends operations to replicas on other peers and fetches missing ones.
 *
 * @param catalogIndex the catalog index that this peer has applied
 */
public record PeerReplicationClient(
    ReplicationTransport copies, ShardTransport requests, LongSupplier catalogIndex, PeerId self)
    implements ReplicaClient {

  /**
   * Creates a client that uses the peer network.
   *
   * @param executor encodes large batches
   * @param calls records the outcome of each call
   */
  public PeerReplicationClient(
      PeerNetwork network,
      ClusterStateHolder metadata,
      PeerShardRequestClient requests,
      PeerId self,
      Executor executor,
      RemoteCallMetricsRecorder calls) {
    this(
        new NetworkReplicationTransport(network, metadata, executor, calls),
        requests,
        () -> metadata.catalog().state().index(),
        self);
  }

  /**
   * Returns the client of a standalone node, which reaches no peer. A former member's catalog lists
   * other replicas, which must become Dead like any that fail.
   */
  public static ReplicaClient alone(PeerId self) {
    return new PeerReplicationClient(
        (_, _) -> peer -> new ReplicationBatchResults(noSuchPeer(peer), noSuchPeer(peer)),
        (peer, _, _, _, _) -> noSuchPeer(peer),
        () -> 0,
        self);
  }

  private static <T> CompletionStage<T> noSuchPeer(PeerId peer) {
    return RejectedException.failed(new Rejection.ShardUnavailable("there is no peer " + peer));
  }

  @Override
  public List<List<RemoteWriteCompletionFutures>> send(
      List<PeerId> peers,
      ReplicaId replica,
      List<OperationLogged> operations,
      boolean await,
      Duration limit) {
    if (peers.isEmpty()) {
      return operations.stream().map(_ -> List.<RemoteWriteCompletionFutures>of()).toList();
    }
    var batch =
        new ReplicationCodec.Batch(replica, self, catalogIndex.getAsLong(), await, operations);
    var route = copies.send(batch, limit);
    List<List<RemoteWriteCompletionFutures>> sent = new ArrayList<>();
    operations.forEach(_ -> sent.add(new ArrayList<>()));
    for (var peer : peers) {

      var results = route.apply(peer);
      var logged = results.logged();
      var applied = results.applied();

      for (int i = 0; i < operations.size(); i++) {
        sent.get(i)
            .add(
                new RemoteWriteCompletionFutures(
                    peer, new WriteCompletionFutures(result(logged, i), result(applied, i))));
      }
    }
    return sent.stream().map(List::copyOf).toList();
  }

  @Override
  public CompletionStage<DeltaResponse> missing(
      PeerId peer, ReplicaId replica, VersionVector known, long maxBytes, Duration limit) {
    var request =
        new ReplicationRequest.ReadWal(self.value(), VersionVectorCodec.write(known), maxBytes);
    return requests
        .ask(peer, replica, request, "Catching up", limit)
        .thenApply(PeerReplicationClient::offer);
  }

  private static DeltaResponse offer(ShardResponse.WalDelta offered) {
    var batch = offered.parcel();
    var missing =
        batch == null
            ? new WalDelta.Truncated()
            : new WalDelta.Operations(ReplicationCodec.batch(batch).operations(), offered.more());
    return new DeltaResponse(missing, Optional.ofNullable(offered.yours()), offered.index());
  }

  @Override
  public CompletionStage<ReplicaVersion> version(PeerId peer, ReplicaId replica, Duration limit) {
    return requests.ask(peer, replica, new ReplicationRequest.GetVersions(), "Transfer", limit);
  }

  @Override
  public CompletionStage<ReplicaVersion> fence(
      PeerId peer, ReplicaId replica, long index, Duration limit) {
    return requests.ask(peer, replica, new ReplicationRequest.Fence(index), "Fencing", limit);
  }

  /** Only peers that know this request report a stalled disk, so it needs no protocol check. */
  @Override
  public CompletionStage<Void> withdraw(PeerId peer, ReplicaId replica, Duration limit) {
    return requests.ask(peer, replica, new ReplicationRequest.Withdraw(), "Fencing", limit);
  }

  @Override
  public CompletionStage<Receipts> receipts(PeerId peer, ReplicaId replica, Duration limit) {
    return requests.ask(peer, replica, new ReplicationRequest.GetReceipts(null), "Transfer", limit);
  }

  @Override
  public CompletionStage<Boolean> requestCatchUp(PeerId peer, ReplicaId replica, Duration limit) {
    return requests
        .ask(peer, replica, new ReplicationRequest.Pull(self.value()), "Catching up", limit)
        .thenApply(StepResult.DONE::equals);
  }

  @Override
  public CompletionStage<Boolean> join(
      PeerId peer, ReplicaId replica, long number, Duration limit) {
    return requests
        .ask(
            peer,
            replica,
            new ReplicationRequest.PointJoin(self.value(), number),
            "Transfer",
            limit)
        .thenApply(StepResult.DONE::equals);
  }

  @Override
  public CompletionStage<Boolean> clean(PeerId peer, ReplicaId replica, Duration limit) {
    return requests
        .ask(peer, replica, new TransferRequest.Clean(), "Resharding", limit)
        .thenApply(StepResult.DONE::equals);
  }

  @Override
  public CompletionStage<List<ReplicatedPoint>> page(
      PeerId peer, ReplicaId replica, @Nullable PointId after, int most, Duration limit) {
    return requests.ask(peer, replica, new ReadRequest.States(after, most), "Transfer", limit);
  }

  private static CompletionStage<Long> result(CompletionStage<List<Result>> results, int at) {
    return results.thenApply(all -> {
      var result = all.get(at);
      if (result.isOutdated()) {
        throw new StaleLeaderException(result.refusal().orElseThrow());
      }
      if (result.refusal().isPresent()) {
        throw new RejectedException(result.refusal().get());
      }
      return result.operation();
    });
  }
}
