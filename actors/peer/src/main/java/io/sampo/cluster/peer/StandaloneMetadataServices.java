package io.sampo.cluster.peer;

import io.sampo.cluster.api.cluster.ClusterApi;
import io.sampo.cluster.control.coordinator.CollectionSupervisor;
import io.sampo.cluster.control.coordinator.Coordinator;
import io.sampo.cluster.control.coordinator.CoordinatorClient;
import io.sampo.cluster.control.coordinator.CoordinatorRequest;
import io.sampo.cluster.control.coordinator.LocalSupervisors;
import io.sampo.cluster.control.coordinator.MetadataCommandClient;
import io.sampo.cluster.control.coordinator.ProtocolVersionCheck;
import io.sampo.cluster.control.journal.RaftJournalExtension;
import io.sampo.cluster.control.journal.RaftLeaderClient;
import io.sampo.cluster.control.journal.RaftProposalClient;
import io.sampo.cluster.control.membership.CollectionClusterInfoProvider;
import io.sampo.cluster.control.metadata.ClusterStateHolder;
import io.sampo.cluster.data.feed.FeedPeer;
import io.sampo.cluster.data.routing.RemoteShardClient;
import io.sampo.cluster.data.stats.RemoteCallMetricsRecorder;
import io.sampo.cluster.data.upkeep.IssueRegistry;
import io.sampo.cluster.data.write.InternalWriteService;
import io.sampo.cluster.raft.RaftGroup;
import io.sampo.runtime.SystemScheduler;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.shard.replication.ReplicaClient;
import io.sampo.shard.replication.ReplicationComponents;
import io.sampo.storage.model.PeerId;
import io.sampo.transfer.files.LocalReplicaFileStore;
import io.sampo.transfer.files.RemoteFileDownloader;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;

/**
 * The metadata services of a standalone node: a single-member Raft group, and a coordinator that
 * runs in the main actor system.
 */
record StandaloneMetadataServices(
    RaftGroup group,
    ClusterStateHolder metadata,
    MetadataCommandClient commands,
    ClusterMembershipView peers,
    RemoteCallMetricsRecorder calls,
    ActorSystem<?> system,
    CompletionStage<Void> recovered)
    implements MetadataServices {
  private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(30);

  static StandaloneMetadataServices start(
      ActorSystem<?> system,
      LocalNode.Settings settings,
      PeerId self,
      RaftGroup group,
      ClusterStateHolder metadata) {
    RaftLeaderClient nobody =
        (_, _, _) -> CompletableFuture.failedFuture(new IllegalStateException("no other peer"));
    RaftJournalExtension.of(system)
        .connect(
            new RaftProposalClient(group, nobody, settings.nanoTime(), settings.metrics().raft()),
            metadata,
            settings.uuids().get());
    var coordinator =
        system.systemActorOf(
            Coordinator.create(
                (moment, _) -> settings.clock().instant().isAfter(moment),
                Optional.empty(),
                ProtocolVersionCheck.alone(),
                settings.maxCollections()),
            "coordinator",
            Props.empty());
    CoordinatorClient locator = new LocalCoordinator(system, coordinator);
    return new StandaloneMetadataServices(
        group,
        metadata,
        new MetadataCommandClient(
            group,
            locator,
            ProtocolVersionCheck.alone(),
            metadata.catalog(),
            self,
            settings.clock(),
            settings.nanoTime(),
            settings.uuids(),
            SystemScheduler.INSTANCE),
        ClusterMembershipView.alone(self),
        new RemoteCallMetricsRecorder(settings.clock(), settings.nanoTime()),
        system,
        recovery(group));
  }

  /** Completes once the whole log is applied. With a single member, every entry is committed. */
  private static CompletionStage<Void> recovery(RaftGroup group) {
    var done = new CompletableFuture<Void>();
    check(group, done);
    return done.orTimeout(RECOVERY_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }

  private static void check(RaftGroup group, CompletableFuture<Void> done) {
    group
        .confirmLeadership(Duration.ofSeconds(1))
        .thenCompose(index -> group.awaitApplied(index, RECOVERY_TIMEOUT))
        .whenComplete(
            (_, failure) -> {
              if (failure == null) {
                done.complete(null);
              } else if (!done.isDone()) {
                SystemScheduler.INSTANCE.later(Duration.ofMillis(5), () -> check(group, done));
              }
            });
  }

  @Override
  public boolean isAwake() {
    return true;
  }

  @Override
  public void start(CollectionSupervisor.Dependencies supervisors) {
    system.systemActorOf(LocalSupervisors.create(supervisors), "supervisors", Props.empty());
  }

  @Override
  public RemoteShardClient replicas() {
    return RemoteShardClient.none();
  }

  @Override
  public ReplicaClient client(PeerId self, Executor executor) {
    return ReplicaClient.none();
  }

  @Override
  public Optional<RemoteFileDownloader> files() {
    return Optional.empty();
  }

  @Override
  public void serve(
      ReplicaRegistry replicas,
      ReplicationComponents replication,
      LocalReplicaFileStore files,
      InternalWriteService updates,
      FeedPeer feed,
      IssueRegistry issues,
      PeerRequestHandlers.Threads executors) {}

  @Override
  public Optional<ClusterApi> operations(
      CollectionClusterInfoProvider report,
      ReplicaRegistry replicas,
      CompletionStage<Void> loaded,
      Executor management) {
    return Optional.empty();
  }

  @Override
  public CompletionStage<Void> stop() {
    return group.stop();
  }

  /** A client for a coordinator that runs in the local actor system. */
  private record LocalCoordinator(ActorSystem<?> system, ActorRef<Coordinator.Command> coordinator)
      implements CoordinatorClient {
    @Override
    public CompletionStage<Coordinator.Response> ask(CoordinatorRequest request, Duration limit) {
      return request.ask(coordinator, system, limit);
    }
  }
}
