package io.sampo.cluster.data.collection;

import io.sampo.cluster.api.collections.NewShardKey;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.coordinator.MetadataCommandClient;
import io.sampo.cluster.control.membership.BalancerState;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Creates shard keys. If the replicas do not become Active in time, the caller gets a timeout but
 * the key still exists. Thread-safe.
 */
record ShardKeyManager(
    CatalogBackedCollectionsApi.Dependencies dependencies, ShardReadinessWaiter shards) {

  CompletionStage<Boolean> create(
      String collection,
      NewShardKey wanted,
      @Nullable Duration timeout,
      UnaryOperator<CatalogCommand> wrap) {
    var allowed = Objects.requireNonNullElse(timeout, MetadataCommandClient.DEFAULT_TIMEOUT);
    var scheduler = dependencies.scheduler();
    long startNanos = scheduler.nanoTime();
    Supplier<Duration> left =
        () -> atLeastOneMilli(allowed.minusNanos(scheduler.nanoTime() - startNanos));
    var entry = dependencies.catalog().state().require(collection);
    var command = command(entry, wanted);
    var group = ShardReadinessWaiter.Group.of(entry.uuid(), wanted.key());
    var name = "Shard key " + wanted.key().shown() + " of collection " + entry.name();
    return dependencies
        .commands()
        .execute(wrap.apply(command), timeout)
        .thenCompose(created ->
            (wanted.initial() == null
                    ? awaitInitialized(group, left.get())
                    : CompletableFuture.<Void>completedStage(null))
                .thenCompose(_ -> shards.awaitReady(name, shards.opened(group), left))
                .thenApply(_ -> created));
  }

  private CatalogCommand command(CollectionEntry entry, NewShardKey wanted) {
    var state = dependencies.catalog().state();
    var params = entry.config().params();
    int replicas =
        Objects.requireNonNullElse(wanted.replicationFactor(), params.replicationFactor());
    var command =
        CreateShardKeyCommandFactory.command(
            entry,
            wanted,
            dependencies.peers().staying(),
            dependencies.disks().candidates(replicas),
            state.listeners(),
            BalancerState.zones(state),
            dependencies.ids().get().getLeastSignificantBits());
    dependencies.capacity().check(params, command.placement());
    dependencies.disks().check(command.placement());
    return command;
  }

  private static Duration atLeastOneMilli(Duration left) {
    return left.compareTo(Duration.ofMillis(1)) < 0 ? Duration.ofMillis(1) : left;
  }

  private CompletionStage<Void> awaitInitialized(ShardReadinessWaiter.Group group, Duration limit) {
    return shards
        .awaitInitialized(group, limit)
        .exceptionallyCompose(_ ->
            RejectedException.failed(new Rejection.Timeout("wait for replica set state", limit)));
  }
}
