package io.sampo.cluster.data.collection;

import io.sampo.cluster.api.collections.NewShardKey;
import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.coordinator.MetadataCommandClient;
import io.sampo.cluster.control.membership.BalancerState;
import io.sampo.cluster.data.upkeep.ShardCreationMemoryCheck;
import io.sampo.runtime.Scheduler;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.time.Duration;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates shard keys. If the replicas do not become Active in time, the caller gets a timeout but
 * the key still exists. Thread-safe.
 */
record ShardKeyManager(
    Catalog catalog,
    MetadataCommandClient commands,
    ClusterMembershipView peers,
    ShardReadinessWaiter shards,
    ShardCreationMemoryCheck capacity,
    DiskSpaceCheck disks,
    Supplier<UUID> ids,
    Scheduler scheduler) {
  private static final Logger LOG = LoggerFactory.getLogger(ShardKeyManager.class);

  CompletionStage<Boolean> create(
      String collection,
      NewShardKey wanted,
      @Nullable Duration timeout,
      UnaryOperator<CatalogCommand> wrap) {
    var allowed = Objects.requireNonNullElse(timeout, MetadataCommandClient.DEFAULT_TIMEOUT);
    long startNanos = scheduler.nanoTime();
    Supplier<Duration> left =
        () -> atLeastOneMilli(allowed.minusNanos(scheduler.nanoTime() - startNanos));
    CollectionEntry entry;
    CatalogCommand.CreateShardKey command;
    try {
      entry = catalog.state().require(collection);
      command =
          CreateShardKeyCommandFactory.command(
              entry,
              wanted,
              peers.staying(),
              disks.candidates(
                  Objects.requireNonNullElse(
                      wanted.replicationFactor(), entry.config().params().replicationFactor())),
              catalog.state().listeners(),
              BalancerState.zones(catalog.state()),
              ids.get().getLeastSignificantBits());
      capacity.check(entry.config().params(), command.placement());
      disks.check(command.placement());
    } catch (RejectedException e) {
      return CompletableFuture.failedStage(e);
    }
    var group = ShardReadinessWaiter.Group.of(entry.uuid(), wanted.key());
    boolean waits = wanted.initial() == null;
    return commands
        .execute(wrap.apply(command), timeout)
        .thenCompose(created ->
            (waits
                    ? awaitInitialized(group, left.get())
                    : CompletableFuture.<Void>completedStage(null))
                .thenCompose(_ -> finished(entry, wanted, group, left))
                .thenApply(_ -> created));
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

  /**
   * Waits until the new shard key's replicas are open and known to all peers. A timeout is only
   * logged, because these steps finish in the background.
   */
  private CompletionStage<Void> finished(
      CollectionEntry collection,
      NewShardKey wanted,
      ShardReadinessWaiter.Group group,
      Supplier<Duration> left) {
    return shards
        .propagatedAfter(shards.opened(group), left)
        .toCompletableFuture()
        .copy()
        .orTimeout(left.get().toMillis(), TimeUnit.MILLISECONDS)
        .exceptionally(failure -> {
          LOG.info(
              "Shard key {} of collection {} was created but is not ready on all peers yet: {}",
              wanted.key().shown(),
              collection.name(),
              failure.toString());
          return null;
        });
  }
}
