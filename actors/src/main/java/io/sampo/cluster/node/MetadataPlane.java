package io.sampo.cluster.node;

import io.sampo.cluster.collection.routing.RemoteReplicas;
import io.sampo.cluster.collection.write.LocalUpdates;
import io.sampo.cluster.consensus.RaftGroup;
import io.sampo.cluster.coordinator.MetadataGateway;
import io.sampo.cluster.membership.ClusterApi;
import io.sampo.cluster.membership.CollectionReport;
import io.sampo.cluster.metadata.Metadata;
import io.sampo.cluster.telemetry.ReplicaCalls;
import io.sampo.cluster.upkeep.Issues;
import io.sampo.cluster.upkeep.PeerQuotas;
import io.sampo.cluster.upkeep.Quotas;
import io.sampo.shard.actor.ReplicaRegistry;
import io.sampo.shard.replication.PeerView;
import io.sampo.shard.replication.ReplicaClient;
import io.sampo.shard.replication.Replication;
import io.sampo.storage.model.PeerId;
import io.sampo.transfer.files.LocalFiles;
import io.sampo.transfer.files.RemoteFiles;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * The part of a node that differs between standalone and distributed mode: the Raft log, its state,
 * and access to the coordinator and other peers.
 */
interface MetadataPlane {
  RaftGroup group();

  Metadata metadata();

  MetadataGateway gateway();

  PeerView peers();

  /** Returns the client for reading and writing remote replicas. */
  RemoteReplicas replicas();

  /** Returns the statistics of calls to remote replicas. */
  ReplicaCalls calls();

  /**
   * Returns the client that replicates operations between peers.
   *
   * @param executor the executor that encodes operations
   */
  ReplicaClient client(PeerId self, Executor executor);

  /**
   * Starts serving other peers' requests for the local replicas.
   *
   * @param files access to the local replicas' files
   * @param issues receives reports of diverged replicas
   */
  void serve(
      ReplicaRegistry replicas,
      Replication replication,
      LocalFiles files,
      LocalUpdates updates,
      Issues issues,
      PeerServices.Threads executors);

  /**
   * Starts serving this peer's quota usage, and returns a function that polls all peers for theirs.
   */
  default Supplier<CompletionStage<Map<PeerId, PeerQuotas.Standing>>> share(
      Quotas own, Executor executor) {
    return () -> CompletableFuture.completedFuture(Map.of());
  }

  /** Returns access to the files of remote replicas, or empty on a standalone node. */
  Optional<RemoteFiles> files();

  /** Completes when all previously acknowledged metadata changes are readable. */
  CompletionStage<Void> recovered();

  /** Returns the cluster management API, or empty on a standalone node. */
  Optional<ClusterApi> operations(
      CollectionReport report,
      ReplicaRegistry replicas,
      CompletionStage<Void> loaded,
      Executor management);

  /**
   * Hands Raft leadership and the singletons over before shutdown, so that other peers need not
   * wait for a timeout.
   */
  default CompletionStage<Void> handOver() {
    return CompletableFuture.completedStage(null);
  }

  /** Stops the plane. The Raft store is closed when the stage completes. */
  CompletionStage<Void> stop();
}
