package io.sampo.cluster.peer;

import io.sampo.cluster.api.settings.ClusterKeys;
import io.sampo.cluster.control.formation.PeerLivenessTracker;
import io.sampo.cluster.control.membership.JoinClient;
import io.sampo.cluster.control.metadata.ClusterState;
import io.sampo.cluster.control.metadata.ClusterStateHolder;
import io.sampo.cluster.control.metadata.DisabledRaftGroup;
import io.sampo.cluster.control.metadata.JoiningPeerInitialState;
import io.sampo.cluster.control.metadata.MetadataRaftGroupFactory;
import io.sampo.cluster.control.metadata.MetadataStateMachine;
import io.sampo.cluster.control.metadata.MetadataStore;
import io.sampo.cluster.control.metadata.PeerRaftTransport;
import io.sampo.cluster.control.metadata.PeerRegistry;
import io.sampo.cluster.control.metadata.PeerRemovedMarkerFile;
import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.raft.RaftSettings;
import io.sampo.cluster.raft.RaftStartMode;
import io.sampo.cluster.raft.RaftStoreInitializer;
import io.sampo.cluster.raft.RaftTransport;
import io.sampo.cluster.wire.PeerAddress;
import io.sampo.cluster.wire.PeerClient;
import io.sampo.cluster.wire.PeerDirectory;
import io.sampo.cluster.wire.PeerNetwork;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import io.sampo.storage.keyvalue.LevelDbStore;
import io.sampo.storage.model.PeerId;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts a node's Raft member by resuming from disk, bootstrapping a new group or joining an
 * existing one. Blocks while it contacts other peers.
 */
final class MetadataBootstrap {
  private static final Logger LOG = LoggerFactory.getLogger(MetadataBootstrap.class);

  /** Timeout for announcing a changed address to other peers, the same as in Qdrant. */
  private static final Duration ADDRESS_CHANGE_TIMEOUT = Duration.ofSeconds(7);

  /** Raft settings for a standalone node, where the leader timeout is irrelevant. */
  private static final RaftSettings SINGLE = new RaftSettings(Duration.ofSeconds(2), 128);

  private final ActorSystem<?> system;
  private final LocalNode.Settings settings;
  private final PeerId self;
  private final Path folder;
  private final Disk disk;
  private final PeerRemovedMarkerFile removal;
  private final StaleShardArchiver formerData;
  private final ClusterStateHolder metadata;

  private MetadataBootstrap(
      ActorSystem<?> system, LocalNode.Settings settings, PeerId self, Disk disk) {
    this.system = system;
    this.settings = settings;
    this.self = self;
    this.folder = folder(settings.storagePath());
    this.disk = disk;
    this.metadata = new ClusterStateHolder(ClusterState.EMPTY, settings.scheduler());
    this.removal = new PeerRemovedMarkerFile(disk, settings.storagePath().resolve("removed"));
    this.formerData = new StaleShardArchiver(disk, settings.storagePath());
  }

  private static Path folder(Path storagePath) {
    return storagePath.resolve("raft");
  }

  static Optional<LocalNode.StoredRaftState> held(Path storagePath) {
    var folder = folder(storagePath);
    if (!LocalDisk.INSTANCE.exists(folder)) {
      return Optional.empty();
    }
    try (var store = LevelDbStore.open(folder)) {
      return RaftStoreInitializer.storedMember(store)
          .map(member ->
              new LocalNode.StoredRaftState(new MetadataStore(store).peers().uriOf(member.self())));
    }
  }

  /**
   * Starts Raft, and returns the node that {@code assemble} builds on it. Throws a {@link
   * ClusterJoinException}, or a {@code StorageException} if the log is corrupt.
   */
  static LocalNode start(
      ActorSystem<?> system,
      LocalNode.Settings settings,
      PeerId self,
      Disk disk,
      NodeExecutors executors,
      Function<MetadataServices, LocalNode> assemble) {
    var boot = new MetadataBootstrap(system, settings, self, disk);
    return settings.cluster().isPresent()
        ? boot.clustered(settings.cluster().get(), executors, assemble)
        : assemble.apply(boot.single());
  }

  private MetadataServices single() {
    if (held().isPresent()) {
      onlyMember();
    }
    RaftStartMode start = held().<RaftStartMode>map(held -> held).orElseGet(this::first);
    stored();
    var group =
        MetadataRaftGroupFactory.start(
            folder, start, SINGLE, new NoTransport(), metadata, settings.metrics().raft());
    return StandaloneMetadataServices.start(system, settings, self, group, metadata);
  }

  /** Shrinks the Raft group to this peer if a former cluster member is started standalone. */
  private void onlyMember() {
    try (var store = LevelDbStore.open(folder)) {
      var state = new MetadataStateMachine(store, metadata);
      var peers = metadata.state().peers();
      if (peers.known().size() > 1) {
        LOG.warn(
            "This peer belonged to a cluster but was started standalone; continuing with its local metadata");
        startEmpty(store, state, peers);
      }
    }
  }

  private void startEmpty(LevelDbStore store, MetadataStateMachine state, PeerRegistry peers) {
    var next = MemberId.of(self, peers.nextIncarnation(self));
    state.replace(metadata.state().with(peers.only(next)));
    RaftStoreInitializer.reinit(store, next, settings.uuids().get(), state);
  }

  private LocalNode clustered(
      DistributedModeSettings setup,
      NodeExecutors executors,
      Function<MetadataServices, LocalNode> assemble) {
    PeerAuthActivator.start(
        setup.network().auth(), self, metadata, disk, settings.storagePath(), executors.joins());
    var network =
        PeerNetwork.start(
            setup.network(), settings.get(ClusterKeys.SILENCE_LIMIT), settings.nanoTime());
    try {
      return clustered(setup, network, executors, assemble);
    } catch (RuntimeException e) {
      network.close();
      throw e;
    }
  }

  private LocalNode clustered(
      DistributedModeSettings setup,
      PeerNetwork network,
      NodeExecutors executors,
      Function<MetadataServices, LocalNode> assemble) {
    var liveness = new PeerLivenessTracker(settings.get(ClusterKeys.SILENCE_LIMIT));
    liveness.onBeat(new ClockSkewLogger(liveness.clocks(), settings.clock(), settings.nanoTime()));
    var admitted =
        setup.bootstrap().flatMap(at -> joinIfNeeded(setup, PeerAddress.of(at), network));
    var joined = admitted.isPresent();
    if (!joined && setup.reinit()) {
      reinit();
    }
    formerData.warn();
    RaftStartMode start = admitted.or(this::held).orElseGet(this::first);
    stored();
    network.identify(start.cluster(), start.self().value());
    var transport =
        new PeerRaftTransport(network, metadata, liveness, settings.clock(), settings.nanoTime());
    var group =
        removal.isSet()
            ? new DisabledRaftGroup(start.self(), settings.scheduler().nanoTime())
            : MetadataRaftGroupFactory.start(
                folder,
                start,
                new RaftSettings(
                    settings.get(ClusterKeys.SILENCE_LIMIT),
                    Math.toIntExact(settings.get(ClusterKeys.COMPACT_WAL_ENTRIES))),
                transport,
                metadata,
                settings.metrics().raft());
    var plane =
        new ClusterMetadataServices(
            setup,
            settings,
            self,
            start.cluster(),
            group,
            metadata,
            network,
            liveness,
            transport,
            removal,
            joined,
            executors);
    boolean hasMoved = register(setup, start.self(), plane);
    var node = assemble.apply(plane);
    if (hasMoved) {
      // Taking a dead peer's address needs the coordinator, so the control cluster starts first.
      move(setup, start.self(), network);
    }
    return node;
  }

  private Optional<RaftStartMode.Restored> held() {
    try (var store = LevelDbStore.open(folder)) {
      return RaftStoreInitializer.storedMember(store);
    }
  }

  /** Publishes the stored metadata before Raft starts. */
  private void stored() {
    try (var store = LevelDbStore.open(folder)) {
      var state = new MetadataStateMachine(store, metadata);
      LOG.info("Loaded metadata up to Raft log index {}", state.applied());
    } catch (UncheckedIOException e) {
      throw new StorageException(new StorageFailure.Corrupt(folder, 0, e.toString()), e);
    }
  }

  /**
   * Returns the start mode that bootstraps a new Raft group. Fails if collection data exists on
   * disk, because data without Raft state means that the metadata was lost.
   */
  private RaftStartMode first() {
    var collections = settings.storagePath().resolve("collections");
    if (disk.exists(collections) && !disk.list(collections).isEmpty()) {
      throw new StorageException(
          new StorageFailure.Lost(folder, "there are collections, and no metadata of them"));
    }
    return new RaftStartMode.Bootstrap(MemberId.of(self, 0), settings.uuids().get());
  }

  private void reinit() {
    removal.clear();
    try (var store = LevelDbStore.open(folder)) {
      if (RaftStoreInitializer.storedMember(store).isPresent()) {
        LOG.warn("Reinitializing as a single-peer cluster with the local metadata");
        var state = new MetadataStateMachine(store, metadata);
        startEmpty(store, state, metadata.state().peers());
      }
    }
  }

  /**
   * Joins the cluster and returns the Raft start mode. Returns empty without joining if this peer
   * is already a member and {@code --reinit} is not set. The disk is changed only after the cluster
   * has accepted the peer.
   */
  private Optional<RaftStartMode> joinIfNeeded(
      DistributedModeSettings setup, PeerAddress bootstrap, PeerNetwork network) {
    var joining = joinClient(network);
    var held = held();
    var removed = held.filter(before -> wasRemoved(before.self(), bootstrap, joining));
    if (removed.isPresent()) {
      LOG.warn("This peer was removed from its cluster; rejoining as a new member");
    } else if (held.isPresent() && setup.reinit()) {
      LOG.warn("Discarding the local Raft state and rejoining the cluster");
    } else if (held.isPresent()) {
      return Optional.empty();
    }
    var admitted = join(setup, bootstrap, joining);
    // If the cluster id is unchanged, this peer's replicas were dropped when it was removed. If the
    // id differs, another peer ran --reinit, and the replicas may still be assigned.
    boolean lostReplicas =
        removed.filter(before -> before.cluster().equals(admitted.cluster())).isPresent();
    if (!admitted.hasReplicas().orElse(!lostReplicas)) {
      formerData.setAside();
    }
    try (var store = LevelDbStore.open(folder)) {
      RaftStoreInitializer.forget(store);
      new MetadataStore(store)
          .admit(new JoiningPeerInitialState(admitted.member().value(), admitted.peers()));
    }
    removal.clear();
    return Optional.of(
        new RaftStartMode.Joiner(admitted.member(), admitted.cluster(), admitted.leader()));
  }

  private boolean wasRemoved(MemberId member, PeerAddress bootstrap, JoinClient joining) {
    PeerRegistry peers;
    try (var store = LevelDbStore.open(folder)) {
      peers = new MetadataStore(store).peers();
    }
    var asked = new LinkedHashSet<>(others(peers));
    asked.add(bootstrap);
    return removal.isSet() || peers.wasRemoved(member) || joining.wasRemoved(member, asked);
  }

  private JoinClient.Admitted join(
      DistributedModeSettings setup, PeerAddress bootstrap, JoinClient joining) {
    LOG.info(
        "Joining the cluster through bootstrap peer {}, with a timeout of {} s",
        bootstrap,
        settings.get(ClusterKeys.BOOTSTRAP_TIMEOUT).toSeconds());
    try {
      return joining.join(
          self,
          setup.uri(),
          setup.version(),
          null,
          settings.uuids().get(),
          List.of(bootstrap),
          settings.get(ClusterKeys.BOOTSTRAP_TIMEOUT));
    } catch (JoinClient.JoinFailedException e) {
      throw new ClusterJoinException(String.valueOf(e.getMessage()));
    }
  }

  private List<PeerAddress> others(PeerRegistry peers) {
    return peers.known().values().stream()
        .filter(peer -> !peer.memberId().peer().equals(self))
        .map(peer -> PeerAddress.of(peer.uri()))
        .toList();
  }

  /** Registers the only peer of a cluster. Returns true if others must learn a new address. */
  private boolean register(
      DistributedModeSettings setup, MemberId member, ClusterMetadataServices plane) {
    var peers = metadata.state().peers();
    var known = peers.of(self);
    if (removal.isSet()
        || known
            .filter(at -> at.uri().equals(setup.uri()) && at.version().equals(setup.version()))
            .isPresent()) {
      return false;
    }
    if (others(peers).isEmpty()) {
      plane.announce(
          new PeerRegistry.Peer(
              member.value(), setup.uri(), setup.version(), settings.uuids().get()));
      return false;
    }
    // Nothing depends on a changed version, and the next join updates it.
    return known.filter(at -> at.uri().equals(setup.uri())).isEmpty();
  }

  /** Announces this peer's new address to the others. */
  private void move(DistributedModeSettings setup, MemberId member, PeerNetwork network) {
    try {
      joinClient(network)
          .join(
              self,
              setup.uri(),
              setup.version(),
              member,
              settings.uuids().get(),
              others(metadata.state().peers()),
              ADDRESS_CHANGE_TIMEOUT);
    } catch (JoinClient.JoinFailedException e) {
      if (metadata.state().peers().wasRemoved(member)) {
        // The previous run stopped before it could record this peer's removal.
        removal.set();
      }
      throw new ClusterJoinException(String.valueOf(e.getMessage()));
    }
  }

  /** The transport of a single-member group, which sends nothing. */
  private static final class NoTransport implements RaftTransport {
    @Override
    public void send(MemberId to, byte[] message) {}

    @Override
    public boolean isReachable(MemberId member) {
      return false;
    }
  }

  private JoinClient joinClient(PeerNetwork network) {
    return new JoinClient(
        PeerClient.over(network, PeerDirectory.empty(self), Runnable::run), settings.nanoTime());
  }
}
