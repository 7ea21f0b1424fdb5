package io.sampo.cluster.data.remote.client;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.coordinator.CommandBatcher;
import io.sampo.cluster.control.coordinator.MetadataCommandClient;
import io.sampo.cluster.data.remote.codec.ReplicationRequest;
import io.sampo.cluster.data.remote.codec.ShardRequest;
import io.sampo.cluster.data.remote.codec.TransferRequest;
import io.sampo.cluster.data.routing.replica.ShardWriteRequest;
import io.sampo.runtime.Futures;
import io.sampo.runtime.Scheduler;
import io.sampo.shard.codec.ReceiptCodec;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.WriteOptions;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.storage.model.PeerId;
import io.sampo.transfer.model.StepResult;
import io.sampo.transfer.model.Transfer;
import io.sampo.transfer.model.TransferMethod;
import io.sampo.transfer.port.ShardTransferClusterClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** Carries out the steps of a shard transfer through peer requests and catalog commands. */
public final class PeerTransferClient implements ShardTransferClusterClient {
  /** Timeout of one peer request. Longer work is split into several requests. */
  private static final Duration STEP_TIMEOUT = Duration.ofSeconds(60);

  /** A sick, lagging or silent peer may accept a request, but never get the metadata for it. */
  private static final Duration UNFIT_TIMEOUT = Duration.ofSeconds(2);

  private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(10);

  private final ShardTransport peers;
  private final Catalog catalog;
  private final MetadataCommandClient commands;
  private final ClusterMembershipView others;
  private final Scheduler scheduler;
  private final CommandBatcher commits;

  public PeerTransferClient(
      ShardTransport peers,
      Catalog catalog,
      MetadataCommandClient commands,
      ClusterMembershipView others,
      Scheduler scheduler) {
    this.peers = peers;
    this.catalog = catalog;
    this.commands = commands;
    this.others = others;
    this.scheduler = scheduler;
    this.commits = new CommandBatcher(command -> commands.execute(command, COMMIT_TIMEOUT));
  }

  @Override
  public List<PeerId> activePeers(Transfer transfer) {
    return activePeers(transfer.replica()).filter(peer -> !peer.equals(transfer.to())).toList();
  }

  private Stream<PeerId> activePeers(ReplicaId shard) {
    return catalog.state().holders(shard, ReplicaState::isActive);
  }

  @Override
  public CompletionStage<StepResult> replayWal(Transfer transfer, PeerId source) {
    // The target must know that it is being recovered, to check whether it needs a full copy.
    return ask(transfer.to(), transfer, new ReplicationRequest.AwaitCatalog(transfer.number()))
        .thenCompose(
            _ -> ask(transfer.to(), transfer, new ReplicationRequest.Pull(source.value())));
  }

  @Override
  public CompletionStage<StepResult> copyPoints(Transfer transfer) {
    var request = new ReplicationRequest.PointCopy(transfer.from().value(), transfer.number());
    return ask(transfer.to(), transfer, request);
  }

  @Override
  public CompletionStage<StepResult> copyFiles(Transfer transfer) {
    var request = new TransferRequest.TakeFiles(transfer.from().value(), transfer.number());
    return ask(transfer.to(), transfer, request);
  }

  @Override
  public CompletionStage<StepResult> sendSelectedPoints(Transfer transfer) {
    var selection = transfer.selection().orElseThrow();
    var request =
        new TransferRequest.SendChosen(
            transfer.number(),
            selection.into().shard().value(),
            transfer.to().value(),
            selection.filter());
    return ask(transfer.from(), transfer, request);
  }

  @Override
  public CompletionStage<Void> gatherAtSource(Transfer transfer) {
    var others = activePeers(transfer.replica()).filter(peer -> !peer.equals(transfer.from()));
    return Futures.all(
        others.map(from ->
            peers.pull(transfer.from(), transfer.replica(), from, "Transfer", STEP_TIMEOUT)));
  }

  @Override
  public CompletionStage<Void> copyReceipts(Transfer transfer) {
    var target = target(transfer);
    return ask(transfer.from(), transfer, new ReplicationRequest.GetReceipts(null))
        .thenCompose(receipts -> {
          var moved = receipts.toList().stream().map(one -> one.movedTo(target.shard())).toList();
          var write = new ShardWriteRequest.Receipts(ReceiptCodec.write(moved));
          var request =
              new ReplicationRequest.Write(write, true, WriteOptions.Ordering.WEAK, null, null);
          return peers.ask(transfer.to(), target, request, "Transfer", STEP_TIMEOUT);
        })
        .thenApply(_ -> null);
  }

  @Override
  public CompletionStage<Void> awaitIndexing(Transfer transfer) {
    var target = target(transfer);
    return catalog
        .state()
        .collection(target.collection())
        .filter(entry -> !entry.restoresRedundancy(transfer.number()))
        .map(_ -> new IndexingWaiter(peers, catalog, scheduler).await(transfer.to(), target))
        .orElseGet(() -> CompletableFuture.completedFuture(null));
  }

  private static ReplicaId target(Transfer transfer) {
    return transfer.selection().map(Transfer.Selection::into).orElse(transfer.replica());
  }

  @Override
  public CompletionStage<Void> setTargetState(
      Transfer transfer, ReplicaState from, ReplicaState to) {
    var target = target(transfer);
    return commit(
        new CatalogCommand.SetReplicaStates(
            target.collection(), List.of(target.shard()), transfer.to(), from, to));
  }

  @Override
  public CompletionStage<Void> awaitAllPeers(Transfer transfer) {
    return others.awaitCatalog(catalog.state().index(), COMMIT_TIMEOUT);
  }

  @Override
  public CompletionStage<Void> awaitActiveReplicas(Transfer transfer) {
    // The coordinator may start a transfer before its own peer's catalog has applied it.
    return catalog
        .await(transfer.number(), COMMIT_TIMEOUT)
        .thenCompose(_ -> awaitActiveReplicas(transfer, catalog.state().index()));
  }

  private CompletionStage<Void> awaitActiveReplicas(Transfer transfer, long index) {
    return Futures.all(
        activePeers(transfer).stream()
            .map(peer -> awaitOrMarkDead(transfer, peer, index))
            .toList());
  }

  private CompletionStage<Void> awaitOrMarkDead(Transfer transfer, PeerId peer, long index) {
    boolean isFit = others.allows(PeerUse.READY, peer) || peer.equals(transfer.from());
    var request = new ReplicationRequest.AwaitCatalog(index);
    return peers
        .ask(peer, transfer.replica(), request, "Transfer", isFit ? STEP_TIMEOUT : UNFIT_TIMEOUT)
        .exceptionallyCompose(_ -> markDead(transfer, peer));
  }

  /**
   * Marks an unreachable replica Dead. Otherwise it could accept writes as leader without
   * replicating them to the transfer's target.
   */
  private CompletionStage<Void> markDead(Transfer transfer, PeerId peer) {
    return commands
        .execute(
            new CatalogCommand.SetReplicaStates(
                transfer.replica().collection(),
                List.of(transfer.replica().shard()),
                peer,
                ReplicaState.ACTIVE,
                ReplicaState.DEAD),
            COMMIT_TIMEOUT)
        .thenApply(_ -> null);
  }

  @Override
  public CompletionStage<Void> recoverTargetWrites(Transfer transfer) {
    return ask(
            transfer.to(), transfer, new ReplicationRequest.AwaitCatalog(catalog.state().index()))
        .thenCompose(_ ->
            Futures.all(
                activePeers(transfer).stream().map(peer -> recoverTargetWrites(transfer, peer))));
  }

  private CompletionStage<Void> recoverTargetWrites(Transfer transfer, PeerId peer) {
    return ask(peer, transfer, new ReplicationRequest.Pull(transfer.to().value()))
        .thenCompose(result ->
            result == StepResult.DONE
                ? CompletableFuture.completedFuture(null)
                : joinPoints(transfer, peer));
  }

  /**
   * Merges all points of the transfer's target replica into the replica on {@code peer}, which
   * preserves writes that only the target has.
   */
  private CompletionStage<Void> joinPoints(Transfer transfer, PeerId peer) {
    var request = new ReplicationRequest.PointJoin(transfer.to().value(), transfer.number());
    return peers.askUntilDone(peer, transfer.replica(), request, "Transfer", STEP_TIMEOUT);
  }

  private <R> CompletionStage<R> ask(PeerId peer, Transfer transfer, ShardRequest<R> request) {
    return peers.ask(peer, transfer.replica(), request, "Transfer", STEP_TIMEOUT);
  }

  @Override
  public CompletionStage<Void> enableWrites(Transfer transfer) {
    return commit(
        new CatalogCommand.OpenTransfer(transfer.replica().collection(), transfer.number()));
  }

  @Override
  public CompletionStage<Void> finish(Transfer transfer) {
    return commit(
        new CatalogCommand.FinishTransfer(transfer.replica().collection(), transfer.number()));
  }

  @Override
  public CompletionStage<Void> replace(Transfer transfer, TransferMethod method) {
    return commit(
        new CatalogCommand.ReplaceTransfer(
            transfer.replica().collection(), transfer.number(), method));
  }

  @Override
  public CompletionStage<Void> abort(Transfer transfer, String reason) {
    return commit(
        new CatalogCommand.AbortTransfer(
            transfer.replica().collection(), transfer.number(), reason));
  }

  private CompletionStage<Void> commit(CatalogCommand command) {
    return commits.submit(command).thenApply(_ -> null);
  }
}
