package io.sampo.cluster.data.routing.write;

import io.sampo.cluster.data.routing.replica.ShardWriteRequest;
import io.sampo.shard.handle.ReplicaHandle;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaSet;
import io.sampo.shard.model.ReplicaWriteRequest;
import io.sampo.shard.model.WriteId;
import io.sampo.shard.model.WriteOptions;
import io.sampo.shard.model.WriteTerms;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.UpdateResult;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Prepares one shard's part of a client's update for the local replica, which leads it. It decides
 * whether the write gets a receipt, whether its points are looked up before it is logged, and which
 * of them an earlier attempt has already written.
 */
record LocalPointWrite(
    ReplicaId id,
    RouterDependencies dependencies,
    ReplicaSet set,
    ReplicaHandle local,
    ShardWriteRequest.Points points,
    WriteOptions options) {

  /** Has the local replica stamp, log and replicate a write. */
  @FunctionalInterface
  interface Leader {
    CompletionStage<UpdateResult> lead(ReplicaWriteRequest draft, WriteTerms terms);
  }

  /** Such an edit depends on whether its points have expired, so it is ordered with deletions. */
  static boolean editsExpiringPoints(UpdateRequest part, ReplicaSet set) {
    return set.settings().expiry().isPresent() && !UpdateSelections.editedIds(part).isEmpty();
  }

  CompletionStage<UpdateResult> run(Leader leader, BooleanSupplier mayBegin) {
    var writeId = loggedId();
    var terms = WriteTerms.when(mayBegin).withId(writeId);
    if (writeId != null && mayOverlapOtherParts(writeId)) {
      return runRemainder(leader, terms, writeId);
    }
    var draft =
        UpdateSelections.hasFilter(points.part())
            ? defer(this::ownedPart, writeId)
            : ReplicaWriteRequestFactory.of(
                points.part(), findsMissing(writeId), local.reads()::hideExpired);
    return leader.lead(draft, terms);
  }

  /**
   * Writes the points that no earlier attempt has written. The receipts are read in the replica's
   * order of updates, because another attempt may still be queued there.
   */
  private CompletionStage<UpdateResult> runRemainder(
      Leader leader, WriteTerms terms, WriteId writeId) {
    var remainder = new CompletableFuture<RemainingUpdate>();
    var draft =
        defer(
            () -> {
              var remaining =
                  RemainingUpdate.of(
                      ownedPart(), writeId, local.writes().receipts(writeId.request()));
              remainder.complete(remaining);
              return remaining.part();
            },
            writeId);
    boolean awaits = options.await() || set.settings().isLinearizable();
    return leader
        .lead(draft, terms)
        .thenApply(result -> remainder.resultNow().complete(result, awaits));
  }

  /** Returns a draft whose update is chosen once the replica has applied all earlier ones. */
  private ReplicaWriteRequest defer(Supplier<UpdateRequest> part, @Nullable WriteId writeId) {
    return ReplicaWriteRequestFactory.deferred(
        points.part(), part, findsMissing(writeId), local.reads()::hideExpired);
  }

  /**
   * Returns the update, with a filter that spares the copies of points that the shard does not own.
   */
  private UpdateRequest ownedPart() {
    return UpdateSelections.hasFilter(points.part())
        ? dependencies.fence().excludeCopies(id, points.part())
        : points.part();
  }

  /**
   * Returns true if missing points must be found before the operation is logged. A retry gets its
   * response from the receipt, which must therefore name a point that was missing.
   */
  private boolean findsMissing(@Nullable WriteId writeId) {
    return set.settings().isLinearizable()
        || editsExpiringPoints(points.part(), set)
        || (writeId != null
            && (options.await()
                || writeId.request().hasKey()
                || ReplicaWriteRequestFactory.readsPoints(points.part())));
  }

  /** Returns true if another attempt may have split the update by a different hash ring. */
  private boolean mayOverlapOtherParts(WriteId writeId) {
    return points.ring() != null && (writeId.request().hasKey() || writeId.scope().size() > 1);
  }

  /** Returns the id for the write's receipt, or {@code null} if nothing can repeat the write. */
  private @Nullable WriteId loggedId() {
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
