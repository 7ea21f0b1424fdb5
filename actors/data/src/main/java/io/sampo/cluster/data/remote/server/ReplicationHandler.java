package io.sampo.cluster.data.remote.server;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.data.remote.codec.ReplicationCodec;
import io.sampo.cluster.data.remote.codec.ReplicationRequest;
import io.sampo.cluster.data.remote.codec.ShardResponse;
import io.sampo.cluster.data.remote.codec.ShardResponseMapper;
import io.sampo.cluster.data.routing.RoutingTable;
import io.sampo.cluster.data.routing.replica.Handover;
import io.sampo.cluster.data.routing.replica.SchemaProgress;
import io.sampo.cluster.data.routing.replica.ShardWriteRequest;
import io.sampo.shard.codec.VersionVectorCodec;
import io.sampo.shard.model.Receipts;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.WalDelta;
import io.sampo.shard.model.WriteOptions;
import io.sampo.shard.replication.ReplicaClient;
import io.sampo.shard.replication.ReplicationComponents;
import io.sampo.shard.replication.WalCatchUp;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ProfileStep;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.UpdateResult;
import io.sampo.transfer.model.StepResult;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Serves the {@link ReplicationRequest}s of other peers. Thread-safe and non-blocking. */
record ReplicationHandler(
    LocalReplicaLookup replicas,
    Catalog catalog,
    ReplicationComponents replication,
    RoutingTable routes) {
  CompletionStage<ShardResponse> handle(
      ReplicaId id, ReplicationRequest<?> request, Duration timeout, ProfileStep step) {
    return switch (request) {
      case ReplicationRequest.Write r -> r.respond(write(id, r, step));
      case ReplicationRequest.AwaitCatalog r ->
          r.respond(catalog.await(r.index(), timeout).thenCompose(_ -> opened(id)));
      case ReplicationRequest.GetSchemaProgress r ->
          r.respond(
              catalog
                  .await(r.index(), timeout)
                  .thenApplyAsync(_ -> schemaProgress(id), replicas.executor()));
      case ReplicationRequest.GetVersions r -> r.respond(versions(id));
      case ReplicationRequest.Fence r ->
          r.respond(
              catalog
                  .await(r.index(), timeout)
                  .thenCompose(_ ->
                      replication.sets().treated(id, replication.sets().self()).isPresent()
                          ? replicas.opened(id, ReplicationServer.OPEN_TIMEOUT)
                          : CompletableFuture.completedFuture(null))
                  .thenCompose(_ -> versions(id)));
      case ReplicationRequest.Withdraw r -> {
        replication.caughtUp().withdraw(id);
        yield r.respond(CompletableFuture.completedFuture(null));
      }
      case ReplicationRequest.GetReceipts r -> {
        var of = r.of();
        yield r.respond(
            replicas
                .get(id)
                .log()
                .fsmState()
                .thenApply(state ->
                    of == null ? state.receipts() : Receipts.NONE.with(state.receipts().of(of))));
      }
      case ReplicationRequest.ReadWal r -> r.respond(readWal(id, r));
      case ReplicationRequest.Pull r ->
          r.respond(
              replicas
                  .opened(id)
                  .thenCompose(_ -> replication.reverter().catchUp(new PeerId(r.source()), id))
                  .thenApply(ReplicationHandler::pullResult));
      case ReplicationRequest.PointCopy r ->
          r.respond(
              replicas
                  .opened(id)
                  .thenCompose(
                      _ -> replication.pointCopy().from(new PeerId(r.source()), id, r.transfer()))
                  .thenApply(ShardResponseMapper::step));
      case ReplicationRequest.PointJoin r ->
          r.respond(
              replicas
                  .opened(id)
                  .thenCompose(
                      _ -> replication.pointCopy().join(new PeerId(r.source()), id, r.transfer()))
                  .thenApply(ShardResponseMapper::step));
    };
  }

  private CompletionStage<UpdateResult> write(
      ReplicaId id, ReplicationRequest.Write request, ProfileStep step) {
    var timeout = request.timeoutMillis();
    var options =
        new WriteOptions(
            request.await(),
            request.ordering(),
            timeout == null ? null : Duration.ofMillis(timeout));
    return write(
        id, request.write(), options.within(step), Optional.ofNullable(request.handover()));
  }

  /** Leads a write that has a {@code handover}, and routes any other to a leader replica. */
  CompletionStage<UpdateResult> write(
      ReplicaId id, ShardWriteRequest write, WriteOptions options, Optional<Handover> handover) {
    if (!(write instanceof ShardWriteRequest.Points)) {
      return routes.router(id).write(write, options, handover);
    }
    return replicas
        .registry()
        .backlog()
        .admit(id.collection(), options.timeout())
        .thenCompose(_ -> routes.router(id).write(write, options, handover));
  }

  /** A replica that is being filled must open, even if it has to be recreated first. */
  private CompletionStage<Void> opened(ReplicaId id) {
    var state = catalog.state().stateAt(replication.sets().self(), id);
    return state.filter(ReplicaState::isReceivingTransfer).isPresent()
        ? replicas.requireOpened(id)
        : replicas.openedOrDamaged(id);
  }

  private CompletionStage<ReplicaClient.ReplicaVersion> versions(ReplicaId id) {
    return replication.verifier().version(replicas.get(id).log());
  }

  private static StepResult pullResult(WalCatchUp.Result result) {
    return switch (result) {
      case WalCatchUp.Result.CaughtUp _ -> StepResult.DONE;
      case WalCatchUp.Result.WalTruncated _ -> StepResult.WAL_TRUNCATED;
      case WalCatchUp.Result.Orphans _ -> throw new IllegalStateException("orphans are left");
      case WalCatchUp.Result.LogFailed(var rejection) -> throw new RejectedException(rejection);
    };
  }

  /**
   * Reads the WAL operations that the requesting replica lacks. That replica considers itself
   * caught up after the response, so this peer must replicate every later write to it.
   */
  private CompletionStage<ShardResponse.WalDelta> readWal(
      ReplicaId id, ReplicationRequest.ReadWal request) {
    // Read before the replica is looked up, which a later incarnation replaces.
    long index = catalog.state().index();
    var replica = replicas.get(id);
    var sender = new PeerId(request.asker());
    // The sender's replica may have been removed while its peer was down.
    var state = replication.sets().treated(id, sender).orElse(ReplicaState.DEAD);
    replication.deactivation().hurry(id, sender);
    return replica
        .log()
        .missing(VersionVectorCodec.read(request.known()), request.mostBytes())
        .thenApply(missing ->
            switch (missing) {
              case WalDelta.Truncated() -> new ShardResponse.WalDelta(null, false, state, index);
              case WalDelta.Operations(var operations, var more) -> {
                var batch =
                    new ReplicationCodec.Batch(
                        id, replication.sets().self(), index, false, operations);
                yield new ShardResponse.WalDelta(ReplicationCodec.write(batch), more, state, index);
              }
            });
  }

  private long schemaProgress(ReplicaId id) {
    return SchemaProgress.of(
        catalog.state(), id.collection(), replication.sets().self(), replicas.registry());
  }
}
