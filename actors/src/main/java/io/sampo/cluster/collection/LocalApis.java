package io.sampo.cluster.collection;

import io.sampo.cluster.catalog.Catalog;
import io.sampo.cluster.catalog.TransferPolicy;
import io.sampo.cluster.collection.api.CollectionsApi;
import io.sampo.cluster.collection.api.PointsApi;
import io.sampo.cluster.collection.change.CollectionDefaults;
import io.sampo.cluster.collection.change.InfoGather;
import io.sampo.cluster.collection.change.LocalCollections;
import io.sampo.cluster.collection.change.ReshardingChanges;
import io.sampo.cluster.collection.routing.RemoteReplicas;
import io.sampo.cluster.collection.routing.RoutingTable;
import io.sampo.cluster.collection.routing.ShardRouter;
import io.sampo.cluster.collection.routing.WriteGate;
import io.sampo.cluster.collection.write.LocalUpdates;
import io.sampo.cluster.collection.write.UpdatePermits;
import io.sampo.cluster.collection.write.VisibilityWait;
import io.sampo.cluster.coordinator.MetadataGateway;
import io.sampo.cluster.strict.RateLimits;
import io.sampo.cluster.transfer.PointMover;
import io.sampo.cluster.upkeep.ShardCapacity;
import io.sampo.cluster.upkeep.Upkeep;
import io.sampo.shard.actor.ReplicaHost;
import io.sampo.shard.actor.ReplicaRegistry;
import io.sampo.shard.actor.SystemScheduler;
import io.sampo.shard.replication.PeerView;
import io.sampo.shard.replication.Replication;
import io.sampo.storage.model.PeerId;
import io.sampo.transfer.points.PointFeed;
import java.time.Duration;
import java.time.InstantSource;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Both interfaces of clients, over the same routes.
 *
 * @param internalPoints for the node's own reads, which strict mode and quotas do not apply to
 */
public record LocalApis(
    CollectionsApi collections,
    PointsApi points,
    PointsApi internalPoints,
    LocalUpdates updates,
    Restoration restoration) {

  /**
   * What they work on.
   *
   * @param reads reads shards of this peer
   * @param management asks them for their figures
   * @param begins begins changes that had to wait for others
   * @param updatesAtOnce of clients; empty = no limit
   * @param isResharding whether clients may have the number of shards changed
   */
  public record Dependencies(
      Catalog catalog,
      ReplicaRegistry replicas,
      MetadataGateway gateway,
      PeerView peers,
      RemoteReplicas others,
      Replication replication,
      ActorRef<ReplicaHost.Command> host,
      CollectionDefaults defaults,
      TransferPolicy transfers,
      PeerId self,
      Supplier<UUID> uuids,
      Executor reads,
      Executor management,
      Executor begins,
      Duration searchTimeout,
      OptionalInt updatesAtOnce,
      boolean isResharding,
      LongSupplier nanoTime,
      Upkeep upkeep,
      ShardCapacity capacity,
      InstantSource clock) {}

  public static LocalApis of(Dependencies dependencies) {
    var routes =
        new RoutingTable(
            dependencies.catalog(),
            new ShardRouter.Dependencies(
                dependencies.replicas()::find,
                dependencies.others(),
                dependencies.replication().sets(),
                dependencies.peers(),
                dependencies.replication().writeCoordinator(),
                dependencies.replication().deactivation(),
                new WriteGate(dependencies.catalog()),
                SystemScheduler.INSTANCE));
    var infos =
        new InfoGather(
            dependencies.self(),
            dependencies.replicas(),
            dependencies.others(),
            dependencies.peers(),
            dependencies.management());
    var updates = new LocalUpdates(routes, dependencies.replicas());
    var mover =
        new PointMover(
            dependencies.catalog(),
            new PointFeed(dependencies.replicas(), dependencies.nanoTime(), dependencies.reads()),
            updates::merge,
            dependencies.nanoTime());
    var collections =
        new LocalCollections(
            new LocalCollections.Dependencies(
                dependencies.catalog(),
                routes,
                dependencies.gateway(),
                dependencies.peers(),
                infos,
                dependencies.host(),
                dependencies.defaults(),
                dependencies.transfers(),
                dependencies.self(),
                dependencies.uuids(),
                dependencies.others()::form,
                dependencies.upkeep().quotas(),
                dependencies.capacity(),
                new ReshardingChanges(
                    dependencies.catalog(),
                    dependencies.gateway(),
                    dependencies.peers(),
                    dependencies.self(),
                    mover,
                    dependencies.uuids(),
                    dependencies.isResharding()),
                dependencies.clock()));
    var points =
        new LocalPoints(
            routes,
            dependencies.replicas().backlog(),
            dependencies.peers(),
            () -> dependencies.uuids().get().getLeastSignificantBits(),
            dependencies.reads(),
            dependencies.searchTimeout());
    var limited =
        dependencies.updatesAtOnce().isPresent()
            ? new LimitedPoints(
                points,
                new UpdatePermits(dependencies.updatesAtOnce().getAsInt(), dependencies.begins()))
            : points;
    return new LocalApis(
        collections,
        new GuardedPoints(
            limited,
            new GuardedPoints.Dependencies(
                dependencies.catalog(),
                new RateLimits(dependencies.nanoTime()),
                new KnownSizes(infos::sizes),
                new VisibilityWait(routes, SystemScheduler.INSTANCE),
                dependencies.upkeep(),
                dependencies.nanoTime())),
        points,
        updates,
        new Restoration(collections, routes));
  }
}
