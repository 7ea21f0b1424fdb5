package io.sampo.cluster.peer;

import io.sampo.cluster.api.points.InferenceApi;
import io.sampo.cluster.api.points.PointsApi;
import io.sampo.cluster.api.settings.ClusterKeys;
import io.sampo.cluster.api.settings.StorageKeys;
import io.sampo.cluster.control.coordinator.MetadataCommandClient;
import io.sampo.cluster.data.admission.Admission;
import io.sampo.cluster.data.admission.AdmittingPointsApi;
import io.sampo.cluster.data.admission.EmbeddingStep;
import io.sampo.cluster.data.admission.IndexAdviceStep;
import io.sampo.cluster.data.admission.PlaceStep;
import io.sampo.cluster.data.admission.QuotaStep;
import io.sampo.cluster.data.admission.RateLimitStep;
import io.sampo.cluster.data.admission.SizeLimitStep;
import io.sampo.cluster.data.admission.SlowReadStep;
import io.sampo.cluster.data.admission.StrictModeStep;
import io.sampo.cluster.data.admission.VisibilityStep;
import io.sampo.cluster.data.collection.CatalogBackedCollectionsApi;
import io.sampo.cluster.data.collection.CollectionInfoCollector;
import io.sampo.cluster.data.collection.DeletionService;
import io.sampo.cluster.data.collection.DiskSpaceCheck;
import io.sampo.cluster.data.collection.ReshardingAdmission;
import io.sampo.cluster.data.collection.ReshardingRequestHandler;
import io.sampo.cluster.data.collection.SchemaWaiter;
import io.sampo.cluster.data.points.RestoredPointWriter;
import io.sampo.cluster.data.points.RoutingPointsApi;
import io.sampo.cluster.data.read.EditedPointsCheck;
import io.sampo.cluster.data.read.ReadExecutor;
import io.sampo.cluster.data.read.ReadRetrier;
import io.sampo.cluster.data.routing.RoutingTable;
import io.sampo.cluster.data.routing.write.ReshardingWriteFence;
import io.sampo.cluster.data.routing.write.RouterDependencies;
import io.sampo.cluster.data.strict.RateLimits;
import io.sampo.cluster.data.transfer.ReshardingPointMigrator;
import io.sampo.cluster.data.upkeep.QuotaAndIssueServices;
import io.sampo.cluster.data.upkeep.ShardCreationMemoryCheck;
import io.sampo.cluster.data.write.RepetitionFinder;
import io.sampo.cluster.data.write.ShardUpdateDispatcher;
import io.sampo.cluster.data.write.StampedWriter;
import io.sampo.cluster.data.write.UpdateExecutor;
import io.sampo.cluster.data.write.UpdateSemaphore;
import io.sampo.cluster.data.write.WriteVisibilityWaiter;
import io.sampo.cluster.placement.balance.SameZonePeerPredicate;
import io.sampo.storage.model.PeerId;
import io.sampo.transfer.points.ReplicaPointStreamer;
import java.util.Collections;
import java.util.List;

/**
 * This peer's implementations of the collections and points APIs, sharing one routing table.
 *
 * @param internalPoints for the node's own reads, which bypass strict mode and quotas
 */
record CollectionAndPointApis(
    RoutingTable routes,
    CatalogBackedCollectionsApi collections,
    DeletionService deletions,
    PointsApi points,
    PointsApi internalPoints,
    RestoredPointWriter restoration,
    StampedWriter stamped,
    Admission admission) {

  /** {@code commands} sends the changes of collections. */
  static CollectionAndPointApis of(
      LocalNodeSettings settings,
      PeerId self,
      NodeExecutors executors,
      MetadataServices services,
      MetadataCommandClient commands,
      DataPlane data,
      QuotaAndIssueServices upkeep,
      InferenceApi inference) {
    var catalog = services.metadata().catalog();
    var peers = services.peers();
    var others = services.replicas();
    var replicas = data.registry;
    var replication = data.replication;
    var scheduler = settings.scheduler();
    var capacity = new ShardCreationMemoryCheck(settings.memory());
    var routes =
        new RoutingTable(
            catalog,
            new RouterDependencies(
                replicas::find,
                others,
                replication.sets(),
                peers,
                new SameZonePeerPredicate(catalog, self),
                replication.writeLeader(),
                replication.verifier(),
                replication.deactivation(),
                new ReshardingWriteFence(catalog),
                services::requestRecovery,
                scheduler));
    replicas.onClosed(routes::evictIdle);
    var infos = new CollectionInfoCollector(self, replicas, others, peers, executors.management());
    var mover =
        new ReshardingPointMigrator(
            catalog,
            new ReplicaPointStreamer(replicas, settings.nanoTime(), executors.reads()),
            routes,
            replicas,
            settings.nanoTime());
    var ofCollections =
        new CatalogBackedCollectionsApi.Dependencies(
            catalog,
            routes,
            commands,
            peers,
            data.probe,
            infos,
            new SchemaWaiter(
                catalog, self, replicas, others, peers, scheduler, executors.management()),
            data.host,
            settings.defaults(),
            settings.transfers(),
            self,
            settings.uuids(),
            upkeep.quotas(),
            capacity,
            new DiskSpaceCheck(peers, self, settings.diskBudget()),
            new ReshardingRequestHandler(
                catalog,
                commands,
                peers,
                self,
                mover,
                new ReshardingAdmission(
                    catalog,
                    peers,
                    capacity,
                    settings.uuids(),
                    settings.get(ClusterKeys.RESHARDING_ENABLED))),
            settings.clock(),
            scheduler);
    // A point that was deleted before its collection may have waited 3/4 of the limit for erasure.
    var window =
        Collections.min(
            List.of(
                settings.get(StorageKeys.KEEP_DELETED),
                settings.get(StorageKeys.ERASURE_LIMIT).dividedBy(4)));
    var deletions = new DeletionService(ofCollections, window, data.hasRoom());
    var collections = new CatalogBackedCollectionsApi(ofCollections, deletions);
    var repetitions = new RepetitionFinder(routes, self, replicas, others);
    var searchTimeout = settings.get(StorageKeys.SEARCH_TIMEOUT);
    var retrier = new ReadRetrier(routes, peers, scheduler);
    var points =
        new RoutingPointsApi(
            new ReadExecutor(
                routes,
                retrier,
                () -> settings.uuids().get().getLeastSignificantBits(),
                executors.reads(),
                searchTimeout),
            new UpdateExecutor(
                routes,
                new ShardUpdateDispatcher(routes, scheduler),
                repetitions,
                replicas.backlog(),
                new EditedPointsCheck(routes, retrier, searchTimeout)));
    var permits =
        settings
            .get(StorageKeys.MAX_CONCURRENT_UPDATES)
            .map(limit -> new UpdateSemaphore(limit, executors.gathers()));
    // Embedding follows the checks that need no vectors, so that they save a call to a provider.
    var admission =
        new Admission(
            List.of(
                new PlaceStep(),
                new IndexAdviceStep(),
                new StrictModeStep(),
                new RateLimitStep(points, new RateLimits(settings.nanoTime())),
                new QuotaStep(upkeep.quotas(), upkeep.peers()),
                new EmbeddingStep(inference),
                new SizeLimitStep(infos::sizes),
                new SlowReadStep(upkeep.issues(), settings.nanoTime()),
                new VisibilityStep(new WriteVisibilityWaiter(routes, scheduler))));
    return new CollectionAndPointApis(
        routes,
        collections,
        deletions,
        new AdmittingPointsApi(points, catalog, admission, repetitions, permits),
        points,
        new RestoredPointWriter(collections, routes, scheduler),
        new StampedWriter(catalog, routes),
        admission);
  }
}
