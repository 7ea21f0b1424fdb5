package io.sampo.cluster.data.remote.server;

import io.sampo.cluster.data.remote.codec.ShardCodec;
import io.sampo.cluster.data.remote.codec.ShardResponse;
import io.sampo.cluster.data.remote.codec.ShardResponseMapper;
import io.sampo.cluster.data.remote.codec.TransferRequest;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaWriteRequest;
import io.sampo.shard.model.WriteTerms;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.transfer.points.FilteredPointSender;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Serves the {@link TransferRequest}s of other peers. Thread-safe and non-blocking. */
record TransferHandler(LocalReplicaLookup replicas, ShardServer.TransferServices moves) {
  CompletionStage<ShardResponse> handle(ReplicaId id, TransferRequest<?> request) {
    return switch (request) {
      case TransferRequest.TakeFiles r ->
          r.respond(
              replicas
                  .opened(id)
                  .thenCompose(_ -> moves.fileCopy().from(new PeerId(r.source()), id, r.transfer()))
                  .thenApply(ShardResponseMapper::step));
      case TransferRequest.GetProgress r -> r.respondNow(moves.fileCopy().progress(id));
      case TransferRequest.Freeze r -> r.respond(moves.frozen().freeze(id, r.transfer()));
      case TransferRequest.Release r -> r.respond(moves.frozen().release(r.transfer()));
      case TransferRequest.SendChosen r ->
          r.respond(send(id, r).thenApply(ShardResponseMapper::step));
      case TransferRequest.Merge r -> r.respond(merge(id, r.points(), r.lastDrop()));
      case TransferRequest.GivePoints r ->
          r.respond(moves.mover().migrate(id, r.resharding()).thenApply(ShardResponseMapper::step));
      case TransferRequest.Clean r ->
          r.respond(moves.mover().clean(id).thenApply(ShardResponseMapper::step));
    };
  }

  private CompletionStage<Boolean> send(ReplicaId id, TransferRequest.SendChosen request) {
    var into = new ReplicaId(id.collection(), new ShardId(request.into()));
    var target = new FilteredPointSender.Target(into, new PeerId(request.to()));
    return moves
        .points()
        .send(id, request.transfer(), target, ShardCodec.readFilter(request.filter()));
  }

  private CompletionStage<Void> merge(ReplicaId id, List<ReplicatedPoint> points, long lastDrop) {
    var merge = new ReplicaWriteRequest.Resolved(new UpdateOperation.MergePoints(points));
    var terms =
        WriteTerms.when(() -> replicas.registry().schemas().lastDrop(id.collection()) <= lastDrop);
    return replicas
        .get(id)
        .writes()
        .submit(merge, true, terms)
        .here()
        .applied()
        .thenApply(_ -> null);
  }
}
