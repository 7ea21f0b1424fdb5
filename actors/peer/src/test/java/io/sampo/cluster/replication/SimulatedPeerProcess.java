package io.sampo.cluster.replication;

import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.cluster.api.points.UpdateOptions;
import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogReplicaMetadataView;
import io.sampo.cluster.control.coordinator.MetadataCommandClient;
import io.sampo.cluster.control.coordinator.ProtocolVersionCheck;
import io.sampo.cluster.control.formation.Heartbeat;
import io.sampo.cluster.control.formation.PeerLivenessTracker;
import io.sampo.cluster.data.custody.SimulatedCustodian;
import io.sampo.cluster.data.hosting.DefaultLocalReplicaFileStore;
import io.sampo.cluster.data.hosting.InSyncReplicaProbe;
import io.sampo.cluster.data.hosting.IncarnationFence;
import io.sampo.cluster.data.hosting.ReplicaAssignmentPublisher;
import io.sampo.cluster.data.hosting.ShardFolders;
import io.sampo.cluster.data.read.ReadRetrier;
import io.sampo.cluster.data.remote.client.SimulatedShardTransport;
import io.sampo.cluster.data.remote.server.SimulatedShardServer;
import io.sampo.cluster.data.resharding.ReshardingClusterClient;
import io.sampo.cluster.data.routing.RoutingTable;
import io.sampo.cluster.data.routing.write.ReshardingWriteFence;
import io.sampo.cluster.data.routing.write.RouterDependencies;
import io.sampo.cluster.data.transfer.ReshardingPointMigrator;
import io.sampo.cluster.data.write.ShardUpdateDispatcher;
import io.sampo.cluster.raft.FakeGroup;
import io.sampo.cluster.raft.MemberId;
import io.sampo.shard.actor.ReplicaSettings;
import io.sampo.shard.hosting.ModelledDisk;
import io.sampo.shard.hosting.RegistryFixture;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.hosting.SimulatedReplicas;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.model.ReplicaEvent.OperationLogged;
import io.sampo.shard.model.ReplicaFsmState;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.WriteTag;
import io.sampo.shard.port.RemoteWriteCompletionFutures;
import io.sampo.shard.port.Replicator;
import io.sampo.shard.port.TombstonePolicy;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.shard.replication.DigestAntiEntropy;
import io.sampo.shard.replication.ReplicaClient;
import io.sampo.shard.replication.ReplicaSetReplicator;
import io.sampo.shard.replication.ReplicaSetTracker;
import io.sampo.shard.replication.ReplicationComponents;
import io.sampo.shard.replication.TombstoneRetention;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.UpdateResult;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.transfer.points.ReplicaPointStreamer;
import io.sampo.transfer.port.ShardTransferClusterClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * One process of a simulated peer, assembled from the real classes. Holds the state that a crash
 * loses.
 */
final class SimulatedPeerProcess {
  private static final Duration BEAT = Duration.ofMillis(250);
  static final Duration SILENCE = Duration.ofMillis(1500);
  private static final Duration FLUSH = Duration.ofSeconds(5);
  private static final long FILES_NANOS = 1_000_000_000;

  final VirtualProcess process;
  final Catalog catalog;
  final ReplicaRegistry registry;
  final SimulatedPeerView view;
  final ReplicaSetTracker sets;
  final MetadataCommandClient commands;
  final ShardTransferClusterClient transfers;
  final ReshardingClusterClient reshardings;
  final RoutingTable routes;
  final SimulatedReplicas replicas;
  private final SimulatedPeer peer;
  private final SimulatedCluster cluster;
  private final SplittableRandom random;
  private final PeerLivenessTracker liveness = new PeerLivenessTracker(SILENCE);
  private final SimulatedShardTransport line = new SimulatedShardTransport(new Network());
  private final ReplicationComponents replication;
  private final ShardUpdateDispatcher dispatcher;
  private final SimulatedShardServer end;
  private final SimulatedCustodian custodian;
  private final DefaultLocalReplicaFileStore files;

  /** Replica snapshots downloaded from other peers, by local path. */
  private final Map<Path, ModelledDisk.ReplicaImage> come = new HashMap<>();

  SimulatedPeerProcess(SimulatedPeer peer, SimulatedCluster cluster, SplittableRandom random) {
    this.peer = peer;
    this.cluster = cluster;
    this.random = random;
    process = new VirtualProcess(cluster.time(), random.split(), cluster::bug);
    catalog = new Catalog(peer.knows(), process);
    registry = RegistryFixture.empty(process);
    view = new SimulatedPeerView(peer, cluster, liveness);
    var committed = new CatalogReplicaMetadataView(catalog);
    sets = new ReplicaSetTracker(committed, peer.id(), !lacks(SafetyMechanism.FENCING));
    var client = client();
    commands = commands();
    replication =
        ReplicationComponents.of(
            sets,
            new ReplicationComponents.Dependencies(
                commands::declareDead,
                commands::claimLeadership,
                view,
                registry,
                client,
                () -> {},
                process,
                process));
    routes = routes();
    dispatcher = new ShardUpdateDispatcher(routes, process);
    // The modelled disks have no records, so no peer reports arrivals.
    reshardings =
        SafetyMechanism.change(
            ReshardingClusterClient.class,
            line.reshardings(catalog, commands, view, process),
            "awaitArrivals",
            (_, _) -> CompletableFuture.completedFuture(null));
    transfers = transfers();
    replicas =
        new SimulatedReplicas(
            registry,
            peer.disk(),
            new ReplicaSettings(
                FLUSH,
                Long.MAX_VALUE,
                (_, _) -> peer.isFull() ? 0 : Long.MAX_VALUE,
                (_, _) -> {},
                peer.disk(),
                new StampRecorder(new ReplicaSetReplicator(sets, client)),
                deletions(),
                peer.id(),
                peer::clock),
            replica -> liveness.isAwake(process.nanoTime()) || !sets.hasOthers(replica),
            process,
            () -> peer.hangNanos() + random.nextLong(100_000, 3_000_000),
            id ->
                catalog
                    .state()
                    .collection(id.collection())
                    .orElseThrow()
                    .epochsOf(id.shard())
                    .incarnation());
    end = end();
    var folders = new ShardFolders(Path.of("p" + peer.id()));
    files =
        new DefaultLocalReplicaFileStore(
            Path.of("frozen"),
            catalog,
            folders,
            peer.id(),
            (_, _) -> Long.MAX_VALUE,
            adopt -> replicas.adopt(adopt, come.get(adopt.frozen())));
    custodian =
        new SimulatedCustodian(
            new InSyncReplicaProbe(catalog::state, registry, departing(client), view, peer.id()),
            new ReplicaAssignmentPublisher(
                catalog, folders, peer.id(), OptimizersConfig.UNSET, replicas::want),
            process,
            id -> peer.disk().logged(id).isPresent());
  }

  /** Handles a client's update. */
  CompletionStage<UpdateResult> write(UpdateRequest request, UpdateOptions options) {
    return CompletableFuture.completedFuture("c")
        .thenApply(routes::of)
        .thenCompose(target -> dispatcher.write(target, target.writers(null), request, options));
  }

  /** Handles a client's read by id. */
  CompletionStage<List<PointRecord>> retrieve(PointId id) {
    var read = new ShardReadRequest.Retrieve(List.of(id), PayloadSelector.ALL, VectorSelector.NONE);
    return new ReadRetrier(routes, view, process)
        .read(
            "c",
            () ->
                routes
                    .of("c")
                    .holders(null, Set.of(id))
                    .keySet()
                    .iterator()
                    .next()
                    .router()
                    .retryingView(ReadOptions.DEFAULT.forReadById())
                    .read(read, noDeadline()));
  }

  /** Deadlines are in real time, which must not affect a run. */
  static Deadline noDeadline() {
    return Deadline.in("Read", Duration.ofDays(1));
  }

  private SimulatedShardServer end() {
    var feed = new ReplicaPointStreamer(registry, process::nanoTime, process);
    var mover = new ReshardingPointMigrator(catalog, feed, routes, registry, process::nanoTime);
    return new SimulatedShardServer(
        registry,
        catalog,
        replication,
        process,
        routes,
        mover,
        this::takeFiles,
        !lacks(SafetyMechanism.JOIN));
  }

  private boolean lacks(SafetyMechanism guard) {
    return cluster.lacks(guard);
  }

  private ReplicaClient client() {
    var client = line.client(catalog, peer.id());
    if (lacks(SafetyMechanism.WITHDRAWAL)) {
      return SafetyMechanism.change(
          ReplicaClient.class,
          client,
          "withdraw",
          (_, _) -> CompletableFuture.completedFuture(null));
    }
    return lacks(SafetyMechanism.CLAIM)
        ? SafetyMechanism.change(
            ReplicaClient.class,
            client,
            "missing",
            (ask, _) -> unclaimed((CompletionStage<?>) ask.get()))
        : client;
  }

  private static CompletionStage<?> unclaimed(CompletionStage<?> offered) {
    return offered.thenApply(offer -> {
      var delta = (ReplicaClient.DeltaResponse) offer;
      return new ReplicaClient.DeltaResponse(delta.missing(), Optional.empty(), delta.index());
    });
  }

  private MetadataCommandClient commands() {
    return new MetadataCommandClient(
        new FakeGroup(FakeGroup.leading(peer.member()))
            .see(() -> FakeGroup.following(peer.member(), cluster.consensus().leaderOf(peer))),
        (request, limit) -> cluster.consensus().ask(peer, request, limit),
        ProtocolVersionCheck.alone(),
        catalog,
        peer.id(),
        peer::clock,
        peer::newId,
        process);
  }

  private RoutingTable routes() {
    return new RoutingTable(
        catalog,
        new RouterDependencies(
            registry::find,
            line.replicas(),
            sets,
            lacks(SafetyMechanism.HANDOVER) ? endless() : view,
            _ -> false,
            replication.writeLeader(),
            replication.verifier(),
            replication.deactivation(),
            new ReshardingWriteFence(catalog),
            _ -> {},
            process));
  }

  /**
   * Returns a view in which deadlines set by other peers never expire, so a forwarded write can
   * start arbitrarily late.
   */
  private ClusterMembershipView endless() {
    return SafetyMechanism.change(
        ClusterMembershipView.class,
        view,
        "hasPassed",
        (ask, arguments) -> arguments.getLast().equals(peer.id()) && (boolean) ask.get());
  }

  private ShardTransferClusterClient transfers() {
    var whole = line.transfers(catalog, commands, view, process);
    var step =
        lacks(SafetyMechanism.KNOWN)
            ? "awaitActiveReplicas"
            : lacks(SafetyMechanism.GIVE_BACK) ? "recoverTargetWrites" : "";
    return step.isEmpty()
        ? whole
        : SafetyMechanism.change(
            ShardTransferClusterClient.class,
            whole,
            step,
            (_, _) -> CompletableFuture.completedFuture(null));
  }

  private TombstonePolicy deletions() {
    return lacks(SafetyMechanism.TOMBSTONES) ? (_, _) -> Long.MAX_VALUE : tombstones();
  }

  TombstoneRetention tombstones() {
    return replication.tombstones();
  }

  /** Without the mechanism, a dropped replica believes at once that others have its writes. */
  private ReplicaClient departing(ReplicaClient client) {
    return lacks(SafetyMechanism.DEPARTURE)
        ? SafetyMechanism.change(
            ReplicaClient.class,
            client,
            "requestCatchUp",
            (_, _) -> CompletableFuture.completedFuture(true))
        : client;
  }

  void start() {
    IncarnationFence.start(catalog, registry, peer.id());
    new DigestAntiEntropy(
            new DigestAntiEntropy.Dependencies(
                registry,
                sets,
                line.client(catalog, peer.id()),
                (other, replica, _) -> line.digest(other, replica),
                new DigestMismatchCheck(),
                process,
                process))
        .start();
    if (!lacks(SafetyMechanism.STALL)) {
      liveness.onStall(process, replication.caughtUp()::markAllStale);
    }
    if (!lacks(SafetyMechanism.PARTITION_HEALING)) {
      liveness.onBeat(replication.partitionHealing()::check);
    }
    if (lacks(SafetyMechanism.CAUGHT_UP_CHECK)) {
      registry.onOpened(
          id -> registry.find(id).ifPresent(found -> found.freshness().markCaughtUp()));
    }
    replication.caughtUp().start();
    if (lacks(SafetyMechanism.LACKING)) {
      registry.onMissedWrite(
          id -> registry.find(id).ifPresent(found -> found.freshness().markCaughtUp()));
    }
    replication.deactivation().start();
    if (!lacks(SafetyMechanism.ANTI_ENTROPY)) {
      replication.antiEntropy().start();
    }
    catalog.listen(custodian::follow);
    custodian.follow(catalog.state());
    beat();
    process.repeat(BEAT, process, this::beat);
    process.repeat(Duration.ofSeconds(1), process, this::giveUpOutdated);
  }

  /** Marks set-aside replicas Dead, modelling {@code LocalReplicaTransitionPlanner}. */
  private void giveUpOutdated() {
    for (var entry : catalog.state().collections().values()) {
      for (var shard : entry.shardIds()) {
        if (registry.isSuperseded(entry.replica(shard))
            && entry.stateAt(peer.id(), shard).filter(ReplicaState::isActive).isPresent()
            && entry.hasInSyncReplicaElsewhere(peer.id(), shard, List.of())) {
          commands.execute(
              new CatalogCommand.SetReplicaStates(
                  entry.uuid(), List.of(shard), peer.id(), ReplicaState.ACTIVE, ReplicaState.DEAD),
              Duration.ofSeconds(5));
        }
      }
    }
  }

  private void beat() {
    liveness.tick(process.nanoTime());
    var heartbeat =
        new Heartbeat(
            peer.member(),
            peer.clock().toEpochMilli(),
            0,
            cluster.consensus().leaderOf(peer).isPresent(),
            catalog.state().index(),
            Optional.empty(),
            view.report());
    for (var other : cluster.peers()) {
      if (other != peer) {
        cluster.network().send(peer, other, () -> other.life().hear(heartbeat));
      }
    }
  }

  private void hear(Heartbeat heartbeat) {
    liveness.recordHeartbeat(heartbeat, process.nanoTime(), peer.clock().toEpochMilli());
  }

  /** Handles a full disk, on which neither metadata nor operations can be persisted. */
  void cannotLog() {
    if (!lacks(SafetyMechanism.LACKING)) {
      replication.caughtUp().markAllStale();
    }
  }

  /** Returns the time since the peer's last heartbeat, for use by the coordinator. */
  Optional<Duration> silence(PeerId other) {
    long now = process.nanoTime();
    return other.equals(peer.id())
        ? Optional.of(Duration.ZERO)
        : Optional.of(MemberId.of(other, 0))
            .filter(_ -> view.allows(PeerUse.HOLD, other))
            .flatMap(member -> liveness.age(member, now));
  }

  private boolean isFilled(ReplicaId replica) {
    return lacks(SafetyMechanism.FILLED) || files.isTransferTarget(replica);
  }

  /**
   * Copies a replica from the source peer, modelling {@link
   * io.sampo.transfer.files.ReplicaFileCopier}.
   */
  CompletionStage<Void> takeFiles(PeerId source, ReplicaId replica) {
    if (!isFilled(replica)) {
      return CompletableFuture.failedFuture(new IllegalStateException("it is not filled"));
    }
    return cluster
        .network()
        .ask(
            peer,
            cluster.peer(source),
            1,
            other -> List.of(other.life().replicas.freeze(replica)),
            30 * FILES_NANOS)
        .getFirst()
        .thenCompose(frozen -> {
          var name = Path.of("incoming-" + come.size());
          come.put(name, frozen);
          return process
              .pause(Duration.ofNanos(random.nextLong(FILES_NANOS)))
              .thenCompose(_ -> files.adopt(replica, name, () -> isFilled(replica)));
        });
  }

  /** Delivers requests to the current process of the target peer. */
  private final class Network implements SimulatedShardTransport.Network {
    @Override
    public <T> List<CompletableFuture<T>> ask(
        PeerId to,
        int responses,
        Function<SimulatedShardServer, List<CompletionStage<T>>> work,
        Duration limit,
        Duration maxSilence,
        boolean needsDisk) {
      return cluster
          .network()
          .ask(
              peer,
              cluster.peer(to),
              responses,
              other -> work.apply(other.life().end),
              limit.toNanos(),
              maxSilence.toNanos(),
              needsDisk);
    }
  }

  /**
   * Checks reported digest mismatches. Simulated disks never corrupt data, so replicas with the
   * same operations must hold the same points. A write between two digest reads can cause a
   * harmless false mismatch.
   */
  private final class DigestMismatchCheck implements DigestAntiEntropy.Listener {
    @Override
    public void differs(ReplicaId replica, PeerId other) {
      var theirs = cluster.peer(other).disk().logged(replica).map(ReplicaFsmState::versionVector);
      if (peer.disk().logged(replica).map(ReplicaFsmState::versionVector).equals(theirs)
          && !peer.disk().points(replica).equals(cluster.peer(other).disk().points(replica))) {
        cluster.bug(
            new AssertionError(
                "SameOperationsSamePoints: replicas on peers %s and %s differ"
                    .formatted(peer.id(), other)));
      }
    }

    @Override
    public void agrees(ReplicaId replica, PeerId other) {}
  }

  /** A replicator wrapper that reports the stamps assigned to writes. */
  private final class StampRecorder implements Replicator {
    private final Replicator copying;

    StampRecorder(Replicator copying) {
      this.copying = copying;
    }

    @Override
    public List<List<RemoteWriteCompletionFutures>> send(
        ReplicaId replica, List<OperationLogged> operations, boolean await) {
      operations.forEach(taken -> cluster.stamped(replica, taken));
      return copying.send(
          replica,
          lacks(SafetyMechanism.RECEIPTS) ? withoutReceipts(operations) : operations,
          await);
    }

    private static List<OperationLogged> withoutReceipts(List<OperationLogged> operations) {
      return operations.stream()
          .map(taken ->
              new OperationLogged(
                  taken.operation(),
                  taken.stamp(),
                  taken.update(),
                  new WriteTag(taken.tag().epoch(), List.of())))
          .toList();
    }
  }
}
