package io.sampo.cluster.data.collection;

import static io.sampo.storage.model.RejectedException.badRequest;

import io.sampo.cluster.api.collections.ReshardingControlRequest;
import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.ReshardingEntry;
import io.sampo.cluster.control.catalog.ReshardingRules;
import io.sampo.cluster.control.catalog.ReshardingStage;
import io.sampo.cluster.control.coordinator.MetadataCommandClient;
import io.sampo.cluster.data.transfer.ReshardingPointMigrator;
import io.sampo.runtime.Futures;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.UpdateResult;
import io.sampo.storage.model.UpdateResult.Status;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Starts and aborts resharding for clients. Resharding advances automatically, so a request for a
 * later stage only waits for that stage.
 */
public record ReshardingRequestHandler(
    Catalog catalog,
    MetadataCommandClient commands,
    ClusterMembershipView peers,
    PeerId self,
    ReshardingPointMigrator mover,
    ReshardingAdmission admission) {
  private static final Duration CLEANUP_TIMEOUT = Duration.ofMinutes(10);
  private static final Duration PROPAGATION_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration MAX_ROLLBACK_WAIT = Duration.ofSeconds(3);
  private static final String ABORTED = ": the last one was aborted";

  CompletionStage<Boolean> apply(
      CollectionEntry entry, ReshardingControlRequest change, @Nullable Duration timeout) {
    var limit = Objects.requireNonNullElse(timeout, MetadataCommandClient.DEFAULT_TIMEOUT);
    return switch (change) {
      case ReshardingControlRequest.Start start -> start(entry, start, limit);
      case ReshardingControlRequest.Abort() -> abort(entry, limit);
      case ReshardingControlRequest.MigratePoints(var shard, var to) -> given(entry, shard, to);
      case ReshardingControlRequest.Await(var step, var shard) ->
          reached(entry, step, shard, timeout);
    };
  }

  /** Starts a resharding. The rollback of an aborted one may use half of the timeout. */
  private CompletionStage<Boolean> start(
      CollectionEntry entry, ReshardingControlRequest.Start start, Duration timeout) {
    if (!rollsBack(entry)) {
      return commands.execute(admission.command(entry, start), timeout);
    }
    var half = timeout.dividedBy(2);
    return awaitRollback(entry, half)
        .thenCompose(_ -> {
          var current =
              catalog
                  .state()
                  .collection(entry.uuid())
                  .orElseThrow(
                      () -> new RejectedException(Rejection.NotFound.collection(entry.name())));
          if (rollsBack(current)) {
            throw RejectedException.shardUnavailable(
                "an aborted resharding of collection %s is still being rolled back, which needs all replicas; try again later"
                    .formatted(entry.name()));
          }
          return commands.execute(admission.command(current, start), half);
        });
  }

  /**
   * Aborts the resharding. Waits briefly for the rollback, so that a client usually finds the
   * shards as they were.
   */
  private CompletionStage<Boolean> abort(CollectionEntry entry, Duration timeout) {
    if (rollsBack(entry)) {
      return RejectedException.failed(ReshardingRules.notInProgress(entry));
    }
    var wait = Collections.min(List.of(timeout.dividedBy(2), MAX_ROLLBACK_WAIT));
    return commands
        .execute(new CatalogCommand.AbortResharding(entry.uuid(), 0, "user request"), timeout)
        .thenCompose(result -> awaitRollback(entry, wait).thenCompose(_ -> whenKnown(result)));
  }

  /** Completes when the collection has no rollback or the time is up. Never fails. */
  private CompletionStage<Void> awaitRollback(CollectionEntry entry, Duration limit) {
    return catalog
        .await(
            state ->
                state
                    .collection(entry.uuid())
                    .filter(ReshardingRequestHandler::rollsBack)
                    .isEmpty(),
            limit)
        .exceptionally(_ -> null);
  }

  private static boolean rollsBack(CollectionEntry entry) {
    return entry.resharding() != null && entry.resharding().rollsBack();
  }

  /** Returns true if the collection's last resharding has not produced its hash ring, and won't. */
  private static boolean wasAborted(CollectionEntry entry) {
    return entry.resharding() == null ? entry.lastResharding() > entry.ring() : rollsBack(entry);
  }

  private static RejectedException aborted(CollectionEntry entry) {
    return badRequest("resharding is not in progress for collection " + entry.name() + ABORTED);
  }

  private static CompletionStage<Boolean> given(CollectionEntry entry, ShardId shard, ShardId to) {
    if (entry.resharding() == null || rollsBack(entry)) {
      throw RejectedException.badInput(
          "can't start resharding transfer, because resharding is not in progress"
              + (wasAborted(entry) ? ABORTED : ""));
    }
    for (var one : new ShardId[] {shard, to}) {
      if (!entry.shards().containsKey(one.value())) {
        throw badRequest("Shard %s of %s does not exist".formatted(one, entry.name()));
      }
    }
    return CompletableFuture.completedFuture(true);
  }

  private CompletionStage<Boolean> reached(
      CollectionEntry entry,
      ReshardingControlRequest.Step step,
      @Nullable ShardId shard,
      @Nullable Duration timeout) {
    var running = entry.resharding();
    if (wasAborted(entry)) {
      throw aborted(entry);
    }
    if (running == null) {
      if (entry.ring() == 0) {
        throw new RejectedException(ReshardingRules.notInProgress(entry));
      }
      // resharding finished before the request arrived
      return CompletableFuture.completedFuture(true);
    }
    if (step == ReshardingControlRequest.Step.POINTS_MIGRATED && !running.up() && shard == null) {
      throw badRequest("shard ID must be specified when resharding down");
    }
    return catalog
        .await(
            state ->
                running(state, entry.uuid(), running.number())
                    .map(now -> hasReached(now.stage(), step))
                    .orElse(true),
            Objects.requireNonNullElse(timeout, MetadataCommandClient.DEFAULT_TIMEOUT))
        .exceptionally(_ -> {
          throw badRequest(stageNotReachedMessage(entry, running, step));
        })
        .thenApply(_ -> {
          if (isAborted(entry.uuid(), running.number())) {
            throw aborted(entry);
          }
          return true;
        })
        .thenCompose(this::whenKnown);
  }

  /**
   * Delays {@code response} until the other peers have caught up with this peer's catalog, for at
   * most two seconds. Otherwise the client could see an older resharding stage on another peer.
   */
  private <T> CompletionStage<T> whenKnown(T response) {
    return peers
        .awaitCatalog(catalog.state().index(), PROPAGATION_TIMEOUT)
        .handle((_, _) -> response); // a lagging peer is harmless
  }

  private static Optional<ReshardingEntry> running(
      CatalogState state, UUID collection, long number) {
    return state
        .collection(collection)
        .map(CollectionEntry::resharding)
        .filter(now -> now.number() == number);
  }

  private boolean isAborted(UUID collection, long number) {
    var state = catalog.state();
    return running(state, collection, number)
        .map(ReshardingEntry::rollsBack)
        .orElseGet(
            () -> state.collection(collection).filter(now -> now.ring() >= number).isEmpty());
  }

  private static boolean hasReached(ReshardingStage stage, ReshardingControlRequest.Step step) {
    if (stage == ReshardingStage.ABORTING) {
      return true;
    }
    return switch (step) {
      case POINTS_MIGRATED, READ_RING_COMMITTED -> stage.readsUseNewRing();
      case WRITE_RING_COMMITTED -> stage == ReshardingStage.WRITE_HASH_RING_COMMITTED;
      case FINISHED -> false;
    };
  }

  private String stageNotReachedMessage(
      CollectionEntry entry, ReshardingEntry running, ReshardingControlRequest.Step step) {
    var stage =
        running(catalog.state(), entry.uuid(), running.number())
            .map(now -> now.stage().label())
            .orElse("its end");
    return switch (step) {
      case POINTS_MIGRATED -> "points are still being migrated, resharding is at stage " + stage;
      case READ_RING_COMMITTED, WRITE_RING_COMMITTED ->
          "resharding goes on by itself and is at stage " + stage;
      case FINISHED -> "resharding is not finished yet, it is at stage " + stage;
    };
  }

  /**
   * Deletes the points of a local shard that belong to other shards. If a resharding is running,
   * waits for it instead, because resharding ends with the same cleanup.
   *
   * @param wait true to respond only after the cleanup has finished
   */
  CompletionStage<UpdateResult> clean(
      CollectionEntry entry, ShardId shard, boolean wait, @Nullable Duration timeout) {
    if (entry.stateAt(self, shard).isEmpty()) {
      throw RejectedException.notFound(
          entry.shards().containsKey(shard.value())
              ? "Shard " + shard + " is not a local shard not found"
              : "Shard " + shard + " not found not found");
    }
    var running = entry.resharding();
    var local = entry.stateAt(self, shard).orElseThrow();
    if (running == null && !local.isActive()) {
      throw RejectedException.shardUnavailable(
          "the replica of shard %s on this peer is %s; send the request to a peer whose replica is Active"
              .formatted(shard, local.label()));
    }
    var limit = Objects.requireNonNullElse(timeout, CLEANUP_TIMEOUT);
    var cleaned =
        running == null
            ? clean(entry.replica(shard))
            : catalog.await(
                state -> running(state, entry.uuid(), running.number()).isEmpty(), limit);
    if (!wait) {
      return CompletableFuture.completedFuture(new UpdateResult(null, Status.ACKNOWLEDGED));
    }
    var result =
        cleaned
            .toCompletableFuture()
            .copy()
            .orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS)
            .thenCompose(_ -> whenKnown(new UpdateResult(null, Status.COMPLETED)));
    return Futures.explainTimeout(
        result, () -> new RejectedException(new Rejection.Timeout("Shard cleanup", limit)));
  }

  private CompletionStage<Void> clean(ReplicaId shard) {
    return mover
        .clean(shard)
        .thenCompose(all -> all ? CompletableFuture.<Void>completedFuture(null) : clean(shard));
  }
}
