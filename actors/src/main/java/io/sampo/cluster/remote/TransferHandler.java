package io.sampo.cluster.remote;

import io.sampo.shard.model.Draft;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.PointState;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.transfer.points.ChosenPoints;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Serves the {@link TransferRequest}s of other peers. Thread-safe and non-blocking. */
record TransferHandler(ServedReplicas replicas, ShardServer.Moves moves) {
  CompletionStage<ShardResponse> handle(ReplicaId id, TransferRequest<?> request) {
    return switch (request) {
      case TransferRequest.TakeFiles r ->
          r.respond(
              replicas
                  .opened(id)
                  .thenCompose(_ -> moves.fileCopy().from(new PeerId(r.source()), id, r.transfer()))
                  .thenApply(ResponseType::step));
      case TransferRequest.GetProgress r -> r.respondNow(moves.fileCopy().progress(id));
      case TransferRequest.Freeze r -> r.respond(moves.frozen().freeze(id, r.transfer()));
      case TransferRequest.Release r -> r.respond(moves.frozen().release(r.transfer()));
      case TransferRequest.SendChosen r -> r.respond(send(id, r).thenApply(ResponseType::step));
      case TransferRequest.Merge r -> r.respond(merge(id, r.points()));
      case TransferRequest.GivePoints r ->
          r.respond(moves.mover().give(id, r.resharding()).thenApply(ResponseType::step));
      case TransferRequest.Clean r ->
          r.respond(moves.mover().clean(id).thenApply(ResponseType::step));
    };
  }

  private CompletionStage<Boolean> send(ReplicaId id, TransferRequest.SendChosen request) {
    var into = new ReplicaId(id.collection(), new ShardId(request.into()));
    var target = new ChosenPoints.Target(into, new PeerId(request.to()));
    return moves.points().send(id, request.transfer(), target, FilterForm.read(request.filter()));
  }

  private CompletionStage<Void> merge(ReplicaId id, List<PointState> points) {
    var merge = new Draft.Resolved(new UpdateOperation.MergePoints(points));
    return replicas.get(id).submit(merge, true).here().applied().thenApply(_ -> null);
  }
}
