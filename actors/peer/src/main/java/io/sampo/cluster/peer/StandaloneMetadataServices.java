package io.sampo.cluster.peer;

import io.sampo.cluster.api.cluster.ClusterApi;
import io.sampo.cluster.control.coordinator.CollectionSupervisor;
import io.sampo.cluster.control.coordinator.Coordinator;
import io.sampo.cluster.control.coordinator.CoordinatorClient;
import io.sampo.cluster.control.coordinator.LocalSupervisors;
import io.sampo.cluster.control.coordinator.MetadataCommandClient;
import io.sampo.cluster.control.coordinator.ProtocolVersionCheck;
import io.sampo.cluster.control.journal.RaftJournalExtension;
import io.sampo.cluster.control.journal.RaftLeaderClient;
import io.sampo.cluster.control.journal.RaftProposalClient;
import io.sampo.cluster.control.membership.CollectionClusterInfoProvider;
import io.sampo.cluster.control.membership.ConsensusHealth;
import io.sampo.cluster.control.metadata.ClusterStateHolder;
import io.sampo.cluster.control.metadata.Lineage;
import io.sampo.cluster.data.remote.client.PeerReplicationClient;
import io.sampo.cluster.data.routing.replica.RemoteShardClient;
import io.sampo.cluster.data.stats.RemoteCallMetricsRecorder;
import io.sampo.cluster.placement.operator.StandaloneClusterApi;
import io.sampo.cluster.raft.RaftGroup;
import io.sampo.cluster.raft.RaftMemberStatus;
import io.sampo.runtime.Scheduler;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.model.PeerHealth;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.shard.replication.ReplicaClient;
import io.sampo.storage.io.CpuQuota;
import io.sampo.storage.model.PeerId;
import io.sampo.transfer.files.RemoteFileDownloader;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;

/**
 * The metadata services of a standalone node: a single-member Raft group, and a coordinator that
 * runs in the main actor system.
 */
record StandaloneMetadataServices(
    Lineage lineage,
    RaftGroup group,
    ClusterStateHolder metadata,
    MetadataCommandClient commands,
    ClusterMembershipView peers,
    LocalHealth health,
    RemoteCallMetricsRecorder calls,
    ActorSystem<?> system,
    Scheduler scheduler,
    CompletionStage<Void> recovered)
    implements MetadataServices {
  private static final Duration HEALTH_PERIOD = Duration.ofSeconds(1);
  private static final Duration RECOVERY_TIMEOUT = CpuQuota.OWN.stretch(Duration.ofSeconds(30));

  static StandaloneMetadataServices start(
      ActorSystem<?> system,
      LocalNodeSettings settings,
      PeerId self,
      Lineage lineage,
      RaftGroup group,
      ClusterStateHolder metadata,
      LocalHealth health) {
    checkHealth(health, group, ConsensusHealth.of(group), settings.scheduler());
    RaftLeaderClient nobody =
        (_, _, _) -> CompletableFuture.failedFuture(new IllegalStateException("no other peer"));
    RaftJournalExtension.of(system)
        .connect(
            new RaftProposalClient(group, nobody, settings.scheduler(), settings.metrics().raft),
            metadata,
            settings.uuids().get());
    var coordinator =
        system.systemActorOf(
            Coordinator.create(
                (moment, _) -> settings.clock().instant().isAfter(moment),
                Optional.empty(),
                settings.maxCollections()),
            "coordinator",
            Props.empty());
    CoordinatorClient locator = (request, limit) -> request.ask(coordinator, system, limit);
    return new StandaloneMetadataServices(
        lineage,
        group,
        metadata,
        new MetadataCommandClient(
            group,
            locator,
            ProtocolVersionCheck.alone(),
            metadata.catalog(),
            self,
            settings.clock(),
            settings.uuids(),
            settings.scheduler()),
        ClusterMembershipView.alone(self, health::get),
        health,
        new RemoteCallMetricsRecorder(settings.clock(), settings.nanoTime()),
        system,
        settings.scheduler(),
        recovery(group, settings.scheduler()));
  }

  /** Updates the node's health periodically, until the node stops. */
  private static void checkHealth(
      LocalHealth health, RaftGroup group, ConsensusHealth consensus, Scheduler scheduler) {
    if (!(group.view().condition() instanceof RaftMemberStatus.Condition.Stopped)) {
      long now = scheduler.nanoTime();
      var metadata =
          consensus.isHealthy() ? PeerHealth.Metadata.CURRENT : PeerHealth.Metadata.FAILED;
      health.update(PeerHealth.Contact.HEARD, health.checkDisk(now), metadata, now);
      scheduler.later(HEALTH_PERIOD, () -> checkHealth(health, group, consensus, scheduler));
    }
  }

  /** Completes once the whole log is applied. With a single member, every entry is committed. */
  private static CompletionStage<Void> recovery(RaftGroup group, Scheduler scheduler) {
    var done = new CompletableFuture<Void>();
    check(group, scheduler, done);
    return scheduler.within(RECOVERY_TIMEOUT, done);
  }

  private static void check(RaftGroup group, Scheduler scheduler, CompletableFuture<Void> done) {
    group
        .confirmLeadership(Duration.ofSeconds(1))
        .thenCompose(index -> group.awaitApplied(index, RECOVERY_TIMEOUT))
        .whenComplete((_, failure) -> {
          if (failure == null) {
            done.complete(null);
          } else if (!done.isDone()) {
            scheduler.later(Duration.ofMillis(5), () -> check(group, scheduler, done));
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
    return PeerReplicationClient.alone(self);
  }

  @Override
  public Optional<RemoteFileDownloader> files() {
    return Optional.empty();
  }

  @Override
  public ClusterApi operations(
      CollectionClusterInfoProvider report,
      ReplicaRegistry replicas,
      CompletionStage<Void> loaded) {
    return new StandaloneClusterApi(
        report, loaded, ConsensusHealth.of(group)::isHealthy, scheduler);
  }

  @Override
  public CompletionStage<Void> stop() {
    return group.stop();
  }
}
