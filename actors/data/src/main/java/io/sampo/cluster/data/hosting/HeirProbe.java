package io.sampo.cluster.data.hosting;

import io.sampo.cluster.api.cluster.ReplicaPromotionApi;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.Deletion;
import io.sampo.runtime.Futures;
import io.sampo.shard.handle.ReplicaStatus;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.ShardId;
import java.util.Comparator;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Asks whether the points that a resharding has moved out of a shard are still in its <i>heirs</i>,
 * the shards of its hash ring. Thread-safe; no stage fails.
 */
record HeirProbe(InSyncReplicaProbe probe, ReplicaPromotionApi promotions) {
  /** The state of the heirs, from best to worst. */
  enum Verdict {
    HELD,
    UNKNOWN,
    /** An heir has only replicas that are {@linkplain ArrivalFence rolled back}. */
    LOST
  }

  CompletionStage<Verdict> ask(UUID collection, int keyHash) {
    var verdicts =
        probe.catalog().get().collection(collection).stream()
            .flatMap(entry ->
                entry.shardIds().stream()
                    .filter(shard -> Deletion.keyHash(entry, shard) == keyHash)
                    .map(shard -> ask(entry, shard).toCompletableFuture()))
            .toList();
    return Futures.results(verdicts)
        .thenApply(all -> all.stream().max(Comparator.naturalOrder()).orElse(Verdict.HELD))
        .exceptionally(_ -> Verdict.UNKNOWN);
  }

  private CompletionStage<Verdict> ask(CollectionEntry entry, ShardId shard) {
    var id = entry.replica(shard);
    if (entry.stateAt(probe.self(), shard).filter(ReplicaState::isActive).isPresent()
        && probe.replicas().find(id).filter(ReplicaStatus::isOpen).isPresent()) {
      return CompletableFuture.completedFuture(Verdict.HELD);
    }
    return probe
        .isHeldByCurrentPeer(id)
        .thenCompose(isHeld ->
            isHeld
                ? CompletableFuture.completedFuture(Verdict.HELD)
                : promotions
                    .replicas(entry.name(), shard)
                    .thenApply(found ->
                        LastCopyPromoter.areRolledBack(found.replicas())
                            ? Verdict.LOST
                            : Verdict.UNKNOWN));
  }
}
