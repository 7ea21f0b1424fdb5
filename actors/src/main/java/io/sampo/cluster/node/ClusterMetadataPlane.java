package io.sampo.cluster.node;

import io.sampo.cluster.control.consensus.ConsensusException;
import io.sampo.cluster.control.consensus.MemberId;
import io.sampo.cluster.control.consensus.RaftGroup;
import io.sampo.cluster.control.consensus.RaftView;
import io.sampo.cluster.control.coordinator.Coordinator;
import io.sampo.cluster.control.coordinator.CoordinatorRelay;
import io.sampo.cluster.control.coordinator.CoordinatorRequest;
import io.sampo.cluster.control.coordinator.MetadataGateway;
import io.sampo.cluster.control.coordinator.PeerProtocolCheck;
import io.sampo.cluster.control.formation.ControlPlane;
import io.sampo.cluster.control.formation.Heartbeat;
import io.sampo.cluster.control.formation.HeartbeatSender;
import io.sampo.cluster.control.formation.Liveness;
import io.sampo.cluster.control.journal.LogClient;
import io.sampo.cluster.control.membership.ClusterApi;
import io.sampo.cluster.control.membership.CollectionClusterReporter;
import io.sampo.cluster.control.membership.DistributedCluster;
import io.sampo.cluster.control.membership.Membership;
import io.sampo.cluster.control.membership.Readiness;
import io.sampo.cluster.control.membership.RemovalWatch;
import io.sampo.cluster.control.membership.StatusService;
import io.sampo.cluster.control.membership.TransferProgressTracker;
import io.sampo.cluster.control.metadata.LogOperation;
import io.sampo.cluster.control.metadata.Metadata;
import io.sampo.cluster.control.metadata.PeerTransport;
import io.sampo.cluster.control.metadata.Peers;
import io.sampo.cluster.control.metadata.ProposalForwarding;
import io.sampo.cluster.control.metadata.RemovalMarker;
import io.sampo.cluster.data.collection.routing.RemoteReplicas;
import io.sampo.cluster.data.collection.write.LocalUpdates;
import io.sampo.cluster.data.remote.client.PeerFileClient;
import io.sampo.cluster.data.remote.client.PeerReplicaClient;
import io.sampo.cluster.data.remote.client.PeerReplicas;
import io.sampo.cluster.operations.telemetry.RemoteCallRecorder;
import io.sampo.cluster.operations.upkeep.IssueRegistry;
import io.sampo.cluster.operations.upkeep.PeerQuotas;
import io.sampo.cluster.operations.upkeep.Quotas;
import io.sampo.cluster.wire.PeerAddress;
import io.sampo.cluster.wire.PeerNetwork;
import io.sampo.cluster.wire.Service;
import io.sampo.shard.actor.ReplicaRegistry;
import io.sampo.shard.actor.SystemScheduler;
import io.sampo.shard.replication.PeerView;
import io.sampo.shard.replication.ReplicaClient;
import io.sampo.shard.replication.Replication;
import io.sampo.storage.model.PeerId;
import io.sampo.transfer.files.LocalFiles;
import io.sampo.transfer.files.RemoteFiles;
import io.sampo.transfer.files.Throttle;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * A node's metadata services in distributed mode: networked Raft, heartbeats, membership, and the
 * Pekko cluster that hosts the coordinator.
 */
final class ClusterMetadataPlane implements MetadataPlane {
  private static final Duration PROPOSAL_TIMEOUT = Duration.ofSeconds(5);

  private final RaftGroup group;
  private final Metadata metadata;
  private final MetadataGateway gateway;
  private final Liveness liveness;
  private final ControlPlane<Coordinator.Command> control;
  private final HeartbeatSender heartbeatSender;
  private final Membership membership;
  private final LocalNode.Settings settings;
  private final PeerId self;
  private final ClusterSetup setup;
  private final PeerNetwork network;
  private final PeerTransport transport;
  private final LogClient log;
  private final boolean joined;
  private final RemovalMarker removal;
  private final RemoteCallRecorder calls;
  private final PeerProtocolCheck readers;
  private final Throttle throttle;
  private final PeerView peers;
  private final PeerReplicas remote;
  private final SelfHealing care;
  private volatile boolean removed;

  /**
   * Starts heartbeats, membership and the coordinator's Pekko cluster on a running Raft group.
   *
   * @param joins the executor for join requests, which block for seconds
   */
  ClusterMetadataPlane(
      ClusterSetup setup,
      LocalNode.Settings settings,
      PeerId self,
      UUID cluster,
      RaftGroup group,
      Metadata metadata,
      PeerNetwork network,
      Liveness liveness,
      PeerTransport transport,
      RemovalMarker removal,
      boolean joined,
      Executor joins) {
    this.group = group;
    this.metadata = metadata;
    this.settings = settings;
    this.self = self;
    this.liveness = liveness;
    this.network = network;
    this.transport = transport;
    this.setup = setup;
    this.joined = joined;
    this.throttle = new Throttle(setup.transferBytesPerSecond(), settings.nanoTime());
    this.readers = new AnnouncedProtocolCheck(self, metadata, network);
    this.calls = new RemoteCallRecorder(settings.clock(), settings.nanoTime());
    this.peers =
        new HeartbeatPeerView(
            self, group, metadata, liveness, () -> removed, settings.clock(), settings.nanoTime());
    this.remote = new PeerReplicas(network, metadata, calls);
    this.care =
        new SelfHealing(
            self,
            settings,
            metadata,
            liveness,
            peers,
            command -> gateway().execute(command, PROPOSAL_TIMEOUT));
    network.onMessage(Service.RAFT, group::receive);
    network.onRequest(Service.PROPOSE, body -> ProposalForwarding.serve(group, body));
    this.log =
        new LogClient(
            group,
            (leader, operation, limit) -> propose(network, leader, operation, limit),
            settings.nanoTime(),
            settings.metrics().raft());
    this.control =
        ControlPlane.start(
            new ControlPlane.Dependencies<>(
                setup.controlSystems(),
                system -> singleton(system),
                group,
                new RaftControlClusterLog(group, metadata, log),
                liveness,
                settings.nanoTime(),
                settings.metrics()::controlPlaneRestarted));
    this.gateway =
        new MetadataGateway(
            group,
            CoordinatorRelay.start(
                network,
                this::coordinate,
                control::isIn,
                () -> control.relayPeer().flatMap(this::address)),
            readers,
            metadata.catalog(),
            self,
            settings.clock(),
            settings.nanoTime(),
            settings.uuids(),
            SystemScheduler.INSTANCE);
    this.heartbeatSender =
        HeartbeatSender.start(
            network,
            liveness,
            transport::recordHeartbeat,
            this::heartbeat,
            this::others,
            settings.clock(),
            settings.nanoTime());
    // Creating a collection waits until every peer's heartbeat confirms it.
    metadata.catalog().listenToCollections(_ -> heartbeatSender.soon());
    this.membership =
        Membership.start(
            new Membership.Dependencies(
                group,
                log,
                gateway,
                metadata,
                network,
                cluster,
                peer -> peers().isAlive(peer),
                care::replace),
            joins);
    this.removal = removal;
    this.removed = removal.isSet();
  }

  /** Registers this peer in the log, retrying until it is committed. */
  void announce(Peers.Peer peer) {
    log.submit(new LogOperation.Announce(peer), PROPOSAL_TIMEOUT)
        .whenComplete(
            (_, failure) -> {
              if (failure != null) {
                announce(peer);
              }
            });
  }

  @Override
  public RemoteReplicas replicas() {
    return remote;
  }

  @Override
  public RemoteCallRecorder calls() {
    return calls;
  }

  @Override
  public ReplicaClient client(PeerId self, Executor executor) {
    return new PeerReplicaClient(network, metadata, self, executor, calls);
  }

  @Override
  public Optional<RemoteFiles> files() {
    return Optional.of(new RemoteFiles(new PeerFileClient(remote), throttle));
  }

  @Override
  public Supplier<CompletionStage<Map<PeerId, PeerQuotas.PeerUsage>>> share(
      Quotas own, Executor executor) {
    var exchange = new QuotaExchange(network, metadata, peers);
    exchange.serve(own, executor);
    return exchange::askAll;
  }

  @Override
  public void serve(
      ReplicaRegistry replicas,
      Replication replication,
      LocalFiles files,
      LocalUpdates updates,
      IssueRegistry issues,
      PeerServices.Threads executors) {
    new PeerServices(
            network,
            metadata.catalog(),
            remote,
            client(self, executors.gathers()),
            throttle,
            new DivergenceReporter(self, issues, settings.metrics()::foundDifference),
            settings.nanoTime(),
            settings.memory())
        .start(replicas, replication, files, updates, executors);
    liveness.onStall(replication.caughtUp()::markAllStale);
    liveness.onBeat(replication.partitionHealing()::check);
    replicas.readableIf(
        id ->
            liveness.isAwake(settings.nanoTime().getAsLong()) || !replication.sets().hasOthers(id));
    group.listen(
        view -> {
          if (view.condition() instanceof RaftView.Condition.Failed) {
            replication.caughtUp().markAllStale();
          }
        });
  }

  @Override
  public Optional<ClusterApi> operations(
      CollectionClusterReporter report,
      ReplicaRegistry replicas,
      CompletionStage<Void> loaded,
      Executor management) {
    var status =
        StatusService.start(
            new StatusService.Dependencies(
                group,
                metadata,
                replicas,
                network,
                self,
                setup.version(),
                settings.clock(),
                settings.nanoTime(),
                management));
    var balancing =
        care.start(setup.balance(), () -> status.replicaUses(PROPOSAL_TIMEOUT), management);
    RemovalWatch.start(group, metadata, status, settings.nanoTime(), this::leave);
    var readiness =
        Readiness.start(
            new Readiness.Dependencies(group, metadata, status, self, replicas, joined));
    return Optional.of(
        new DistributedCluster(
            new DistributedCluster.Dependencies(
                self,
                group,
                metadata,
                gateway,
                status,
                readiness,
                report,
                balancing,
                new TransferProgressTracker(
                    metadata.catalog(),
                    replicas,
                    replicas(),
                    new PeerFileClient(remote),
                    self,
                    settings.nanoTime()),
                transport::failures)));
  }

  /** Stops taking part in the cluster after this peer was removed. */
  private void leave() {
    removed = true;
    removal.set();
    membership.close();
    group.stop();
    CompletableFuture.runAsync(control::close);
  }

  private Heartbeat heartbeat() {
    var view = group.view();
    return new Heartbeat(
        view.self(),
        settings.clock().instant().toEpochMilli(),
        TimeUnit.NANOSECONDS.toMillis(settings.nanoTime().getAsLong() - view.tickNanos()),
        view.condition() instanceof RaftView.Condition.Working && view.leader().isPresent(),
        metadata.catalog().state().index(),
        control.announced(),
        care.opensNothing());
  }

  private Collection<PeerAddress> others() {
    return metadata.state().peers().known().entrySet().stream()
        .filter(entry -> entry.getKey() != self.value())
        .map(entry -> PeerAddress.of(entry.getValue().uri()))
        .toList();
  }

  private CompletionStage<RaftGroup.Applied> propose(
      PeerNetwork network, MemberId leader, byte[] operation, Duration limit) {
    return address(leader)
        .map(at -> ProposalForwarding.ask(network, at, operation, limit))
        .orElseGet(
            () ->
                CompletableFuture.failedFuture(
                    new ConsensusException(
                        ConsensusException.Kind.NOT_NOW, "no address of " + leader)));
  }

  private Optional<PeerAddress> address(MemberId member) {
    return metadata.state().peers().uriOf(member).map(PeerAddress::of);
  }

  private ActorRef<Coordinator.Command> singleton(ActorSystem<Void> system) {
    return new ControlSingletons(
            metadata,
            log,
            remote,
            this::gateway,
            peers,
            care.recoveries(),
            care::balance,
            readers,
            settings)
        .start(system);
  }

  @Override
  public RaftGroup group() {
    return group;
  }

  @Override
  public Metadata metadata() {
    return metadata;
  }

  @Override
  public MetadataGateway gateway() {
    return gateway;
  }

  @Override
  public PeerView peers() {
    return peers;
  }

  /** Completes immediately: stored metadata is served at once, and Raft supplies the rest. */
  @Override
  public CompletionStage<Void> recovered() {
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public CompletionStage<Void> handOver() {
    var view = group.view();
    var heir =
        view.matched().entrySet().stream()
            .filter(_ -> view.leads())
            .filter(member -> view.voters().contains(member.getKey()))
            .filter(member -> view.steady().contains(member.getKey()))
            .max(Map.Entry.comparingByValue());
    return heir.map(member -> group.transferLeadership(member.getKey()))
        .orElseGet(() -> CompletableFuture.completedStage(null))
        .handleAsync(
            (_, _) -> { // if the transfer failed, an election replaces this leader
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

  /** Sends a request to the coordinator through the current control plane's singleton proxy. */
  private CompletionStage<Coordinator.Response> coordinate(
      CoordinatorRequest request, Duration limit) {
    return control
        .hosted()
        .map(hosted -> request.ask(hosted.singleton(), hosted.system(), limit))
        .orElseGet(
            () -> CompletableFuture.failedFuture(new IllegalStateException("no control plane")));
  }
}
