package io.sampo.cluster.peer;

import io.sampo.cluster.api.cluster.ClusterApi;
import io.sampo.cluster.api.monitoring.ClusterOverview.Removal;
import io.sampo.cluster.api.settings.ClusterKeys;
import io.sampo.cluster.api.upkeep.PeerUsage;
import io.sampo.cluster.backup.BackupFoundation;
import io.sampo.cluster.control.coordinator.CollectionSupervisor;
import io.sampo.cluster.control.coordinator.MetadataCommandClient;
import io.sampo.cluster.control.formation.ControlPlane;
import io.sampo.cluster.control.job.CollectionJob;
import io.sampo.cluster.control.membership.AdmissionService;
import io.sampo.cluster.control.membership.CollectionClusterInfoProvider;
import io.sampo.cluster.control.membership.LocalPeerRemovalDetector;
import io.sampo.cluster.control.membership.MembershipChangePlanner;
import io.sampo.cluster.control.membership.MembershipService;
import io.sampo.cluster.control.membership.PeerStatusService;
import io.sampo.cluster.control.membership.ReadinessCheck;
import io.sampo.cluster.control.metadata.ClusterStateHolder;
import io.sampo.cluster.control.metadata.Lineage;
import io.sampo.cluster.control.metadata.PeerRegistry;
import io.sampo.cluster.control.metadata.RaftLogOperation;
import io.sampo.cluster.control.start.MoveAnnouncer;
import io.sampo.cluster.control.start.RivalWatch;
import io.sampo.cluster.control.start.RunningMember;
import io.sampo.cluster.data.feed.FeedPeer;
import io.sampo.cluster.data.remote.client.PatientFileClient;
import io.sampo.cluster.data.remote.client.PeerFeedClient;
import io.sampo.cluster.data.remote.client.PeerReplicationClient;
import io.sampo.cluster.data.remote.client.PeerReshardingClient;
import io.sampo.cluster.data.remote.client.PeerShardRequestClient;
import io.sampo.cluster.data.routing.RoutingTable;
import io.sampo.cluster.data.routing.replica.RemoteShardClient;
import io.sampo.cluster.data.stats.RemoteCallMetricsRecorder;
import io.sampo.cluster.data.upkeep.IssueRegistry;
import io.sampo.cluster.data.upkeep.NodeQuotaEnforcer;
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
import io.sampo.cluster.wire.PeerNetwork;
import io.sampo.runtime.Futures;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.shard.replication.ReplicaClient;
import io.sampo.storage.model.PeerId;
import io.sampo.transfer.files.RemoteFileDownloader;
import io.sampo.transfer.files.TransferRateLimiter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's metadata services in distributed mode. It builds them in layers on the {@link
 * MemberParts}: {@link OtherPeers} reaches the peers, {@link ControlPlaneWiring} changes metadata
 * through them, {@link RecoveryAndBalancerWiring} places replicas, and {@link HeartbeatLoop}
 * reports this peer's health. Last come the services that admit and remove members.
 */
final class ClusterMetadataServices implements MetadataServices {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterMetadataServices.class);

  private static final Duration PROPOSAL_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration FAREWELL_TIMEOUT = Duration.ofSeconds(2);

  private final MemberParts parts;
  private final LocalNodeSettings settings;
  private final RaftGroup group;
  private final ClusterStateHolder metadata;
  private final PeerNetwork network;
  private final OtherPeers others;
  private final HeartbeatMembershipView peers;
  private final MemberReporter reporter;
  private final TransferRateLimiter throttle;
  private final RemoteCallMetricsRecorder calls;
  private final PeerShardRequestClient remote;
  private final ControlPlaneWiring control;
  private final PeerStatusService status;
  private final RecoveryDemand demand;
  private final RecoveryAndBalancerWiring placement;
  private final MoveAnnouncer move;
  private final HeartbeatLoop heartbeats;
  private final MembershipService membership;
  private final CompletionStage<Void> superseded;
  private final CompletableFuture<Void> forked = new CompletableFuture<>();
  private volatile boolean removed;
  private volatile BooleanSupplier hasUnsharedWrites = () -> false;

  /** Starts heartbeats and membership on a running Raft group. */
  ClusterMetadataServices(MemberParts parts) {
    this.parts = parts;
    settings = parts.settings();
    group = parts.group();
    metadata = parts.metadata();
    network = parts.network();
    removed = parts.removal().isSet();

    others = new OtherPeers(parts, () -> removed);
    peers = others.view;
    reporter = new MemberReporter(peers);
    throttle =
        new TransferRateLimiter(
            settings.get(ClusterKeys.TRANSFER_BYTES_PER_SECOND), settings.nanoTime());
    calls = new RemoteCallMetricsRecorder(settings.clock(), settings.nanoTime());
    remote = new PeerShardRequestClient(network, metadata, calls, settings.scheduler());

    control = new ControlPlaneWiring(parts, others);
    status = newStatusService();
    demand = RecoveryDemand.start(others.controlCalls, control::controlPeers, settings.nanoTime());
    placement = new RecoveryAndBalancerWiring(parts, others, control.commands, status, demand);
    var survey = parts.contacts().survey();
    var member =
        new RunningMember(
            group, metadata, parts.lineage(), parts.setup().flags(), survey, settings.scheduler());
    move = new MoveAnnouncer(member, parts.setup().version(), parts.contacts().joins());
    heartbeats = new HeartbeatLoop(parts, others, control.controlPlane, status, move);

    membership = startMembership();
    startAdmission();
    survey.serveRunning(group, metadata, parts.lineage());
    move.start();
    new RivalWatch(member, this::withdraw, this::requestRestart).schedule();
    superseded = network.whenSuperseded().thenAccept(this::stepAside);
  }

  private PeerStatusService newStatusService() {
    return new PeerStatusService(
        new PeerStatusService.Dependencies(
            group,
            metadata,
            others.controlCalls,
            parts.self(),
            parts.setup().version(),
            settings.diskBudget(),
            settings.clock(),
            settings.nanoTime()));
  }

  private MembershipService startMembership() {
    var planner =
        new MembershipChangePlanner(
            settings.get(ClusterKeys.MAX_VOTERS),
            settings.get(ClusterKeys.SILENCE_LIMIT),
            settings.nanoTime());
    return new MembershipService(group, metadata, planner, others.versions::store);
  }

  private void startAdmission() {
    AdmissionService.start(
        new AdmissionService.Dependencies(
            group,
            control.log,
            commands(),
            metadata,
            others.controlCalls,
            parts.lineage(),
            others::isHeard,
            member -> network.liveRunOf(member.value())),
        parts.executors().joins());
  }

  /** Returns true if a peer runs, but refuses this process and so leaves it without a cluster. */
  private boolean keepsOut(PeerId peer) {
    var member = metadata.state().peers().of(peer).map(PeerRegistry.Peer::memberId);
    return network.isContested()
        || (group.view().leader().isEmpty() && member.filter(peers::rejects).isPresent());
  }

  /** Registers this peer in the Raft log, retrying until it is committed. */
  void announce(PeerRegistry.Peer peer) {
    control
        .log
        .submit(new RaftLogOperation.Announce(peer), PROPOSAL_TIMEOUT)
        .whenComplete((_, failure) -> {
          if (failure != null) {
            announce(peer);
          }
        });
  }

  @Override
  public boolean isAwake() {
    return parts.liveness().isAwake(settings.scheduler().nanoTime());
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
    return new PeerReplicationClient(network, metadata, remote, self, executor, calls);
  }

  @Override
  public Optional<RemoteFileDownloader> files() {
    var files =
        new PatientFileClient(
            remote,
            shard -> metadata.catalog().state().holders(shard, ReplicaState::isActive).toList(),
            others::isHeard,
            settings.scheduler());
    return Optional.of(new RemoteFileDownloader(files, throttle));
  }

  @Override
  public FeedPeer feedOf(PeerId peer) {
    return new PeerFeedClient(remote, peer);
  }

  @Override
  public Supplier<CompletionStage<Map<PeerId, PeerUsage>>> share(
      NodeQuotaEnforcer own, Executor executor) {
    var exchange =
        new PeerQuotaUsageService(
            others.controlCalls, metadata.catalog(), peers, settings.scheduler());
    exchange.serve(own, executor);
    return exchange::askAll;
  }

  @Override
  public Optional<PeerId> coordinatorHost() {
    var host =
        control.belongsInControlCluster()
            ? control.controlPlane.singletonHost()
            : heartbeats.exchange.coordinator();
    return host.map(MemberId::peer);
  }

  @Override
  public void observePeers(Consumer<PeerLivenessSnapshot> observer) {
    parts
        .liveness()
        .onBeat(() -> {
          // Skip this right after startup or a process pause, when all other peers seem down.
          if (!parts.liveness().hasJustResumed(settings.scheduler().nanoTime())) {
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
        RecoveryScheduler.supervised(placement.recoveries()),
        ReshardingJob.supervised(
            new PeerReshardingClient(
                remote, metadata.catalog(), commands(), peers, settings.scheduler())));
  }

  @Override
  public void start(CollectionSupervisor.Dependencies supervisors) {
    var launcher =
        new ControlPlaneActorLauncher(
            metadata,
            control.log,
            remote,
            commands(),
            peers,
            supervisors,
            placement.balancer::act,
            placement::isAvailable,
            settings);
    control.controlPlane.start(launcher::start);
  }

  @Override
  public PeerClient newPeerClient(PeerId self, Executor executor) {
    return others.newClient(executor);
  }

  @Override
  public void serve(DataPlane data, RoutingTable routes, FeedPeer feed, IssueRegistry issues) {
    new PeerRequestHandlers(
            parts, remote, client(parts.self(), parts.executors().gathers()), throttle)
        .start(data, routes, feed, issues);
    var replication = data.replication;
    hasUnsharedWrites = replication.sets()::hasDisabledOthers;
    parts.liveness().onStall(ownThread("sampo-resume"), replication.caughtUp()::markAllStale);
    parts.liveness().onBeat(replication.partitionHealing()::check);
    group.listen(view -> {
      if (view.condition() instanceof RaftMemberStatus.Condition.Failed) {
        replication.caughtUp().markAllStale();
      }
    });
    status.serve(data.registry, parts.executors().management());
    placement.balancer.start();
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
                parts.self(),
                replicas,
                peers,
                this::keepsOut,
                parts.started().joined(),
                move::isPending,
                settings.scheduler()));
    return new DistributedClusterApi(
        parts.self(),
        group,
        metadata,
        commands(),
        status,
        readiness,
        report,
        placement.balancer,
        new PeerRemover(
            group,
            control.log,
            metadata,
            commands(),
            placement.balancer,
            placement::voters,
            peers::isRemoved,
            settings.scheduler()),
        new TransferProgressTracker(
            metadata.catalog(), replicas, replicas(), remote, parts.self(), settings.scheduler()),
        parts.transport()::failures,
        BackupFoundation::ownsKey);
  }

  /** Stops taking part in the cluster after this peer was removed. */
  private void leave() {
    withdraw();
    // The marker comes last, because the disk may fail. Without it, a restarted peer asks again.
    parts.removal().set();
  }

  /** Stops taking part in the cluster, and rejects requests for points from now on. */
  private void withdraw() {
    removed = true;
    membership.close();
    group.stop();
    stopControlPlane(ControlPlane::close);
  }

  private void requestRestart() {
    withdraw();
    forked.complete(null);
  }

  @Override
  public CompletionStage<?> whenForked() {
    return forked;
  }

  /** Stops serving as a removed peer does. It leaves no marker, so a later start can succeed. */
  private void stepAside(String reason) {
    removed = true;
    LOG.error(
        "This process stops, because {}. Two processes run on copies of one storage folder. Keep"
            + " the one that the cluster uses; to add this one as a new peer, empty its storage",
        reason);
    group.stop();
    stopControlPlane(ControlPlane::close);
  }

  @Override
  public CompletionStage<?> whenSuperseded() {
    return superseded;
  }

  @Override
  public void requestRecovery(ReplicaId shard) {
    demand.report(shard);
  }

  @Override
  public CompletionStage<?> awaitMetadata() {
    return heartbeats.awaitMetadata();
  }

  @Override
  public List<Member> members(PeerId self) {
    return reporter.report();
  }

  @Override
  public Optional<Removal> removal() {
    var remaining = metadata.state().peers().others(parts.self()).stream();
    return removed
        ? Optional.of(new Removal(remaining.map(PeerRegistry.Peer::uri).toList()))
        : Optional.empty();
  }

  @Override
  public LocalHealth health() {
    return parts.health();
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
  public Lineage lineage() {
    return parts.lineage();
  }

  @Override
  public MetadataCommandClient commands() {
    return control.commands;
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
    return heartbeats
        .monitor
        .transferLeadership()
        .exceptionally(_ -> null) // an election then replaces this leader
        .thenCompose(_ -> stopControlPlane(ControlPlane::leave));
  }

  @Override
  public CompletionStage<Void> stop() {
    membership.close();
    heartbeats.close();
    return maySayFarewell()
        .thenAccept(may -> {
          if (may) {
            heartbeats.exchange.sayFarewell(group.view());
          }
        })
        .thenCompose(_ -> stopControlPlane(ControlPlane::close))
        .thenCompose(_ -> group.stop())
        .thenRun(network::close);
  }

  /**
   * After a farewell, the other of two voters decides conditions alone, so it must have this peer's
   * writes. It may lack some if it has missed one, or if either peer is still catching up after its
   * start.
   */
  private CompletionStage<Boolean> maySayFarewell() {
    var voters = peers.voters();
    if (voters.size() != 2) {
      return CompletableFuture.completedStage(true);
    }
    return Futures.results(
            voters.stream().map(voter -> status.hasStarted(voter, FAREWELL_TIMEOUT)).toList())
        .thenApply(started -> !started.contains(false) && !hasUnsharedWrites.getAsBoolean());
  }

  /**
   * Stopping blocks for seconds, so it must not use the common pool. On two cores that pool has one
   * thread, on which all timers run, also the one that ends a hung termination.
   */
  private CompletionStage<Void> stopControlPlane(Consumer<ControlPlane<?>> stop) {
    return CompletableFuture.runAsync(
        () -> stop.accept(control.controlPlane), ownThread("sampo-stop-control"));
  }

  private static Executor ownThread(String name) {
    return Thread.ofPlatform().daemon().name(name)::start;
  }
}
