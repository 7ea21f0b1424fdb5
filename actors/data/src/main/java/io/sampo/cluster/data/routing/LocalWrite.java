package io.sampo.cluster.data.routing;

import io.sampo.shard.codec.ReceiptCodec;
import io.sampo.shard.handle.ReplicaHandle;
import io.sampo.shard.model.Origin;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaSet;
import io.sampo.shard.model.ReplicaWriteRequest;
import io.sampo.shard.model.WriteId;
import io.sampo.shard.model.WriteOptions;
import io.sampo.shard.model.WriteOptions.Ordering;
import io.sampo.shard.model.WriteTag;
import io.sampo.shard.model.WriteTerms;
import io.sampo.shard.replication.LeaderWrite;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.UpdateResult;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs a routed write with the local replica as its leader. */
record LocalWrite(
    ReplicaId id,
    ShardRouter.Dependencies dependencies,
    ShardWriteRequest write,
    WriteOptions options) {

  /** Returns how the write is ordered against the others of its shard. */
  LeaderWrite.Order order(ReplicaSet set) {
    if (set.settings().isLinearizable() || options.ordering() == Ordering.STRONG) {
      return LeaderWrite.Order.EXCLUSIVE;
    }
    // Repetitions of a key may arrive at the same time through different peers.
    boolean needsOneLeader =
        write instanceof ShardWriteRequest.Points(var part, _, var writeId, _)
            && (ReplicaWriteRequestFactory.readsPoints(part)
                || editsExpiringPoints(part, set)
                || (writeId != null && writeId.request().hasKey()));
    return needsOneLeader || options.ordering() == Ordering.MEDIUM
        ? LeaderWrite.Order.SERIAL
        : LeaderWrite.Order.NONE;
  }

  /** Such an edit depends on whether its points have expired, so it is ordered with deletions. */
  private static boolean editsExpiringPoints(UpdateRequest part, ReplicaSet set) {
    return set.settings().expiry().isPresent()
        && ReplicaWriteRequestFactory.editsListedPoints(part);
  }

  /**
   * Starts the write.
   *
   * @param seenEpoch the shard's epoch on the peer that chose this replica
   * @param previous the leader of an earlier attempt that may have started, or {@code null}
   */
  CompletionStage<UpdateResult> run(
      ReplicaHandle local, BooleanSupplier mayBegin, long seenEpoch, @Nullable PeerId previous) {
    var set = dependencies.sets().of(id);
    var terms = WriteTerms.when(mayBegin);
    BiFunction<ReplicaWriteRequest, WriteTerms, CompletionStage<UpdateResult>> lead =
        (draft, given) ->
            dependencies
                .lead()
                .write(
                    id,
                    local,
                    new LeaderWrite(draft, given, order(set), seenEpoch, previous),
                    options);
    var noOp = new ReplicaWriteRequest.Resolved(ReplicaWriteRequest.NO_OP);
    return switch (write) {
      case ShardWriteRequest.Points points -> {
        var writeId = identity(points, set);
        boolean linearizable = set.settings().isLinearizable();
        // A retry responds from the receipt, which must therefore know of missing points.
        boolean findsMissing =
            linearizable
                || editsExpiringPoints(points.part(), set)
                || (writeId != null
                    && (options.await()
                        || writeId.request().hasKey()
                        || ReplicaWriteRequestFactory.readsPoints(points.part())));
        var identified = new WriteTerms(mayBegin, WriteTag.NONE, writeId, 0);
        boolean hasFilter = UpdateSelections.hasFilter(points.part());
        Supplier<UpdateRequest> part =
            () -> hasFilter ? dependencies.gate().excludeCopies(id, points.part()) : points.part();
        if (writeId == null || !mayOverlapOtherParts(points, writeId)) {
          yield lead.apply(
              hasFilter
                  ? ReplicaWriteRequestFactory.deferred(
                      part, findsMissing, local.reads()::hideExpired)
                  : ReplicaWriteRequestFactory.of(
                      points.part(), findsMissing, local.reads()::hideExpired),
              identified);
        }
        // The receipts are read in the replica's order, since another attempt may be queued.
        var left = new CompletableFuture<RemainingUpdate>();
        var draft =
            ReplicaWriteRequestFactory.deferred(
                () -> {
                  var rest =
                      RemainingUpdate.of(
                          part.get(), writeId, local.writes().receipts(writeId.request()));
                  left.complete(rest);
                  return rest.part();
                },
                findsMissing,
                local.reads()::hideExpired);
        yield lead.apply(draft, identified)
            .thenApply(
                result -> left.resultNow().complete(result, options.await() || linearizable));
      }
      case ShardWriteRequest.Schema(var operation) ->
          lead.apply(new ReplicaWriteRequest.Resolved(operation), terms);
      case ShardWriteRequest.Moved(var resharding, var points, _) ->
          lead.apply(
              new ReplicaWriteRequest.Resolved(new UpdateOperation.MergePoints(points)),
              set.settings().changeRetention().isPresent()
                      && dependencies.gate().isCopying(id, resharding)
                  ? terms.withTag(WriteTag.of(Origin.MIGRATION))
                  : terms);
      case ShardWriteRequest.Mirrored mirrored ->
          lead.apply(
              new ReplicaWriteRequest.Resolved(mirrored.decode()),
              terms.withTag(WriteTag.of(Origin.CLUSTER)));
      case ShardWriteRequest.Receipts(var encoded) ->
          lead.apply(noOp, terms.withTag(new WriteTag(0, ReceiptCodec.read(encoded))));
      case ShardWriteRequest.Barrier _ -> lead.apply(noOp, terms);
    };
  }

  /** Returns true if another attempt may have split the update by a different hash ring. */
  private static boolean mayOverlapOtherParts(ShardWriteRequest.Points points, WriteId id) {
    return points.ring() != null && (id.request().hasKey() || id.scope().size() > 1);
  }

  /** Returns the identity to log, or {@code null} if nothing can repeat the write. */
  private @Nullable WriteId identity(ShardWriteRequest.Points points, ReplicaSet set) {
    var writeId = points.id();
    return writeId != null
            && (writeId.request().hasKey()
                || set.states().size() > 1
                || set.settings().isLinearizable()
                // The only replica may be the source or the target of a move that is ending.
                || dependencies.peers().known().size() > 1)
        ? writeId
        : null;
  }
}
