package io.sampo.cluster.data.collection;

import io.sampo.cluster.api.collections.Alias;
import io.sampo.cluster.api.collections.AliasAction;
import io.sampo.cluster.api.collections.CollectionOptimizerReport;
import io.sampo.cluster.api.collections.CollectionsApi;
import io.sampo.cluster.api.collections.NewShardKey;
import io.sampo.cluster.api.collections.ReplicaChangeRequest;
import io.sampo.cluster.api.collections.ReshardingControlRequest;
import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.ShardKeyEntry;
import io.sampo.cluster.control.catalog.ShardKeyPlacement;
import io.sampo.cluster.control.catalog.ShardTransferSettings;
import io.sampo.cluster.control.coordinator.MetadataCommandClient;
import io.sampo.cluster.control.membership.BalancerState;
import io.sampo.cluster.control.ring.ReplicaPlacement;
import io.sampo.cluster.data.hosting.InSyncReplicaProbe;
import io.sampo.cluster.data.read.ScatterGather;
import io.sampo.cluster.data.routing.RoutingTable;
import io.sampo.cluster.data.routing.read.ReadRetryPolicy;
import io.sampo.cluster.data.strict.StrictMode;
import io.sampo.cluster.data.upkeep.NodeQuotaEnforcer;
import io.sampo.cluster.data.upkeep.ShardCreationMemoryCheck;
import io.sampo.runtime.Scheduler;
import io.sampo.shard.hosting.LocalReplicaManager;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.WriteOptions;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.storage.index.field.NestedFieldPathResolver;
import io.sampo.storage.model.CollectionInfo;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.model.ShardKeySelector;
import io.sampo.storage.model.UpdateResult;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.CollectionDiff;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.NewCollection;
import io.sampo.storage.schema.NewVector;
import io.sampo.storage.shard.Deadline;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/** The collections API: reads use the local catalog, and changes go through the coordinator. */
public final class CatalogBackedCollectionsApi implements CollectionsApi {

  /** The maximum number of shards per collection; each costs files, CPU and memory. */
  private static final int MAX_SHARDS = 1024;

  private static final Duration COUNT_TIMEOUT = Duration.ofSeconds(10);

  /** How long collection info, which has no timeout parameter, waits for a silent peer. */
  private static final Duration SILENT_PEER_TIMEOUT = Duration.ofSeconds(5);

  public record Dependencies(
      Catalog catalog,
      RoutingTable routes,
      MetadataCommandClient commands,
      ClusterMembershipView peers,
      InSyncReplicaProbe probe,
      CollectionInfoCollector infos,
      SchemaWaiter schemas,
      ActorRef<LocalReplicaManager.Command> host,
      CollectionDefaults defaults,
      ShardTransferSettings transfers,
      PeerId self,
      Supplier<UUID> ids,
      NodeQuotaEnforcer quotas,
      ShardCreationMemoryCheck capacity,
      DiskSpaceCheck disks,
      ReshardingRequestHandler reshardings,
      InstantSource clock,
      Scheduler scheduler) {

    CatalogPropagation propagation() {
      return new CatalogPropagation(catalog, peers);
    }

    /** Commits a command, and completes when the live peers have applied it. */
    CompletionStage<Boolean> executeEverywhere(CatalogCommand command, @Nullable Duration timeout) {
      return propagation().after(commands.execute(command, timeout), timeout);
    }
  }

  private final Dependencies dependencies;
  private final ShardReadinessWaiter shards;
  private final ShardKeyManager keys;
  private final DeletionService deletions;

  public CatalogBackedCollectionsApi(Dependencies dependencies, DeletionService deletions) {
    this.dependencies = dependencies;
    this.deletions = deletions;
    this.shards =
        new ShardReadinessWaiter(
            dependencies.catalog(), dependencies.peers(), dependencies.host(), dependencies.self());
    this.keys = new ShardKeyManager(dependencies, shards);
  }

  @Override
  public List<String> list() {
    return List.copyOf(dependencies.catalog().state().collections().keySet());
  }

  @Override
  public boolean exists(String collection) {
    return dependencies.catalog().state().resolve(collection).isPresent();
  }

  @Override
  public CompletionStage<CollectionInfo> info(String collection) {
    return awaitingSilentPeers(
        collection,
        entry ->
            info(entry, entry.shardIds(), null)
                .thenCombine(
                    findOutdated(entry),
                    (info, isOutdated) -> isOutdated ? info.outdated() : info));
  }

  /** The info comes from one replica per shard, so the others are asked separately. */
  private CompletionStage<Boolean> findOutdated(CollectionEntry entry) {
    int replicas = entry.replicasByPeer().values().stream().mapToInt(Integer::intValue).sum();
    return replicas > entry.shards().size()
        ? dependencies.schemas().findOutdated(entry)
        : CompletableFuture.completedFuture(false);
  }

  @Override
  public CompletionStage<CollectionInfo> info(String collection, Set<ShardKey> keys) {
    return awaitingSilentPeers(
        collection,
        entry ->
            info(
                entry,
                existing(entry, keys).flatMap(key -> key.shardIds().stream()).toList(),
                new ShardKeySelector(active(entry, keys), null)));
  }

  @Override
  public List<ShardKey> activeShardKeys(String collection, Set<ShardKey> among) {
    var entry = dependencies.catalog().state().resolve(collection);
    return entry.map(found -> active(found, among)).orElse(List.of());
  }

  private static List<ShardKey> active(CollectionEntry entry, Set<ShardKey> keys) {
    return existing(entry, keys)
        .filter(key -> key.shardIds().stream().anyMatch(entry::hasActive))
        .map(ShardKeyEntry::key)
        .toList();
  }

  private static Stream<ShardKeyEntry> existing(CollectionEntry entry, Set<ShardKey> keys) {
    return keys.stream().flatMap(key -> entry.key(key).stream());
  }

  private CompletionStage<CollectionInfo> awaitingSilentPeers(
      String collection, Function<CollectionEntry, CompletionStage<CollectionInfo>> info) {
    var scheduler = dependencies.scheduler();
    return ReadRetryPolicy.patient(scheduler, scheduler.nanoTime() + SILENT_PEER_TIMEOUT.toNanos())
        .of(() -> about(collection, info));
  }

  private CompletionStage<CollectionInfo> info(
      CollectionEntry entry, List<ShardId> shardIds, @Nullable ShardKeySelector selector) {
    var info = dependencies.infos().gather(entry, shardIds);
    return entry.resharding() == null
        ? info
        : info.thenCombine(count(entry, selector), CollectionInfo::withPoints);
  }

  /** Counts points exactly. Summing shard sizes could count a point twice during resharding. */
  private CompletionStage<Long> count(CollectionEntry entry, @Nullable ShardKeySelector selector) {
    return ScatterGather.over(
            dependencies.routes().of(entry.name()).readers(selector), ReadOptions.DEFAULT)
        .count(Filter.ALL, true, Deadline.in("Info", COUNT_TIMEOUT));
  }

  @Override
  public CompletionStage<CollectionOptimizerReport> optimizations(String collection) {
    return about(collection, dependencies.infos()::optimizations);
  }

  private <T> CompletionStage<T> about(
      String collection, Function<CollectionEntry, CompletionStage<T>> request) {
    return dependencies
        .catalog()
        .state()
        .resolve(collection)
        .map(entry ->
            dependencies.catalog().unlessDeleted(collection, entry, () -> request.apply(entry)))
        .orElseGet(() -> RejectedException.failed(Rejection.NotFound.collection(collection)));
  }

  @Override
  public CompletionStage<Boolean> create(
      String collection, NewCollection settings, @Nullable Duration timeout) {
    if (CollectionForker.isFork(settings)) {
      return new CollectionForker(dependencies).fork(collection, settings, timeout);
    }
    var peers = dependencies.peers();
    var hosts =
        ReplicaPlacement.withoutListeners(
            peers.staying(), dependencies.catalog().state().listeners());
    var config =
        dependencies
            .defaults()
            .apply(settings, peers.known().size(), hosts.size(), dependencies.clock().instant());
    return RejectedException.catching(() -> create(collection, config, timeout));
  }

  private CompletionStage<Boolean> create(
      String collection, CollectionConfig config, @Nullable Duration timeout) {
    var command = creation(collection, config);
    var allowed = Objects.requireNonNullElse(timeout, MetadataCommandClient.DEFAULT_TIMEOUT);
    return dependencies
        .commands()
        .execute(command, timeout)
        .thenCompose(
            created -> usable(collection, command.uuid(), allowed).thenApply(_ -> created));
  }

  /**
   * Returns the command that creates a collection from a complete configuration.
   *
   * @throws RejectedException if it would have too many shards
   */
  public CatalogCommand.CreateCollection creation(String collection, CollectionConfig config) {
    int wanted = CollectionDefaults.initialShards(config);
    if (wanted > MAX_SHARDS) {
      throw RejectedException.badRequest(
          "A collection cannot have more than " + MAX_SHARDS + " shards");
    }
    var known = dependencies.peers().staying();
    var uuid = dependencies.ids().get();
    int replicas = config.params().replicationFactor();
    var placement =
        ReplicaPlacement.assign(
            wanted,
            replicas,
            ReplicaPlacement.pool(
                replicas,
                known,
                dependencies.disks().candidates(replicas),
                dependencies.catalog().state().listeners()),
            BalancerState.zones(dependencies.catalog().state()),
            uuid.getLeastSignificantBits());
    dependencies.capacity().check(config.params(), placement.values());
    dependencies.disks().check(placement.values());
    var initial = known.size() == 1 ? ReplicaState.ACTIVE : ReplicaState.INITIALIZING;
    return new CatalogCommand.CreateCollection(collection, uuid, config, placement, initial);
  }

  /**
   * Waits until all replicas of a new collection are Active in the catalog of every live peer. A
   * timeout is not an error, because the collection exists anyway.
   */
  public CompletionStage<Void> usable(String collection, UUID uuid, Duration limit) {
    var group = ShardReadinessWaiter.Group.all(uuid);
    var opened = shards.awaitInitialized(group, limit).thenCompose(_ -> shards.opened(group));
    return shards.awaitReady("Collection " + collection, opened, () -> limit);
  }

  /** Completes when a replica that is assigned to this peer has opened. */
  public CompletionStage<Void> opened(ReplicaId id) {
    return shards.opened(new ShardReadinessWaiter.Group(id.collection(), _ -> List.of(id.shard())));
  }

  @Override
  public CompletionStage<Boolean> update(
      String collection, CollectionDiff diff, @Nullable Duration timeout) {
    return dependencies.executeEverywhere(
        new CatalogCommand.UpdateCollection(collection, diff), timeout);
  }

  @Override
  public CompletionStage<Boolean> delete(String collection, @Nullable Duration timeout) {
    return deletions.delete(collection, null, timeout);
  }

  @Override
  public CompletionStage<Boolean> changeAliases(
      List<AliasAction> actions, @Nullable Duration timeout) {
    return dependencies.executeEverywhere(new CatalogCommand.ChangeAliases(actions), timeout);
  }

  @Override
  public List<Alias> aliases() {
    return dependencies.catalog().state().aliases().entrySet().stream()
        .map(entry -> new Alias(entry.getKey(), entry.getValue()))
        .toList();
  }

  @Override
  public List<Alias> aliases(String collection) {
    return aliases().stream().filter(alias -> alias.collection().equals(collection)).toList();
  }

  @Override
  public Optional<List<ShardKey>> shardKeys(String collection) {
    var entry = dependencies.catalog().state().require(collection);
    return entry.isKeyed()
        ? Optional.of(entry.keys().stream().map(ShardKeyEntry::key).toList())
        : Optional.empty();
  }

  @Override
  public List<PeerId> placement(String collection, ShardKey key) {
    var state = dependencies.catalog().state();
    return state
        .resolve(collection)
        .map(entry -> ShardKeyPlacement.of(state, entry.uuid(), key).peerIds())
        .orElse(List.of());
  }

  @Override
  public CompletionStage<Boolean> createShardKey(
      String collection, NewShardKey key, @Nullable Duration timeout) {
    return createShardKey(collection, key, timeout, UnaryOperator.identity());
  }

  /** Creates a shard key by a command that {@code wrap} makes of the usual one. */
  public CompletionStage<Boolean> createShardKey(
      String collection,
      NewShardKey key,
      @Nullable Duration timeout,
      UnaryOperator<CatalogCommand> wrap) {
    return RejectedException.catching(() -> keys.create(collection, key, timeout, wrap));
  }

  @Override
  public CompletionStage<Boolean> deleteShardKey(
      String collection, ShardKey key, @Nullable Duration timeout) {
    return deletions.delete(collection, key, timeout);
  }

  @Override
  public CompletionStage<Boolean> changeShards(
      String collection, ReplicaChangeRequest change, @Nullable Duration timeout) {
    return about(
        collection,
        entry -> {
          var command =
              ReplicaChangeCommandFactory.command(
                  entry,
                  change.withDefaultMethod(dependencies.transfers().method()),
                  dependencies.peers().known(),
                  peer -> dependencies.peers().allows(PeerUse.WORK, peer));
          return ReplicaChangeCheck.run(
                  dependencies.catalog().state(), command, dependencies.probe())
              .thenCompose(_ -> dependencies.commands().execute(command, timeout));
        });
  }

  @Override
  public CompletionStage<Boolean> reshard(
      String collection, ReshardingControlRequest change, @Nullable Duration timeout) {
    return about(collection, entry -> dependencies.reshardings().apply(entry, change, timeout));
  }

  @Override
  public CompletionStage<UpdateResult> cleanShard(
      String collection, ShardId shard, boolean wait, @Nullable Duration timeout) {
    return about(
        collection, entry -> dependencies.reshardings().clean(entry, shard, wait, timeout));
  }

  @Override
  public CompletionStage<UpdateResult> createFieldIndex(
      String collection, JsonPath field, FieldSchema schema, WriteOptions options) {
    NestedFieldPathResolver.check(field, schema);
    dependencies
        .catalog()
        .state()
        .resolve(collection)
        .ifPresent(entry ->
            StrictMode.of(entry.config(), entry.indexes())
                .ifPresent(mode -> mode.checkNewIndex(entry.indexes().size())));
    return putFieldIndex(collection, field, schema, options);
  }

  /** Creates a payload index from a validated definition, bypassing strict mode. */
  public CompletionStage<UpdateResult> putFieldIndex(
      String collection, JsonPath field, FieldSchema schema, WriteOptions options) {
    checkRoom(collection);
    return changeSchema(
        collection, new CatalogCommand.CreateIndex(collection, field, schema), options);
  }

  @Override
  public CompletionStage<UpdateResult> deleteFieldIndex(
      String collection, JsonPath field, WriteOptions options) {
    return changeSchema(collection, new CatalogCommand.DropIndex(collection, field), options);
  }

  @Override
  public CompletionStage<UpdateResult> createVectorName(
      String collection, String name, NewVector vector, WriteOptions options) {
    checkRoom(collection);
    return changeSchema(
        collection, new CatalogCommand.CreateVector(collection, name, vector), options);
  }

  @Override
  public CompletionStage<UpdateResult> deleteVectorName(
      String collection, String name, WriteOptions options) {
    return changeSchema(collection, new CatalogCommand.DropVector(collection, name), options);
  }

  /** Throws if a quota or a full disk rules out a new index or vector. */
  private void checkRoom(String collection) {
    dependencies.quotas().check(Optional.empty());
    dependencies.catalog().state().resolve(collection).ifPresent(dependencies.disks()::check);
  }

  /**
   * Commits a change of the vectors or payload indexes, which the replicas then find themselves.
   */
  private CompletionStage<UpdateResult> changeSchema(
      String collection, CatalogCommand command, WriteOptions options) {
    var schemas = dependencies.schemas();
    long startNanos = schemas.scheduler().nanoTime();
    Supplier<WriteOptions> remaining =
        () -> options.after(Duration.ofNanos(schemas.scheduler().nanoTime() - startNanos));
    // A timeout of zero asks not to wait for the replicas, and would fail every commit.
    var timeout = Duration.ZERO.equals(options.timeout()) ? null : options.timeout();
    return dependencies
        .commands()
        .execute(command, timeout)
        .thenCompose(_ -> dependencies.propagation().await(remaining.get().timeout()))
        .thenCompose(_ -> about(collection, entry -> schemas.await(entry, remaining.get())));
  }
}
