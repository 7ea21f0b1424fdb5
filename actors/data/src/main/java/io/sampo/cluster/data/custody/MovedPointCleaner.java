package io.sampo.cluster.data.custody;

import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.ReshardingRules;
import io.sampo.cluster.data.custody.Copy.Place;
import io.sampo.cluster.data.custody.CopyFacts.Answer;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.ShardId;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Deletes again the points that a resharding has moved out of a local replica, if this peer learns
 * of its end only while it catches up. Its volume may be a copy that still has them. If an heir has
 * lost them, the replica is first copied to {@code orphans/}.
 */
record MovedPointCleaner(
    Custody.Dependencies dependencies, CopyProbe heirs, ReshardingCopier copier) {
  private static final Duration PAUSE = Duration.ofSeconds(1);
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  /** Cleans the replicas whose hash ring has grown between the volume's catalog and a later one. */
  void start(CatalogState stored, CatalogState current) {
    for (var change : current.changesSince(stored)) {
      var before = change.before();
      var after = change.after();
      if (before != null
          && after != null
          && after.ring() != 0
          && !before.hasSameReshardingState(after)) {
        before.shardIds().stream()
            .filter(shard ->
                before.stateAt(dependencies.probe().self(), shard).isPresent()
                    && hasGrown(before, after, shard))
            .forEach(shard -> attempt(after.replica(shard), new AtomicBoolean()));
      }
    }
  }

  private static boolean hasGrown(CollectionEntry before, CollectionEntry after, ShardId shard) {
    var resharding = before.resharding();
    return ReshardingRules.shards(after, before.keyOf(shard).orElse(null)).stream()
        .anyMatch(other ->
            !before.hasShard(other) || (resharding != null && resharding.changes(other.value())));
  }

  private void attempt(ReplicaId id, AtomicBoolean isSaved) {
    clean(id, isSaved)
        .whenComplete((isDone, failure) -> {
          if (failure != null || !isDone) {
            dependencies
                .scheduler()
                .later(PAUSE, dependencies.executor(), () -> attempt(id, isSaved));
          }
        });
  }

  /** A replica that is out of sync gets the deletions from its recovery. */
  private CompletionStage<Boolean> clean(ReplicaId id, AtomicBoolean isSaved) {
    var probe = dependencies.probe();
    var entry = probe.catalog().get().collection(id.collection()).orElse(null);
    if (entry == null
        || entry.stateAt(probe.self(), id.shard()).filter(ReplicaState::isActive).isEmpty()) {
      return CompletableFuture.completedFuture(true);
    }
    if (entry.resharding() != null || !dependencies.isCurrent().getAsBoolean()) {
      return CompletableFuture.completedFuture(false);
    }
    return (isSaved.get() ? CompletableFuture.completedFuture(true) : save(entry, id.shard()))
        .thenCompose(isSafe -> {
          isSaved.set(isSafe);
          return isSafe
              ? probe.client().clean(probe.self(), id, TIMEOUT)
              : CompletableFuture.completedFuture(false);
        });
  }

  /** Completes with true once the moved points are known to be in another place too. */
  private CompletionStage<Boolean> save(CollectionEntry entry, ShardId shard) {
    var ring = ReshardingRules.shards(entry, entry.keyOf(shard).orElse(null));
    return heirs
        .askHeirs(ring.stream().map(entry::replica).toList())
        .thenCompose(answer ->
            answer == Answer.LOST
                ? copier.copy(entry, shard, Place.ORPHANS)
                : CompletableFuture.completedFuture(answer == Answer.COVERED));
  }
}
