package io.sampo.cluster.data.collection;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.RestoreOutcome;
import io.sampo.cluster.data.write.WriteVisibilityWaiter;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.schema.CollectionSetting;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.NewCollection;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.WalConfig;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Creates a collection as a fork of another, and waits until the supervisor has filled it.
 * Thread-safe.
 */
record CollectionForker(CatalogBackedCollectionsApi.Dependencies dependencies) {
  private static final String KEY = CollectionSetting.FORK_OF;

  /** How long a request without a timeout waits, which is as long as a step waits for a peer. */
  private static final Duration MAX_WAIT = Duration.ofHours(1);

  static boolean isFork(NewCollection request) {
    return request.metadata() != null && request.metadata().containsKey(KEY);
  }

  CompletionStage<Boolean> fork(String name, NewCollection request, @Nullable Duration timeout) {
    return RejectedException.catching(() -> {
      var start = command(name, request);
      return run(start, start.job(), name, timeout);
    });
  }

  /** Sends the command that starts a fork's job, and waits for its end. */
  CompletionStage<Boolean> run(
      CatalogCommand start, UUID job, String name, @Nullable Duration timeout) {
    var catalog = dependencies.catalog();
    var limit = Objects.requireNonNullElse(timeout, MAX_WAIT);
    long startNanos = dependencies.scheduler().nanoTime();
    var outcome = new RestoreOutcome(job, List.of(name));
    // Listen first: a fork that fails is deleted together with its error.
    var _ = catalog.await(outcome, limit);
    var forked =
        dependencies
            .commands()
            .execute(start, timeout)
            .whenComplete((_, failure) -> {
              if (failure != null) {
                outcome.cancel();
              }
            })
            .thenCompose(_ -> {
              outcome.startedBy(catalog.state().index());
              return catalog
                  .await(outcome, limit)
                  .exceptionallyCompose(
                      _ -> RejectedException.failed(new Rejection.Timeout("fork", limit)));
            })
            .thenCompose(_ -> {
              outcome.requireSuccess();
              return awaitVisible(
                  name, limit.minusNanos(dependencies.scheduler().nanoTime() - startNanos));
            })
            .thenApply(_ -> true);
    return dependencies.propagation().after(forked, timeout);
  }

  /** With {@code prevent_unoptimized}, the copied points that have no index yet are hidden. */
  private CompletionStage<Boolean> awaitVisible(String fork, Duration limit) {
    var waiter = new WriteVisibilityWaiter(dependencies.routes(), dependencies.scheduler());
    return dependencies
        .catalog()
        .state()
        .resolve(fork)
        .map(entry ->
            waiter.awaitShards(
                entry, entry.shardIds().stream().filter(entry::hasActive).toList(), limit))
        .orElseGet(() -> CompletableFuture.completedStage(false));
  }

  private CatalogCommand.StartFork command(String name, NewCollection request) {
    var metadata =
        new LinkedHashMap<String, @Nullable Object>(Objects.requireNonNull(request.metadata()));
    if (!(metadata.remove(KEY) instanceof String sourceName)) {
      throw RejectedException.badInput("`" + KEY + "` must be the name of a collection");
    }
    if (!hasOnlyMetadata(request)) {
      throw RejectedException.badInput(
          "A fork takes its settings from its source. Send only `metadata` with `"
              + KEY
              + "`, and update the fork afterwards");
    }
    var source = dependencies.catalog().state().require(sourceName);
    check(source);
    return new CatalogCommand.StartFork(
        name,
        dependencies.ids().get(),
        source.uuid(),
        metadata.isEmpty() ? null : metadata,
        ChronoUnit.MICROS.between(Instant.EPOCH, dependencies.clock().instant()),
        dependencies.ids().get(),
        dependencies.self());
  }

  @SuppressWarnings("NullAway") // javac drops the @Nullable in the type of `metadata`
  private static boolean hasOnlyMetadata(NewCollection request) {
    return request.vectors().byName().isEmpty()
        && request.equals(
            new NewCollection(
                request.vectors(),
                Map.of(),
                null,
                null,
                null,
                null,
                null,
                null,
                HnswConfig.UNSET,
                OptimizersConfig.UNSET,
                WalConfig.UNSET,
                null,
                null,
                request.metadata(),
                null,
                null));
  }

  /** Rejects a fork that does not fit in memory, or could only wait for a peer. */
  void check(CollectionEntry source) {
    dependencies
        .capacity()
        .check(
            source.config().params(),
            source.shards().values().stream()
                .map(replicas -> replicas.keySet().stream().map(PeerId::new).toList())
                .toList());
    var alive = dependencies.peers().allowing(PeerUse.WORK);
    for (var shard : source.shardIds()) {
      if (source.hasActive(shard)
          && alive.stream()
              .flatMap(peer -> source.stateAt(peer, shard).stream())
              .noneMatch(ReplicaState::isActive)) {
        throw RejectedException.shardUnavailable(
            "the active replicas of shard %s of %s are down".formatted(shard, source.name()));
      }
    }
  }
}
