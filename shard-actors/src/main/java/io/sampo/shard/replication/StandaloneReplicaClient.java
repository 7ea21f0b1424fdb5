package io.sampo.shard.replication;

import io.sampo.shard.model.Receipt;
import io.sampo.shard.model.ReplicaEvent.OperationLogged;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.VersionVector;
import io.sampo.shard.port.RemoteWriteCompletionFutures;
import io.sampo.shard.port.WriteCompletionFutures;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The replica client of a standalone node, for which every request to a peer fails. */
final class StandaloneReplicaClient implements ReplicaClient {
  @Override
  public List<List<RemoteWriteCompletionFutures>> send(
      List<PeerId> peers,
      ReplicaId replica,
      List<OperationLogged> operations,
      boolean await,
      Duration limit) {
    // A former member's catalog lists other replicas, which must become Dead like any that fail.
    var failures =
        peers.stream()
            .map(peer ->
                new RemoteWriteCompletionFutures(
                    peer, new WriteCompletionFutures(noSuchPeer(peer), noSuchPeer(peer))))
            .toList();
    return Collections.nCopies(operations.size(), failures);
  }

  @Override
  public CompletionStage<DeltaResponse> missing(
      PeerId peer, ReplicaId replica, VersionVector known, long maxBytes, Duration limit) {
    return noSuchPeer(peer);
  }

  @Override
  public CompletionStage<ReplicaVersion> version(PeerId peer, ReplicaId replica, Duration limit) {
    return noSuchPeer(peer);
  }

  @Override
  public CompletionStage<ReplicaVersion> fence(
      PeerId peer, ReplicaId replica, long index, Duration limit) {
    return noSuchPeer(peer);
  }

  @Override
  public CompletionStage<List<Receipt>> receipts(PeerId peer, ReplicaId replica, Duration limit) {
    return noSuchPeer(peer);
  }

  @Override
  public CompletionStage<Void> withdraw(PeerId peer, ReplicaId replica, Duration limit) {
    return noSuchPeer(peer);
  }

  @Override
  public CompletionStage<Boolean> requestCatchUp(PeerId peer, ReplicaId replica, Duration limit) {
    return noSuchPeer(peer);
  }

  @Override
  public CompletionStage<Boolean> join(
      PeerId peer, ReplicaId replica, long number, Duration limit) {
    return noSuchPeer(peer);
  }

  @Override
  public CompletionStage<Boolean> clean(PeerId peer, ReplicaId replica, Duration limit) {
    return noSuchPeer(peer);
  }

  @Override
  public CompletionStage<Page> page(
      PeerId peer, ReplicaId replica, @Nullable PointId after, int most, Duration limit) {
    return noSuchPeer(peer);
  }

  private static <T> CompletionStage<T> noSuchPeer(PeerId peer) {
    return RejectedException.failed(new Rejection.ShardUnavailable("there is no peer " + peer));
  }
}
