package io.sampo.cluster.data.routing;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogReplicaMetadataView;
import io.sampo.cluster.data.remote.client.PeerReplicationClient;
import io.sampo.runtime.SystemScheduler;
import io.sampo.shard.hosting.RegistryFixture;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.shard.replication.ReplicaSetTracker;
import io.sampo.shard.replication.ReplicationComponents;
import io.sampo.storage.model.PeerId;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;

/** The replication of a peer that reaches neither other replicas nor the coordinator. */
public final class StubReplication {

  private StubReplication() {}

  public static ReplicationComponents of(
      Catalog catalog, PeerId self, ClusterMembershipView peers) {
    var committed = new CatalogReplicaMetadataView(catalog);
    return ReplicationComponents.of(
        new ReplicaSetTracker(committed, self, true),
        new ReplicationComponents.Dependencies(
            (_, _, _, _, _) ->
                CompletableFuture.failedFuture(new TimeoutException("no coordinator")),
            (_, _, _, _) -> CompletableFuture.failedFuture(new TimeoutException("no coordinator")),
            peers,
            RegistryFixture.empty(),
            PeerReplicationClient.alone(self),
            () -> {},
            SystemScheduler.INSTANCE,
            Runnable::run));
  }
}
