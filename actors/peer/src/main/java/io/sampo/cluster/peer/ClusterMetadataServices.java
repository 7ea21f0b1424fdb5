package io.sampo.cluster.peer;

import io.sampo.cluster.api.cluster.ClusterApi;
import io.sampo.cluster.api.settings.ClusterKeys;
import io.sampo.cluster.api.upkeep.PeerUsage;
import io.sampo.cluster.backup.BackupFoundation;
import io.sampo.cluster.control.coordinator.CollectionSupervisor;
import io.sampo.cluster.control.coordinator.Coordinator;
import io.sampo.cluster.control.coordinator.CoordinatorRequest;
import io.sampo.cluster.control.coordinator.MetadataCommandClient;
import io.sampo.cluster.control.coordinator.RelayingCoordinatorClient;
import io.sampo.cluster.control.formation.ControlPlane;
import io.sampo.cluster.control.formation.Heartbeat;
import io.sampo.cluster.control.formation.HeartbeatExchange;
import io.sampo.cluster.control.formation.HeartbeatSender;
import io.sampo.cluster.control.formation.PeerLivenessTracker;
import io.sampo.cluster.control.job.CollectionJob;
import io.sampo.cluster.control.journal.RaftProposalClient;
import io.sampo.cluster.control.membership.AdmissionService;
import io.sampo.cluster.control.membership.CollectionClusterInfoProvider;
import io.sampo.cluster.control.membership.LocalPeerRemovalDetector;
import io.sampo.cluster.control.membership.MembershipChangePlanner;
import io.sampo.cluster.control.membership.MembershipService;
import io.sampo.cluster.control.membership.PeerStatusService;
import io.sampo.cluster.control.membership.ReadinessCheck;
import io.sampo.cluster.control.metadata.ClusterStateHolder;
import io.sampo.cluster.control.metadata.Lineage;
import io.sampo.cluster.control.metadata.PeerRaftTransport;
import io.sampo.cluster.control.metadata.PeerRegistry;
import io.sampo.cluster.control.metadata.PeerRemovedMarkerFile;
import io.sampo.cluster.control.metadata.RaftLogOperation;
import io.sampo.cluster.control.metadata.RaftProposalForwarder;
import io.sampo.cluster.control.metadata.RegisteredAddresses;
import io.sampo.cluster.control.start.MoveAnnouncer;
import io.sampo.cluster.control.start.RivalWatch;
import io.sampo.cluster.data.feed.FeedPeer;
import io.sampo.cluster.data.remote.client.PatientFileClient;
import io.sampo.cluster.data.remote.client.PeerFeedClient;
import io.sampo.cluster.data.remote.client.PeerFileClient;
import io.sampo.cluster.data.remote.client.PeerReplicationClient;
import io.sampo.cluster.data.remote.client.PeerReshardingClient;
import io.sampo.cluster.data.remote.client.PeerShardRequestClient;
import io.sampo.cluster.data.routing.RemoteShardClient;
import io.sampo.cluster.data.stats.RemoteCallMetricsRecorder;
import io.sampo.cluster.data.upkeep.IssueRegistry;
import io.sampo.cluster.data.upkeep.NodeQuotaEnforcer;
import io.sampo.cluster.data.write.InternalWriteService;
import io.sampo.cluster.monitoring.findings.Member;
import io.sampo.cluster.monitoring.overview.PeerLivenessSnapshot;
import io.sampo.cluster.placement.operator.DistributedClusterApi;
import io.sampo.cluster.placement.operator.PeerRemover;
import io.sampo.cluster.placement.operator.TransferProgressTracker;
import io.sampo.cluster.placement.recovery.RecoveryDemand;
import io.sampo.cluster.placement.recovery.RecoveryScheduler;
import io.sampo.cluster.placement.resharding.ReshardingJob;
import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.raft.RaftGroup;
import io.sampo.cluster.raft.RaftMemberStatus;
import io.sampo.cluster.wire.PeerClient;
import io.sampo.cluster.wire.PeerDirectory;
import io.sampo.cluster.wire.PeerNetwork;
import io.sampo.cluster.wire.PeerProtocolVersions;
import io.sampo.cluster.wire.PeerRpcService;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.model.PeerHealth;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.shard.replication.ReplicaClient;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.transfer.files.RemoteFileDownloader;
import io.sampo.transfer.files.TransferRateLimiter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's metadata services in distributed mode: networked Raft, heartbeats, membership, and the
 * Pekko cluster that hosts the coordinator.
 */
final class ClusterMetadataServices implements MetadataServices {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterMetadataServices.class);
  private static final Duration PROPOSAL_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration CATCH_UP_WAIT = Duration.ofSeconds(4);

  private final RaftGroup group;
  private final ClusterStateHolder metadata;
  private final MetadataCommandClient commands;
  private final PeerLivenessTracker liveness;
  private final ControlPlane<Coordinator.Command> control;
  private final RegisteredPeers registered;
  private final HeartbeatExchange heartbeats;
  private final HeartbeatSender heartbeatSender;
  private final MembershipService membership;
  private final MoveAnnouncer move;
  private final LocalNode.Settings settings;
  private final PeerId self;
  private final NodeExecutors executors;
  private final PeerNetwork network;
  private final PeerRaftTransport transport;
  private final RaftProposalClient log;
  private final boolean joined;
  private final PeerRemovedMarkerFile removal;
  private final RemoteCallMetricsRecorder calls;
  private final ClusterProtocolVersionCheck readers;
  private final TransferRateLimiter throttle;
  private final LocalHealth health;
  private final HealthMonitor monitor;
  private final HeartbeatMembershipView peers;
  private final MemberReporter reporter;
  private final PeerDirectory directory;

  /** Its messages are small and urgent, so they are decoded on the thread that receives them. */
  private final PeerClient controlCalls;

  private final PeerShardRequestClient remote;
  private final PeerStatusService status;
  private final RecoveryDemand demand;
  private final RecoveryAndBalancerWiring care;
  private final CompletableFuture<Void> caughtUp = new CompletableFuture<>();
  private final CompletionStage<Void> superseded;
  private volatile boolean removed;

  /** Starts heartbeats and membership on a running Raft group. */
  ClusterMetadataServices(
      DistributedModeSettings setup,
      LocalNode.Settings settings,
      MembershipStarter.Started started,
      MembershipStarter.Contacts contacts,
      RaftGroup group,
      ClusterStateHolder metadata,
      PeerNetwork network,
      PeerLivenessTracker liveness,
      PeerRaftTransport transport,
      PeerRemovedMarkerFile removal,
      LocalHealth health,
      NodeExecutors executors) {
    var lineage = started.membership().lineage();
    this.group = group;
    this.metadata = metadata;
    this.settings = settings;
    this.self = started.membership().member().peer();
    this.liveness = liveness;
    this.health = health;
    this.network = network;
    this.transport = transport;
    this.executors = executors;
    this.joined = started.joined();
    this.removal = removal;
    this.removed = removal.isSet();
    this.readers = new ClusterProtocolVersionCheck(self, metadata, network, settings.storagePath());
    network.follow(new RegisteredAddresses(metadata));
    requireHelloIfAllSendIt();
    this.registered = new RegisteredPeers(self, metadata, network);
    this.heartbeats = new HeartbeatExchange(liveness, registered);
    this.throttle =
        new TransferRateLimiter(
            settings.get(ClusterKeys.TRANSFER_BYTES_PER_SECOND), settings.nanoTime());
    this.calls = new RemoteCallMetricsRecorder(settings.clock(), settings.nanoTime());
    this.peers =
        new HeartbeatMembershipView(
            self,
            group,
            metadata,
            liveness,
            network,
            health::get,
            () -> removed,
            settings.clock(),
            settings.scheduler());
    this.reporter = new MemberReporter(peers);
    this.directory =
        new PeerDirectory(
            self,
            peers::known,
            this::isHeard,
            peer -> metadata.state().peers().of(peer).map(PeerRegistry.Peer::member));
    this.controlCalls = PeerClient.over(network, directory, Runnable::run);
    this.remote = new PeerShardRequestClient(network, metadata, calls);
    network.onMessage(PeerRpcService.RAFT, group::receive);
    RaftProposalForwarder.serve(controlCalls, group);
    this.log =
        new RaftProposalClient(
            group, this::propose, settings.scheduler(), settings.metrics().raft());
    this.control =
        new ControlPlane<>(
            new ControlPlane.Dependencies(
                () -> setup.controlSystems().apply(network.controlPortGuard()),
                group,
                new RaftBackedPekkoMembershipStore(group, metadata, log),
                liveness,
                peers::mustNotCoordinate,
                () -> belongsInControlCluster() && peers.allows(PeerUse.READY, self),
                settings.scheduler(),
                settings.metrics()::controlPlaneRestarted));
    this.commands =
        new MetadataCommandClient(
            group,
            RelayingCoordinatorClient.start(
                controlCalls, this::coordinate, control::isIn, control::relayPeer),
            readers,
            metadata.catalog(),
            self,
            settings.clock(),
            settings.uuids(),
            settings.scheduler());
    this.status =
        new PeerStatusService(
            new PeerStatusService.Dependencies(
                group,
                metadata,
                controlCalls,
                self,
                setup.version(),
                settings.diskBudget(),
                settings.clock(),
                settings.nanoTime()));
    this.monitor =
        new HealthMonitor(
            new HealthMonitor.Dependencies(
                health,
                peers,
                liveness,
                group,
                metadata,
                network,
                status,
                settings.get(ClusterKeys.SILENCE_LIMIT)),
            settings.scheduler().nanoTime());
    this.demand = RecoveryDemand.start(controlCalls, this::controlPeers, settings.nanoTime());
    this.care =
        new RecoveryAndBalancerWiring(
            self,
            settings,
            group,
            metadata,
            liveness,
            peers,
            demand,
            command -> commands.execute(command, PROPOSAL_TIMEOUT),
            () -> status.replicaLoads(PROPOSAL_TIMEOUT),
            status::disks,
            executors.management());
    this.move =
        new MoveAnnouncer(
            new MoveAnnouncer.Dependencies(
                group,
                metadata,
                lineage,
                setup.flags(),
                setup.version(),
                contacts.survey(),
                contacts.joins(),
                settings.scheduler()));
    this.heartbeatSender =
        HeartbeatSender.start(
            network, heartbeats, this::beat, settings.clock(), settings.nanoTime());
    // Send a heartbeat early: creating a collection waits until all peers report that they know it.
    // Relayed heartbeats keep their pace, so that a burst of changes does not multiply them.
    metadata
        .catalog()
        .listenToCollections(_ -> {
          if (!isRelayed()) {
            heartbeatSender.soon();
          }
        });
    this.membership =
        MembershipService.start(
            new MembershipService.Dependencies(
                group,
                metadata,
                new MembershipChangePlanner(
                    settings.get(ClusterKeys.MAX_VOTERS),
                    settings.get(ClusterKeys.SILENCE_LIMIT),
                    settings.nanoTime()),
                readers::store));
    startAdmission(lineage);
    contacts.survey().serveRunning(group, metadata, lineage);
    move.start();
    RivalWatch.start(
        new RivalWatch.Dependencies(
            group,
            metadata,
            lineage,
            setup.uri(),
            contacts.survey(),
            settings.scheduler(),
            this::withdraw));
    this.superseded = network.whenSuperseded().thenAccept(this::stepAside);
  }

  private boolean isHeard(PeerId peer) {
    return peers.allows(PeerUse.CALL, peer);
  }

  /** Returns true if a peer runs, but refuses this process and so leaves it without a cluster. */
  private boolean keepsOut(PeerId peer) {
    var member = metadata.state().peers().of(peer).map(PeerRegistry.Peer::memberId);
    return network.isContested()
        || (group.view().leader().isEmpty() && member.filter(peers::rejects).isPresent());
  }

  private void startAdmission(Lineage lineage) {
    AdmissionService.start(
        new AdmissionService.Dependencies(
            group,
            log,
            commands,
            metadata,
            controlCalls,
            lineage,
            this::isHeard,
            member -> network.liveRunOf(member.value()),
            care::replace),
        executors.joins());
  }

  /** Registers this peer in the log, retrying until it is committed. */
  void announce(PeerRegistry.Peer peer) {
    log.submit(new RaftLogOperation.Announce(peer), PROPOSAL_TIMEOUT)
        .whenComplete((_, failure) -> {
          if (failure != null) {
            announce(peer);
          }
        });
  }

  @Override
  public boolean isAwake() {
    return liveness.isAwake(settings.scheduler().nanoTime());
  }

  @Override
  public RemoteShardClient replicas() {
    return remote;
  }

  @Override
  public RemoteCallMetricsRecorder calls() {
    return calls;
  }

  @Override
  public ReplicaClient client(PeerId self, Executor executor) {
    return new PeerReplicationClient(network, metadata, self, executor, calls);
  }

  @Override
  public Optional<RemoteFileDownloader> files() {
    var files =
        new PatientFileClient(
            new PeerFileClient(remote), this::activePeers, this::isHeard, settings.scheduler());
    return Optional.of(new RemoteFileDownloader(files, throttle));
  }

  @Override
  public FeedPeer feedOf(PeerId peer) {
    return new PeerFeedClient(remote, peer);
  }

  private List<PeerId> activePeers(ReplicaId shard) {
    return metadata.catalog().state().collection(shard.collection()).stream()
        .flatMap(entry ->
            entry.shards().getOrDefault(shard.shard().value(), Map.of()).entrySet().stream())
        .filter(replica -> replica.getValue().isActive())
        .map(replica -> new PeerId(replica.getKey()))
        .toList();
  }

  @Override
  public Supplier<CompletionStage<Map<PeerId, PeerUsage>>> share(
      NodeQuotaEnforcer own, Executor executor) {
    var exchange =
        new PeerQuotaUsageService(controlCalls, metadata.catalog(), peers, settings.scheduler());
    exchange.serve(own, executor);
    return exchange::askAll;
  }

  @Override
  public Optional<PeerId> coordinatorHost() {
    var host = belongsInControlCluster() ? control.singletonHost() : heartbeats.coordinator();
    return host.map(MemberId::peer);
  }

  @Override
  public void observePeers(Consumer<PeerLivenessSnapshot> observer) {
    liveness.onBeat(() -> {
      // Skip this right after startup or a process pause, when all other peers seem down.
      if (!liveness.hasJustResumed(settings.scheduler().nanoTime())) {
        observer.accept(
            new PeerLivenessSnapshot(
                peers.known(),
                peers.allowing(PeerUse.CALL),
                group.view().leader().map(MemberId::peer)));
      }
    });
  }

  @Override
  public List<CollectionJob> newPlacementJobs() {
    return List.of(
        RecoveryScheduler.supervised(care.recoveries()),
        ReshardingJob.supervised(
            new PeerReshardingClient(
                remote, metadata.catalog(), commands, peers, settings.scheduler())));
  }

  @Override
  public void start(CollectionSupervisor.Dependencies supervisors) {
    var launcher =
        new ControlPlaneActorLauncher(
            metadata,
            log,
            remote,
            commands,
            peers,
            supervisors,
            care.balancer()::act,
            care::isAvailable,
            readers,
            settings);
    control.start(launcher::start);
  }

  @Override
  public PeerClient newPeerClient(PeerId self, Executor executor) {
    return PeerClient.over(network, directory, executor);
  }

  @Override
  public void serve(
      DataPlane data, InternalWriteService updates, FeedPeer feed, IssueRegistry issues) {
    new PeerRequestHandlers(
            network,
            metadata.catalog(),
            remote,
            client(self, executors.gathers()),
            throttle,
            new ReplicaDivergenceReporter(self, issues, settings.metrics()::foundDifference),
            settings,
            executors)
        .start(data, updates, feed);
    var replication = data.replication();
    liveness.onStall(replication.caughtUp()::markAllStale);
    liveness.onBeat(replication.partitionHealing()::check);
    group.listen(view -> {
      if (view.condition() instanceof RaftMemberStatus.Condition.Failed) {
        replication.caughtUp().markAllStale();
      }
    });
    status.serve(data.registry(), executors.management());
    care.balancer().start();
    LocalPeerRemovalDetector.start(group, metadata, status, settings.scheduler(), this::leave);
  }

  @Override
  public ClusterApi operations(
      CollectionClusterInfoProvider report,
      ReplicaRegistry replicas,
      CompletionStage<Void> loaded) {
    var readiness =
        ReadinessCheck.start(
            new ReadinessCheck.Dependencies(
                group,
                metadata,
                status,
                self,
                replicas,
                peers,
                this::keepsOut,
                joined,
                move::isPending,
                settings.scheduler()));
    return new DistributedClusterApi(
        new DistributedClusterApi.Dependencies(
            self,
            group,
            metadata,
            commands,
            status,
            readiness,
            report,
            care.balancer(),
            new PeerRemover(
                group,
                log,
                metadata,
                commands,
                care.balancer(),
                care::voters,
                peers::isRemoved,
                settings.scheduler()),
            new TransferProgressTracker(
                metadata.catalog(),
                replicas,
                replicas(),
                new PeerFileClient(remote),
                self,
                settings.scheduler()),
            transport::failures,
            BackupFoundation::ownsKey));
  }

  /** Stops taking part in the cluster after this peer was removed. */
  private void leave() {
    withdraw();
    // The marker comes last, because the disk may fail. Without it, a restarted peer asks again.
    removal.set();
  }

  /** Stops taking part in the cluster, and rejects requests for points from now on. */
  private void withdraw() {
    removed = true;
    membership.close();
    group.stop();
    CompletableFuture.runAsync(control::close);
  }

  /** Stops serving as a removed peer does. It leaves no marker, so a later start can succeed. */
  private void stepAside(String reason) {
    removed = true;
    LOG.error(
        "This process stops, because {}. Two processes run on copies of one storage folder. Keep"
            + " the one that the cluster uses; to add this one as a new peer, empty its storage",
        reason);
    group.stop();
    CompletableFuture.runAsync(control::close);
  }

  @Override
  public CompletionStage<?> whenSuperseded() {
    return superseded;
  }

  private void requireHelloIfAllSendIt() {
    network.requireHello(readers.allPeersSupport(PeerProtocolVersions.RELEASE_0_5));
  }

  private boolean isRelayed() {
    return HeartbeatExchange.isRelayed(registered.count());
  }

  private boolean belongsInControlCluster() {
    return !isRelayed() || group.view().votes();
  }

  /** Returns the peers that belong in the control cluster. */
  private List<PeerId> controlPeers() {
    return isRelayed() ? peers.voters() : peers.known();
  }

  @Override
  public void requestRecovery(ReplicaId shard) {
    demand.report(shard);
  }

  private void beat() {
    long now = settings.scheduler().nanoTime();
    liveness.tick(now);
    boolean isRelayed = isRelayed();
    network.onHeartbeat(isRelayed);
    requireHelloIfAllSendIt();
    var view = group.view();
    var own = heartbeat(view, monitor.check(view, now));
    heartbeats.beat(own, view, isRelayed ? control.singletonHost() : Optional.empty(), now);
    // A restarted peer that finds no leader serves the metadata that it has stored.
    if (!caughtUp.isDone()
        && !network.isContested()
        && !move.isPending()
        && (peers.isUpToDate() || !(joined || own.led() || liveness.hasJustResumed(now)))) {
      caughtUp.completeAsync(() -> null, executors.gathers());
    }
  }

  @Override
  public CompletionStage<?> awaitMetadata() {
    if (caughtUp.isDone()) {
      return caughtUp;
    }
    var why = new Rejection.ShardUnavailable("this peer has not yet received the metadata");
    var error = CompletableFuture.failedFuture(new RejectedException(why));
    var timeout = settings.scheduler().pause(CATCH_UP_WAIT).thenCompose(_ -> error);
    return CompletableFuture.anyOf(caughtUp, timeout);
  }

  private Heartbeat heartbeat(RaftMemberStatus view, PeerHealth.Report report) {
    return new Heartbeat(
        view.self(),
        settings.clock().instant().toEpochMilli(),
        TimeUnit.NANOSECONDS.toMillis(settings.scheduler().nanoTime() - view.tickNanos()),
        view.condition() instanceof RaftMemberStatus.Condition.Working && view.leader().isPresent(),
        metadata.catalog().state().index(),
        control.announced(),
        report);
  }

  @Override
  public List<Member> members(PeerId self) {
    return reporter.report();
  }

  @Override
  public LocalHealth health() {
    return health;
  }

  private CompletionStage<RaftGroup.Applied> propose(
      MemberId leader, byte[] operation, Duration limit) {
    return RaftProposalForwarder.ask(controlCalls, leader, operation, limit);
  }

  @Override
  public RaftGroup group() {
    return group;
  }

  @Override
  public ClusterStateHolder metadata() {
    return metadata;
  }

  @Override
  public MetadataCommandClient commands() {
    return commands;
  }

  @Override
  public ClusterMembershipView peers() {
    return peers;
  }

  /**
   * Completes immediately. A cluster peer serves its stored metadata right away, and receives newer
   * changes through Raft.
   */
  @Override
  public CompletionStage<Void> recovered() {
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public CompletionStage<Void> handOver() {
    return monitor
        .transferLeadership()
        .handleAsync((_, _) -> { // if the transfer failed, an election replaces this leader
          control.leave();
          return null;
        });
  }

  @Override
  public CompletionStage<Void> stop() {
    membership.close();
    heartbeatSender.close();
    return CompletableFuture.runAsync(control::close)
        .thenCompose(_ -> group.stop())
        .thenRun(network::close);
  }

  /**
   * Sends a request to the coordinator through Pekko's cluster singleton proxy. Fails at once
   * during a failover, so that the caller does not wait for a lost request.
   */
  private CompletionStage<Coordinator.Response> coordinate(
      CoordinatorRequest request, Duration limit) {
    return control
        .hosted()
        .filter(_ -> !control.isSingletonLost())
        .map(hosted -> request.ask(hosted.singleton(), hosted.system(), limit))
        .orElseGet(
            () -> CompletableFuture.failedFuture(new IllegalStateException("no coordinator")));
  }
}
