package io.sampo.cluster.data.write;

import io.sampo.cluster.data.routing.RoutingTable;
import io.sampo.cluster.data.routing.replica.Handover;
import io.sampo.cluster.data.routing.replica.ShardWriteRequest;
import io.sampo.cluster.data.transfer.ReshardingPointMigrator;
import io.sampo.runtime.Futures;
import io.sampo.shard.codec.ReceiptCodec;
import io.sampo.shard.handle.ReplicaHandle;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.WriteOptions;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.UpdateResult;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The entry point for forwarded updates and for points that migrate. */
public record InternalWriteService(RoutingTable routes, ReplicaRegistry replicas)
    implements ReshardingPointMigrator.Shards {

  /** Leads a write that has a {@code handover}, and routes any other to a leader replica. */
  public CompletionStage<UpdateResult> write(
      ReplicaId id, ShardWriteRequest write, WriteOptions options, Optional<Handover> handover) {
    if (!(write instanceof ShardWriteRequest.Points)) {
      return routes.router(id).write(write, options, handover);
    }
    return replicas
        .backlog()
        .admit(id.collection(), options.timeout())
        .thenCompose(_ -> routes.router(id).write(write, options, handover));
  }

  @Override
  public CompletionStage<Void> merge(
      ReplicaId id, long resharding, List<ReplicatedPoint> points, long lastDrop) {
    return routes
        .router(id)
        .write(
            new ShardWriteRequest.Moved(resharding, points, lastDrop > resharding ? lastDrop : 0),
            WriteOptions.WAIT)
        .thenApply(_ -> null);
  }

  @Override
  public CompletionStage<Void> copyReceipts(ReplicaId source, List<ReplicaId> targets) {
    return local(source)
        .log()
        .fsmState()
        .thenCompose(state -> {
          var receipts = state.receipts().toList();
          if (receipts.isEmpty()) {
            return CompletableFuture.completedFuture(null);
          }
          var write = new ShardWriteRequest.Receipts(ReceiptCodec.write(receipts));
          return awaitCommitted(source)
              .thenCompose(_ ->
                  Futures.all(
                      targets.stream()
                          .map(target -> routes.router(target).write(write, WriteOptions.WAIT))));
        });
  }

  @Override
  public CompletionStage<Void> awaitCommitted(ReplicaId id) {
    return routes.router(id).awaitCommitted();
  }

  @Override
  public CompletionStage<?> fence(ReplicaId id, long index) {
    return routes.router(id).write(new ShardWriteRequest.Barrier(index), WriteOptions.WAIT);
  }

  private ReplicaHandle local(ReplicaId id) {
    return replicas
        .find(id)
        .orElseThrow(
            () -> new RejectedException(Rejection.Precondition.noLocalReplica(id.shard())));
  }
}
