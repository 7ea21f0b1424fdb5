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
 * The part of a node that agrees on metadata: the log, the state it leads to, and the way to the
 * coordinator.
 */
interface MetadataPlane {
  RaftGroup group();

  Metadata metadata();

  MetadataGateway gateway();

  PeerView peers();

  /** The replicas of other peers. */
  RemoteReplicas replicas();

  /** How calls of them fared. */
  ReplicaCalls calls();

  /**
   * Operations to and from them.
   *
   * @param executor where operations are given their form
   */
  ReplicaClient client(PeerId self, Executor executor);

  /**
   * Begins to answer other peers for the replicas of this one.
   *
   * @param files of these replicas
   * @param issues is told of replicas that differ
   */
  void serve(
      ReplicaRegistry replicas,
      Replication replication,
      LocalFiles files,
      LocalUpdates updates,
      Issues issues,
      PeerServices.Threads executors);

  /** Begins to tell other peers how this one stands with the quotas; what is returned asks them. */
  default Supplier<CompletionStage<Map<PeerId, PeerQuotas.Standing>>> share(
      Quotas own, Executor executor) {
    return () -> CompletableFuture.completedFuture(Map.of());
  }

  /** Files of the replicas of other peers; empty where there are none. */
  Optional<RemoteFiles> files();

  /** Completes when all that was ever acknowledged here can be read. */
  CompletionStage<Void> recovered();

  /** The cluster as its operators see it; empty without one. */
  Optional<ClusterApi> operations(
      CollectionReport report,
      ReplicaRegistry replicas,
      CompletionStage<Void> loaded,
      Executor management);

  /**
   * Lets other peers take over what this one alone does, so that they need not wait for its
   * silence.
   */
  default CompletionStage<Void> handOver() {
    return CompletableFuture.completedStage(null);
  }

  /** Ends it; the log is closed when the stage completes. */
  CompletionStage<Void> stop();
}
