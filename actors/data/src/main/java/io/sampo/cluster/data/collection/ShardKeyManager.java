package io.sampo.cluster.data.collection;

import io.sampo.cluster.api.collections.NewShardKey;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogCommand.CreateShardKey;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.ShardKeyRules;
import io.sampo.cluster.control.coordinator.MetadataCommandClient;
import io.sampo.cluster.control.membership.BalancerState;
import io.sampo.cluster.control.ring.ReplicaPlacement;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Creates shard keys. If the replicas do not become Active in time, the caller gets a timeout but
 * the key still exists. Thread-safe.
 */
record ShardKeyManager(
    CatalogBackedCollectionsApi.Dependencies dependencies, ShardReadinessWaiter shards) {

  /**
   * The maximum number of shards per shard key. It bounds the size of the command that is sent to
   * the coordinator.
   */
  private static final int MAX_SHARDS = 10_000;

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
        command(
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

  /**
   * Validates the request and assigns peers to the key's shards. Has no side effects.
   *
   * @param known all peers of the cluster
   * @param alive the peers that are currently reachable
   * @param seed a random seed that selects the first peer
   * @throws RejectedException if the coordinator would reject the command
   */
  static CreateShardKey command(
      CollectionEntry entry,
      NewShardKey wanted,
      List<PeerId> known,
      List<PeerId> alive,
      Set<PeerId> listeners,
      Function<PeerId, String> zone,
      long seed) {
    RejectedException.throwIfPresent(ShardKeyRules.validateCreate(entry, wanted.key()));
    var initial = wanted.initial();
    if (initial != null) {
      RejectedException.throwIfPresent(ShardKeyRules.validateInitialState(initial));
    }
    var params = entry.config().params();
    int shards = Objects.requireNonNullElse(wanted.shards(), params.shardNumber());
    if (shards > MAX_SHARDS) {
      throw RejectedException.badRequest(
          "A shard key cannot have more than " + MAX_SHARDS + " shards");
    }
    int replicas =
        Objects.requireNonNullElse(
            wanted.replicationFactor(), initial == null ? params.replicationFactor() : 1);
    var placement = wanted.placement();
    var pool =
        placement == null ? ReplicaPlacement.pool(replicas, known, alive, listeners) : placement;
    if (pool.isEmpty()) {
      throw new RejectedException(ShardKeyRules.emptyPlacement(wanted.key()));
    }
    for (var peer : pool) {
      if (!known.contains(peer)) {
        throw RejectedException.badRequest("Peer " + peer + " does not exist");
      }
    }
    var dealt =
        ReplicaPlacement.assign(
            shards,
            replicas,
            ReplicaPlacement.withoutListeners(pool.stream().distinct().toList(), listeners),
            zone,
            seed);
    return new CreateShardKey(
        entry.name(),
        wanted.key(),
        List.copyOf(dealt.values()),
        Objects.requireNonNullElse(
            initial, known.size() == 1 ? ReplicaState.ACTIVE : ReplicaState.INITIALIZING),
        false,
        placement,
        wanted.replicationFactor());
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
