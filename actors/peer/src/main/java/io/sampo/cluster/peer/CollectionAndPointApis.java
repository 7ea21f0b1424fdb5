package io.sampo.cluster.peer;

import io.sampo.cluster.api.points.InferenceApi;
import io.sampo.cluster.api.points.PointsApi;
import io.sampo.cluster.api.settings.ClusterKeys;
import io.sampo.cluster.api.settings.StorageKeys;
import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.ShardTransferSettings;
import io.sampo.cluster.control.coordinator.MetadataCommandClient;
import io.sampo.cluster.data.admission.Admission;
import io.sampo.cluster.data.admission.AdmittingPointsApi;
import io.sampo.cluster.data.admission.CollectionSizeCache;
import io.sampo.cluster.data.admission.EmbeddingStep;
import io.sampo.cluster.data.admission.IndexAdviceStep;
import io.sampo.cluster.data.admission.QuotaStep;
import io.sampo.cluster.data.admission.RateLimitStep;
import io.sampo.cluster.data.admission.SizeLimitStep;
import io.sampo.cluster.data.admission.SlowReadStep;
import io.sampo.cluster.data.admission.StrictModeStep;
import io.sampo.cluster.data.admission.VisibilityStep;
import io.sampo.cluster.data.collection.CatalogBackedCollectionsApi;
import io.sampo.cluster.data.collection.CollectionDefaults;
import io.sampo.cluster.data.collection.CollectionInfoCollector;
import io.sampo.cluster.data.collection.ReshardingAdmission;
import io.sampo.cluster.data.collection.ReshardingRequestHandler;
import io.sampo.cluster.data.collection.RestoredPointWriter;
import io.sampo.cluster.data.collection.RoutingPointsApi;
import io.sampo.cluster.data.collection.SchemaWaiter;
import io.sampo.cluster.data.read.EditedPointsCheck;
import io.sampo.cluster.data.read.ReadExecutor;
import io.sampo.cluster.data.read.ReshardingReadRetrier;
import io.sampo.cluster.data.routing.RemoteShardClient;
import io.sampo.cluster.data.routing.ReshardingWriteFence;
import io.sampo.cluster.data.routing.RoutingTable;
import io.sampo.cluster.data.routing.ShardRouter;
import io.sampo.cluster.data.strict.RateLimits;
import io.sampo.cluster.data.transfer.ReshardingPointMigrator;
import io.sampo.cluster.data.upkeep.QuotaAndIssueServices;
import io.sampo.cluster.data.upkeep.ShardCreationMemoryCheck;
import io.sampo.cluster.data.write.InternalWriteService;
import io.sampo.cluster.data.write.RepetitionFinder;
import io.sampo.cluster.data.write.ShardUpdateDispatcher;
import io.sampo.cluster.data.write.StampedWriter;
import io.sampo.cluster.data.write.UpdateExecutor;
import io.sampo.cluster.data.write.UpdateSemaphore;
import io.sampo.cluster.data.write.WriteVisibilityWaiter;
import io.sampo.runtime.SystemScheduler;
import io.sampo.runtime.settings.NodeConfig;
import io.sampo.shard.hosting.LocalReplicaManager;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.shard.replication.ReplicationComponents;
import io.sampo.storage.model.PeerId;
import io.sampo.transfer.points.ReplicaPointStreamer;
import java.time.InstantSource;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * This peer's implementations of the collections and points APIs, sharing one routing table.
 *
 * @param internalPoints for the node's own reads, which bypass strict mode and quotas
 */
public record CollectionAndPointApis(
    RoutingTable routes,
    CatalogBackedCollectionsApi collections,
    PointsApi points,
    PointsApi internalPoints,
    InternalWriteService updates,
    RestoredPointWriter restoration,
    StampedWriter stamped,
    Admission admission) {

  /**
   * The collaborators and settings of the client APIs.
   *
   * @param reads the executor for local shard reads
   * @param management the executor that collects shard statistics
   * @param begins the executor that starts updates after they waited for a permit
   */
  public record Dependencies(
      Catalog catalog,
      ReplicaRegistry replicas,
      MetadataCommandClient commands,
      ClusterMembershipView peers,
      Predicate<PeerId> inOwnZone,
      RemoteShardClient others,
      ReplicationComponents replication,
      ActorRef<LocalReplicaManager.Command> host,
      CollectionDefaults defaults,
      ShardTransferSettings transfers,
      PeerId self,
      Supplier<UUID> uuids,
      Executor reads,
      Executor management,
      Executor begins,
      NodeConfig config,
      LongSupplier nanoTime,
      QuotaAndIssueServices upkeep,
      InferenceApi inference,
      ShardCreationMemoryCheck capacity,
      InstantSource clock) {}

  public static CollectionAndPointApis of(Dependencies dependencies) {
    var routes =
        new RoutingTable(
            dependencies.catalog(),
            new ShardRouter.Dependencies(
                dependencies.replicas()::find,
                dependencies.others(),
                dependencies.replication().sets(),
                dependencies.peers(),
                dependencies.inOwnZone(),
                dependencies.replication().writeLeader(),
                dependencies.replication().verifier(),
                dependencies.replication().deactivation(),
                new ReshardingWriteFence(dependencies.catalog()),
                SystemScheduler.INSTANCE));
    dependencies.replicas().onClosed(routes::evictIdle);
    var infos =
        new CollectionInfoCollector(
            dependencies.self(),
            dependencies.replicas(),
            dependencies.others(),
            dependencies.peers(),
            dependencies.management());
    var updates = new InternalWriteService(routes, dependencies.replicas());
    var mover =
        new ReshardingPointMigrator(
            dependencies.catalog(),
            new ReplicaPointStreamer(
                dependencies.replicas(), dependencies.nanoTime(), dependencies.reads()),
            updates,
            dependencies.nanoTime());
    var collections =
        new CatalogBackedCollectionsApi(
            new CatalogBackedCollectionsApi.Dependencies(
                dependencies.catalog(),
                routes,
                dependencies.commands(),
                dependencies.peers(),
                infos,
                new SchemaWaiter(
                    dependencies.catalog(),
                    dependencies.self(),
                    dependencies.replicas(),
                    dependencies.others(),
                    dependencies.peers(),
                    SystemScheduler.INSTANCE,
                    dependencies.management()),
                dependencies.host(),
                dependencies.defaults(),
                dependencies.transfers(),
                dependencies.self(),
                dependencies.uuids(),
                dependencies.others()::encodeFilter,
                dependencies.upkeep().quotas(),
                dependencies.capacity(),
                new ReshardingRequestHandler(
                    dependencies.catalog(),
                    dependencies.commands(),
                    dependencies.peers(),
                    dependencies.self(),
                    mover,
                    new ReshardingAdmission(
                        dependencies.catalog(),
                        dependencies.peers(),
                        dependencies.capacity(),
                        dependencies.uuids(),
                        dependencies.config().get(ClusterKeys.RESHARDING_ENABLED))),
                dependencies.clock()));
    var repetitions =
        new RepetitionFinder(
            routes, dependencies.self(), dependencies.replicas(), dependencies.others());
    var searchTimeout = dependencies.config().get(StorageKeys.SEARCH_TIMEOUT);
    var retrier = new ReshardingReadRetrier(routes, dependencies.peers(), SystemScheduler.INSTANCE);
    var points =
        new RoutingPointsApi(
            new ReadExecutor(
                routes,
                retrier,
                () -> dependencies.uuids().get().getLeastSignificantBits(),
                dependencies.reads(),
                searchTimeout),
            new UpdateExecutor(
                routes,
                new ShardUpdateDispatcher(routes, SystemScheduler.INSTANCE),
                repetitions,
                dependencies.replicas().backlog(),
                new EditedPointsCheck(routes, retrier, searchTimeout)));
    var permits =
        dependencies
            .config()
            .get(StorageKeys.MAX_CONCURRENT_UPDATES)
            .map(limit -> new UpdateSemaphore(limit, dependencies.begins()));
    var upkeep = dependencies.upkeep();
    // Embedding follows the checks that need no vectors, so that they save a call to a provider.
    var admission =
        new Admission(
            List.of(
                new IndexAdviceStep(),
                new StrictModeStep(),
                new RateLimitStep(points, new RateLimits(dependencies.nanoTime())),
                new QuotaStep(upkeep.quotas(), upkeep.peers()),
                new EmbeddingStep(dependencies.inference()),
                new SizeLimitStep(new CollectionSizeCache(infos::sizes)),
                new SlowReadStep(upkeep.issues(), dependencies.nanoTime()),
                new VisibilityStep(new WriteVisibilityWaiter(routes, SystemScheduler.INSTANCE))));
    return new CollectionAndPointApis(
        routes,
        collections,
        new AdmittingPointsApi(points, dependencies.catalog(), admission, repetitions, permits),
        points,
        updates,
        new RestoredPointWriter(collections, routes),
        new StampedWriter(dependencies.catalog(), routes),
        admission);
  }
}
