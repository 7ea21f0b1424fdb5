package io.sampo.cluster.node;

import io.sampo.cluster.control.consensus.RaftGroup;
import io.sampo.cluster.control.coordinator.MetadataGateway;
import io.sampo.cluster.control.coordinator.ScheduledWork;
import io.sampo.cluster.control.membership.ClusterApi;
import io.sampo.cluster.control.membership.CollectionClusterReporter;
import io.sampo.cluster.control.metadata.ClusterStateHolder;
import io.sampo.cluster.data.collection.routing.RemoteShardClient;
import io.sampo.cluster.data.collection.write.InternalWriteService;
import io.sampo.cluster.operations.diagnostics.PeerQueries;
import io.sampo.cluster.operations.overview.PeerObservation;
import io.sampo.cluster.operations.telemetry.RemoteCallRecorder;
import io.sampo.cluster.operations.upkeep.IssueRegistry;
import io.sampo.cluster.operations.upkeep.NodeQuotaEnforcer;
import io.sampo.cluster.operations.upkeep.PeerQuotaChecker;
import io.sampo.shard.actor.ReplicaRegistry;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.shard.replication.ReplicaClient;
import io.sampo.shard.replication.ReplicationComponents;
import io.sampo.storage.model.PeerId;
import io.sampo.transfer.files.LocalReplicaFiles;
import io.sampo.transfer.files.RemoteFileDownloader;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The part of a node that differs between standalone and distributed mode: the Raft log, its state,
 * and access to the coordinator and other peers.
 */
interface MetadataPlane {
  RaftGroup group();

  ClusterStateHolder metadata();

  MetadataGateway gateway();

  ClusterMembershipView peers();

  /** Returns the client for reading and writing remote replicas. */
  RemoteShardClient replicas();

  /** Returns the statistics of calls to remote replicas. */
  RemoteCallRecorder calls();

  /** Returns the client that replicates operations; {@code executor} encodes them. */
  ReplicaClient client(PeerId self, Executor executor);

  /**
   * Starts serving other peers' requests for the local replicas.
   *
   * @param files access to the local replicas' files
   * @param issues receives reports of diverged replicas
   */
  void serve(
      ReplicaRegistry replicas,
      ReplicationComponents replication,
      LocalReplicaFiles files,
      InternalWriteService updates,
      IssueRegistry issues,
      PeerRequestHandlers.Threads executors);

  /** Starts serving this peer's quota usage and returns a function that polls all peers. */
  default Supplier<CompletionStage<Map<PeerId, PeerQuotaChecker.PeerUsage>>> share(
      NodeQuotaEnforcer own, Executor executor) {
    return () -> CompletableFuture.completedFuture(Map.of());
  }

  /** Returns the peer that hosts the coordinator; empty if unknown, or on a standalone node. */
  default Optional<PeerId> coordinatorHost() {
    return Optional.empty();
  }

  /** Registers a short callback that runs at each heartbeat; never on a standalone node. */
  default void observePeers(Consumer<PeerObservation> observer) {}

  /** Returns the channel for diagnostic queries to the other peers. */
  default PeerQueries queries(PeerId self, Executor executor) {
    return PeerQueries.STANDALONE;
  }

  /** Starts running the work whenever it is due, until {@code executor} is shut down. */
  void supervise(ScheduledWork work, Executor executor);

  /** Returns access to the files of remote replicas, or empty on a standalone node. */
  Optional<RemoteFileDownloader> files();

  /** Completes when all previously acknowledged metadata changes are readable. */
  CompletionStage<Void> recovered();

  /** Returns the cluster management API, or empty on a standalone node. */
  Optional<ClusterApi> operations(
      CollectionClusterReporter report,
      ReplicaRegistry replicas,
      CompletionStage<Void> loaded,
      Executor management);

  /** Tells the other peers whether this peer is still warming up. */
  default void announceCold(boolean cold) {}

  /** Hands over Raft leadership and singletons, so peers need not wait for a timeout. */
  default CompletionStage<Void> handOver() {
    return CompletableFuture.completedStage(null);
  }

  /** Stops Raft and all communication with peers; completes once the Raft store is closed. */
  CompletionStage<Void> stop();
}
