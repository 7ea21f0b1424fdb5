package io.sampo.cluster.peer;

import io.sampo.cluster.api.cluster.ClusterApi;
import io.sampo.cluster.api.monitoring.ClusterOverview.Removal;
import io.sampo.cluster.api.upkeep.PeerUsage;
import io.sampo.cluster.control.coordinator.CollectionSupervisor;
import io.sampo.cluster.control.coordinator.MetadataCommandClient;
import io.sampo.cluster.control.job.CollectionJob;
import io.sampo.cluster.control.membership.CollectionClusterInfoProvider;
import io.sampo.cluster.control.metadata.ClusterStateHolder;
import io.sampo.cluster.control.metadata.Lineage;
import io.sampo.cluster.data.feed.FeedPeer;
import io.sampo.cluster.data.routing.RoutingTable;
import io.sampo.cluster.data.routing.replica.RemoteShardClient;
import io.sampo.cluster.data.stats.RemoteCallMetricsRecorder;
import io.sampo.cluster.data.upkeep.IssueRegistry;
import io.sampo.cluster.data.upkeep.NodeQuotaEnforcer;
import io.sampo.cluster.monitoring.findings.Member;
import io.sampo.cluster.monitoring.overview.PeerLivenessSnapshot;
import io.sampo.cluster.raft.RaftGroup;
import io.sampo.cluster.wire.PeerClient;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.shard.replication.ReplicaClient;
import io.sampo.storage.model.PeerId;
import io.sampo.transfer.files.RemoteFileDownloader;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A node's metadata services: the Raft log, the replicated state, and access to the coordinator and
 * other peers. Standalone and distributed mode each have an implementation.
 */
interface MetadataServices {
  RaftGroup group();

  ClusterStateHolder metadata();

  Lineage lineage();

  MetadataCommandClient commands();

  ClusterMembershipView peers();

  /** Returns false after a pause of this process, in which other peers may have given it up. */
  boolean isAwake();

  /** Returns the client for reading and writing remote replicas. */
  RemoteShardClient replicas();

  /** Returns the statistics of calls to remote replicas. */
  RemoteCallMetricsRecorder calls();

  /** Returns the client that replicates operations; {@code executor} encodes them. */
  ReplicaClient client(PeerId self, Executor executor);

  /**
   * Starts serving other peers' requests for the local replicas, and watching the cluster.
   *
   * @param issues receives reports of diverged replicas
   */
  default void serve(DataPlane data, RoutingTable routes, FeedPeer feed, IssueRegistry issues) {}

  /** Starts serving this peer's quota usage and returns a function that polls all peers. */
  default Supplier<CompletionStage<Map<PeerId, PeerUsage>>> share(
      NodeQuotaEnforcer own, Executor executor) {
    return () -> CompletableFuture.completedFuture(Map.of());
  }

  /** Returns the peer that hosts the coordinator; empty if unknown, or on a standalone node. */
  default Optional<PeerId> coordinatorHost() {
    return Optional.empty();
  }

  /**
   * Registers a callback that runs at each heartbeat and must return quickly. A standalone node
   * never calls it.
   */
  default void observePeers(Consumer<PeerLivenessSnapshot> observer) {}

  /** Creates the client for the calls of features; {@code executor} decodes their messages. */
  default PeerClient newPeerClient(PeerId self, Executor executor) {
    return PeerClient.alone(self);
  }

  /** Creates the jobs that recover and reshard replicas, which a standalone node lacks. */
  default List<CollectionJob> newPlacementJobs() {
    return List.of();
  }

  /** Has the shard's Dead replicas recovered before others, because a request needs them. */
  default void requestRecovery(ReplicaId shard) {}

  /** Starts hosting collection supervisors and, in a cluster, the singletons. Called once. */
  void start(CollectionSupervisor.Dependencies supervisors);

  /** Returns the client that reads the feed from another peer. */
  default FeedPeer feedOf(PeerId peer) {
    throw new IllegalStateException("there are no other peers");
  }

  /** Returns access to the files of remote replicas, or empty on a standalone node. */
  Optional<RemoteFileDownloader> files();

  /** Completes when all previously acknowledged metadata changes are readable. */
  CompletionStage<Void> recovered();

  /** Creates the cluster management API. A standalone node is ready once it is {@code loaded}. */
  ClusterApi operations(
      CollectionClusterInfoProvider report, ReplicaRegistry replicas, CompletionStage<Void> loaded);

  /** See {@link LocalNode#awaitMetadata}. */
  default CompletionStage<?> awaitMetadata() {
    return CompletableFuture.completedFuture(null);
  }

  /** See {@link LocalNode#whenForked}. */
  default CompletionStage<?> whenForked() {
    return new CompletableFuture<>();
  }

  /** See {@link LocalNode#whenSuperseded}. */
  default CompletionStage<?> whenSuperseded() {
    return new CompletableFuture<>();
  }

  /** Returns this node's own health, which a peer reports in its heartbeats. */
  LocalHealth health();

  /** Returns what is left of the cluster, if this peer was removed from it. */
  default Optional<Removal> removal() {
    return Optional.empty();
  }

  /** Returns all members, including this node, with what it knows of their faults. */
  default List<Member> members(PeerId self) {
    return List.of(new Member(self, null, true, health().get(), Duration.ZERO, null, false));
  }

  /**
   * Transfers Raft leadership and the Pekko cluster singletons to other peers before shutdown, so
   * that they need not wait for a failure timeout.
   */
  default CompletionStage<Void> handOver() {
    return CompletableFuture.completedStage(null);
  }

  /** Stops Raft and all communication with peers; completes once the Raft store is closed. */
  CompletionStage<Void> stop();
}
