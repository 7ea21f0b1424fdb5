package io.sampo.cluster.data.hosting;

import io.sampo.cluster.api.cluster.ReplicaPromotionApi;
import io.sampo.cluster.api.cluster.ReplicaPromotionApi.Replica;
import io.sampo.runtime.Scheduler;
import io.sampo.shard.handle.ReplicaStatus;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.ShardId;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Puts a moved or dropped replica back into service if it has become the last copy of its shard.
 * That happens when the volume of a move's target is restored from before the move.
 *
 * <p>The replica must have been in sync when it left, and all in-sync replicas must respond that
 * they are {@linkplain ArrivalFence rolled back}. So the promotion loses no write from before the
 * move, or from before this volume was copied.
 */
record LastCopyPromoter(
    InSyncReplicaProbe probe,
    DepartureTracker departures,
    ReplicaPromotionApi promotions,
    Scheduler scheduler,
    Executor executor) {
  private static final Logger LOG = LoggerFactory.getLogger(LastCopyPromoter.class);
  private static final Duration PAUSE = Duration.ofSeconds(1);

  /** Returns true if a shard has in-sync replicas, and all of them are rolled back. */
  static boolean areRolledBack(List<Replica> replicas) {
    return replicas.stream().anyMatch(Replica::inSync)
        && replicas.stream()
            .filter(Replica::inSync)
            .map(Replica::error)
            .allMatch(error -> error != null && error.contains(ReplicaRegistry.ROLLED_BACK));
  }

  /**
   * Checks a replica that has left this peer, until it is deleted or promoted.
   *
   * @param isKept returns false once it is deleted or assigned here again
   */
  void watch(ReplicaId id, BooleanSupplier isKept) {
    if (isKept.getAsBoolean() && departures.hasLeftInSync(id)) {
      scheduler.later(
          PAUSE,
          executor,
          () ->
              promoteIfLast(id)
                  .whenComplete((_, failure) -> {
                    if (failure != null) {
                      LOG.debug("Cannot promote replica {} yet", id, failure);
                    }
                    watch(id, isKept);
                  }));
    }
  }

  private CompletionStage<Boolean> promoteIfLast(ReplicaId id) {
    var entry = probe.catalog().get().collection(id.collection()).orElse(null);
    if (entry == null
        || !departures.isWhole(id, entry)
        || probe.replicas().find(id).filter(ReplicaStatus::isOpen).isEmpty()) {
      return CompletableFuture.completedFuture(false);
    }
    // The first question goes only to the shard's own peers, and usually settles the matter.
    return probe
        .isHeldElsewhere(id)
        .thenCompose(isHeld ->
            isHeld
                ? CompletableFuture.completedFuture(false)
                : promoteIfLast(entry.name(), id.shard()));
  }

  private CompletionStage<Boolean> promoteIfLast(String collection, ShardId shard) {
    return promotions
        .replicas(collection, shard)
        .thenCompose(found ->
            isLastCopy(found.replicas())
                ? promotions.promote(collection, shard, probe.self(), null)
                : CompletableFuture.completedFuture(false));
  }

  /** A promotion erases the other copies, so each must respond, and none may have more. */
  private boolean isLastCopy(List<Replica> all) {
    return areRolledBack(all)
        && all.stream().allMatch(replica -> replica.isOpen() || replica.error() != null)
        && all.stream()
            .filter(Replica::isOpen)
            .min(
                Comparator.comparingLong(
                    replica -> Objects.requireNonNull(replica.operationsBehind())))
            .filter(best -> best.peer().equals(probe.self()))
            .isPresent();
  }
}
