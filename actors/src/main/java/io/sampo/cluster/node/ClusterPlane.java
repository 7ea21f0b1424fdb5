package io.sampo.cluster.node;

import io.sampo.cluster.collection.routing.RemoteReplicas;
import io.sampo.cluster.collection.write.LocalUpdates;
import io.sampo.cluster.consensus.ConsensusException;
import io.sampo.cluster.consensus.MemberId;
import io.sampo.cluster.consensus.RaftGroup;
import io.sampo.cluster.consensus.RaftView;
import io.sampo.cluster.coordinator.Coordinator;
import io.sampo.cluster.coordinator.CoordinatorRelay;
import io.sampo.cluster.coordinator.CoordinatorRequest;
import io.sampo.cluster.coordinator.LogReaders;
import io.sampo.cluster.coordinator.MetadataGateway;
import io.sampo.cluster.formation.ControlPlane;
import io.sampo.cluster.formation.Heartbeat;
import io.sampo.cluster.formation.HeartbeatSender;
import io.sampo.cluster.formation.Liveness;
import io.sampo.cluster.journal.LogClient;
import io.sampo.cluster.membership.ClusterApi;
import io.sampo.cluster.membership.CollectionReport;
import io.sampo.cluster.membership.Membership;
import io.sampo.cluster.membership.PeerCluster;
import io.sampo.cluster.membership.Readiness;
import io.sampo.cluster.membership.RemovalWatch;
import io.sampo.cluster.membership.StatusService;
import io.sampo.cluster.membership.TransferWatch;
import io.sampo.cluster.metadata.LogOperation;
import io.sampo.cluster.metadata.Metadata;
import io.sampo.cluster.metadata.PeerTransport;
import io.sampo.cluster.metadata.Peers;
import io.sampo.cluster.metadata.Proposals;
import io.sampo.cluster.metadata.RemovalMark;
import io.sampo.cluster.remote.PeerFiles;
import io.sampo.cluster.remote.PeerReplicaClient;
import io.sampo.cluster.remote.PeerReplicas;
import io.sampo.cluster.telemetry.ReplicaCalls;
import io.sampo.cluster.upkeep.Issues;
import io.sampo.cluster.upkeep.PeerQuotas;
import io.sampo.cluster.upkeep.Quotas;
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
 * The metadata plane in distributed mode: networked Raft, heartbeats, membership, and the control
 * cluster that hosts the coordinator.
 */
final class ClusterPlane implements MetadataPlane {
  private static final Duration LONGEST_PROPOSAL = Duration.ofSeconds(5);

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
  private final RemovalMark removal;
  private final ReplicaCalls calls;
  private final LogReaders readers;
  private final Throttle throttle;
  private final PeerView peers;
  private final PeerReplicas remote;
  private final SelfCare care;
  private volatile boolean removed;

  /**
   * Starts all components around a running Raft group.
   *
   * @param joins the executor for join requests, which block for seconds
   */
  ClusterPlane(
      ClusterSetup setup,
      LocalNode.Settings settings,
      PeerId self,
      UUID cluster,
      RaftGroup group,
      Metadata metadata,
      PeerNetwork network,
      Liveness liveness,
      PeerTransport transport,
      RemovalMark removal,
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
    this.readers = new KnownReaders(self, metadata, network);
    this.calls = new ReplicaCalls(settings.clock(), settings.nanoTime());
    this.peers =
        new HeardPeers(
            self, group, metadata, liveness, () -> removed, settings.clock(), settings.nanoTime());
    this.remote = new PeerReplicas(network, metadata, calls);
    this.care =
        new SelfCare(
            self,
            settings,
            metadata,
            liveness,
            peers,
            command -> gateway().execute(command, LONGEST_PROPOSAL));
    network.onMessage(Service.RAFT, group::receive);
    network.onQuestion(Service.PROPOSE, body -> Proposals.serve(group, body));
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
                new LoggedFormations(group, metadata, log),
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
                () -> control.entrance().flatMap(this::address)),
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
            transport::heard,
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
    log.submit(new LogOperation.Announce(peer), LONGEST_PROPOSAL)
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
  public ReplicaCalls calls() {
    return calls;
  }

  @Override
  public ReplicaClient client(PeerId self, Executor executor) {
    return new PeerReplicaClient(network, metadata, self, executor, calls);
  }

  @Override
  public Optional<RemoteFiles> files() {
    return Optional.of(new RemoteFiles(new PeerFiles(remote), throttle));
  }

  @Override
  public Supplier<CompletionStage<Map<PeerId, PeerQuotas.Standing>>> share(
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
      Issues issues,
      PeerServices.Threads executors) {
    new PeerServices(
            network,
            metadata.catalog(),
            remote,
            client(self, executors.gathers()),
            throttle,
            new DifferingReplicas(self, issues, settings.metrics()::foundDifference),
            settings.nanoTime(),
            settings.memory())
        .start(replicas, replication, files, updates, executors);
    liveness.onStall(replication.caughtUp()::mayLack);
    liveness.onBeat(replication.partitionHealing()::look);
    replicas.readableIf(
        id ->
            liveness.isAwake(settings.nanoTime().getAsLong()) || !replication.sets().hasOthers(id));
    group.listen(
        view -> {
          if (view.condition() instanceof RaftView.Condition.Failed) {
            replication.caughtUp().mayLack();
          }
        });
  }

  @Override
  public Optional<ClusterApi> operations(
      CollectionReport report,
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
        care.start(setup.balance(), () -> status.replicaUses(LONGEST_PROPOSAL), management);
    RemovalWatch.start(group, metadata, status, settings.nanoTime(), this::leave);
    var readiness =
        Readiness.start(
            new Readiness.Dependencies(group, metadata, status, self, replicas, joined));
    return Optional.of(
        new PeerCluster(
            new PeerCluster.Dependencies(
                self,
                group,
                metadata,
                gateway,
                status,
                readiness,
                report,
                balancing,
                new TransferWatch(
                    metadata.catalog(),
                    replicas,
                    replicas(),
                    new PeerFiles(remote),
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
        .map(at -> Proposals.ask(network, at, operation, limit))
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
  private CompletionStage<Coordinator.Answer> coordinate(
      CoordinatorRequest request, Duration limit) {
    return control
        .hosted()
        .map(hosted -> request.ask(hosted.singleton(), hosted.system(), limit))
        .orElseGet(
            () -> CompletableFuture.failedFuture(new IllegalStateException("no control plane")));
  }
}
