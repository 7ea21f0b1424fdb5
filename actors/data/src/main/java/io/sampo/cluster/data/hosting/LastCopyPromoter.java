package io.sampo.cluster.data.hosting;

import io.sampo.cluster.api.cluster.ReplicaPromotionApi;
import io.sampo.cluster.api.cluster.ReplicaPromotionApi.Replica;
import io.sampo.cluster.control.catalog.ArrivalRules;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.runtime.Scheduler;
import io.sampo.shard.handle.ReplicaStatus;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Puts a moved or dropped replica back into service if it has become the last copy of its shard.
 * That happens when the volumes of both ends of a move are restored from before it.
 *
 * <p>The replica must have been in sync when this process started, and all in-sync replicas must
 * respond that they are {@linkplain ArrivalFence rolled back}. So the promotion loses no write from
 * before this volume was copied.
 *
 * @param initial the catalog that the volume had at the start
 */
record LastCopyPromoter(
    PeerId self,
    CatalogState initial,
    Supplier<CatalogState> catalog,
    ReplicaRegistry replicas,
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
    if (initial.stateAt(self, id).filter(ReplicaState::isActive).isPresent()) {
      watch(initial.collection(id.collection()).orElseThrow(), id.shard(), isKept);
    }
  }

  private void watch(CollectionEntry stored, ShardId shard, BooleanSupplier isKept) {
    if (isKept.getAsBoolean()) {
      scheduler.later(
          PAUSE,
          executor,
          () ->
              promoteIfLast(stored, shard)
                  .whenComplete((_, failure) -> {
                    if (failure != null) {
                      LOG.debug("Cannot promote shard {} of {} yet", shard, stored.name(), failure);
                    }
                    watch(stored, shard, isKept);
                  }));
    }
  }

  private CompletionStage<Boolean> promoteIfLast(CollectionEntry stored, ShardId shard) {
    boolean isWhole =
        replicas.find(stored.replica(shard)).filter(ReplicaStatus::isOpen).isPresent()
            && catalog
                .get()
                .collection(stored.uuid())
                .filter(now -> !ArrivalRules.hasGainedPoints(stored, now, shard))
                .isPresent();
    if (!isWhole) {
      return CompletableFuture.completedFuture(false);
    }
    return promotions
        .replicas(stored.name(), shard)
        .thenCompose(found ->
            isLastCopy(found.replicas())
                ? promotions.promote(stored.name(), shard, self, null)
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
            .filter(best -> best.peer().equals(self))
            .isPresent();
  }
}
