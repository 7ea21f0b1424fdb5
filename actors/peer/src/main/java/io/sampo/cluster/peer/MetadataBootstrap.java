package io.sampo.cluster.peer;

import io.sampo.cluster.api.settings.ClusterKeys;
import io.sampo.cluster.control.formation.PeerLivenessTracker;
import io.sampo.cluster.control.membership.JoinClient;
import io.sampo.cluster.control.membership.PeerRaftTransport;
import io.sampo.cluster.control.metadata.ClusterStateHolder;
import io.sampo.cluster.control.metadata.DisabledRaftGroup;
import io.sampo.cluster.control.metadata.MetadataStateMachine;
import io.sampo.cluster.control.metadata.PeerRegistry;
import io.sampo.cluster.control.metadata.StoredMembership;
import io.sampo.cluster.control.start.PeerSurvey;
import io.sampo.cluster.control.start.StartFlags;
import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.raft.MicroRaftGroup;
import io.sampo.cluster.raft.RaftGroup;
import io.sampo.cluster.raft.RaftGroupDependencies;
import io.sampo.cluster.raft.RaftSettings;
import io.sampo.cluster.raft.RaftStartMode;
import io.sampo.cluster.raft.RaftThread;
import io.sampo.cluster.raft.RaftTransport;
import io.sampo.cluster.wire.NetworkSettings;
import io.sampo.cluster.wire.PeerClient;
import io.sampo.cluster.wire.PeerDirectory;
import io.sampo.cluster.wire.PeerNetwork;
import io.sampo.storage.io.Disk;
import io.sampo.storage.model.PeerId;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Deque;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.BiFunction;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts a node's peer network and Raft member, with the membership that {@link MembershipStarter}
 * prepares. Blocks while that contacts other peers.
 */
final class MetadataBootstrap {
  private static final Logger LOG = LoggerFactory.getLogger(MetadataBootstrap.class);

  /** Raft settings for a standalone node, where the leader timeout is irrelevant. */
  private static final RaftSettings SINGLE = new RaftSettings(Duration.ofSeconds(2), 128);

  private final LocalNodeSettings settings;
  private final PeerVolume volume;
  private final MembershipStarter starter;
  private final MetadataFiles files;

  /** What stops the parts that have been started, until the node has opened its shards. */
  private final Deque<Runnable> stops = new ConcurrentLinkedDeque<>();

  private MetadataBootstrap(LocalNodeSettings settings, Disk disk) {
    this.settings = settings;
    this.volume = new PeerVolume(disk, settings.storagePath(), settings.scheduler());
    var flags =
        settings.cluster().map(DistributedModeSettings::flags).orElse(StartFlags.STANDALONE);
    var stored =
        settings
            .cluster()
            .map(DistributedModeSettings::volume)
            .orElseGet(() -> PeerVolume.read(disk, settings.storagePath()));
    this.starter = new MembershipStarter(settings, volume, stored, flags);
    this.files = new MetadataFiles(volume);
    stored.repairs().forEach(files::report);
    stored.loss().ifPresent(loss -> loss.damage().forEach(files::report));
  }

  /**
   * Starts Raft, and returns the node that {@code assemble} builds on it. Throws a {@link
   * ClusterJoinException}, or a {@code LostStoreException} if the metadata are lost.
   */
  static LocalNode start(
      ActorSystem<?> system,
      LocalNodeSettings settings,
      Disk disk,
      NodeExecutors executors,
      BiFunction<PeerId, MetadataServices, LocalNode> assemble) {
    var boot = new MetadataBootstrap(settings, disk);
    boot.stops.push(executors::stop);
    // The caller of a start that fails gets no node, so it can only end the actor system.
    var stops = boot.stops;
    system.classicSystem().registerOnTermination(() -> stops.forEach(Runnable::run));
    var node =
        settings.cluster().isPresent()
            ? boot.clustered(settings.cluster().get(), executors, assemble)
            : assemble.apply(boot.starter.self(), boot.single(system, executors));
    node.dataPlane().scrubber.add(boot.volume.raftFolder(), boot.files);
    boot.files.reportTo(node.dataPlane().damagedFiles::add);
    node.loaded().whenComplete((_, _) -> stops.clear());
    return node;
  }

  private MetadataServices single(ActorSystem<?> system, NodeExecutors executors) {
    var membership = startStandalone().membership();
    var metadata = publish(membership, executors);
    var group = startRaft(membership, SINGLE, new NoTransport(), metadata);
    return StandaloneMetadataServices.start(
        system,
        settings,
        starter.self(),
        membership.lineage(),
        group,
        metadata,
        newHealth(executors));
  }

  private LocalHealth newHealth(NodeExecutors executors) {
    return new LocalHealth(settings, volume.disk(), executors.probes());
  }

  /** A member of a cluster first finds out whether that runs, over a network of its own. */
  private MembershipStarter.Started startStandalone() {
    if (!starter.isMember()) {
      return starter.start(Optional.empty());
    }
    try (var network = startNetwork(settings.surveyNetwork().get())) {
      return starter.start(Optional.of(contacts(network, "")));
    }
  }

  private PeerNetwork startNetwork(NetworkSettings network) {
    return PeerNetwork.start(network, settings.get(ClusterKeys.SILENCE_LIMIT), settings.nanoTime());
  }

  private MembershipStarter.Contacts contacts(PeerNetwork network, String version) {
    var client = PeerClient.over(network, PeerDirectory.empty(starter.self()), Runnable::run);
    return new MembershipStarter.Contacts(
        new PeerSurvey(network, client), new JoinClient(client, settings.nanoTime()), version);
  }

  private ClusterStateHolder publish(StoredMembership membership, NodeExecutors executors) {
    LOG.info(
        "Starting as member {} of cluster {}, with metadata at position {}",
        membership.member(),
        membership.cluster(),
        membership.index());
    var metadata = new ClusterStateHolder(membership.state(), settings.scheduler());
    files.follow(membership, metadata, executors.chores());
    return metadata;
  }

  private RaftGroup startRaft(
      StoredMembership membership,
      RaftSettings raft,
      RaftTransport transport,
      ClusterStateHolder metadata) {
    var dependencies =
        new RaftGroupDependencies(
            files::openStore,
            store -> new MetadataStateMachine(store, metadata),
            transport,
            RaftThread.named("sampo-raft"),
            new Random(membership.member().value()),
            new SecureRandom()::nextLong,
            settings.metrics().raft);
    var start = new RaftStartMode.Restored(membership.member(), membership.cluster());
    var group = MicroRaftGroup.start(start, raft, dependencies);
    stops.push(() -> group.stop().toCompletableFuture().join());
    return group;
  }

  private LocalNode clustered(
      DistributedModeSettings setup,
      NodeExecutors executors,
      BiFunction<PeerId, MetadataServices, LocalNode> assemble) {
    PeerAuthActivator.restore(setup.network().auth(), volume.disk(), volume.storage());
    var network = startNetwork(setup.network());
    try {
      return assemble.apply(starter.self(), clustered(setup, network, executors));
    } catch (RuntimeException e) {
      network.close();
      throw e;
    }
  }

  private MetadataServices clustered(
      DistributedModeSettings setup, PeerNetwork network, NodeExecutors executors) {
    var liveness = new PeerLivenessTracker(settings.get(ClusterKeys.SILENCE_LIMIT));
    var contacts = contacts(network, setup.version());
    var started = starter.start(Optional.of(contacts));
    var membership = started.membership();

    var metadata = publish(membership, executors);
    PeerAuthActivator.start(
        setup.network().auth(),
        starter.self(),
        metadata,
        volume.disk(),
        volume.storage(),
        executors.joins());
    network.identify(membership.cluster(), membership.member().value());
    var transport =
        new PeerRaftTransport(network, metadata, liveness, settings.clock(), settings.nanoTime());
    var raft =
        new RaftSettings(
            settings.get(ClusterKeys.SILENCE_LIMIT),
            Math.toIntExact(settings.get(ClusterKeys.COMPACT_WAL_ENTRIES)));
    boolean isRemoved = volume.removal().isSet();
    var group =
        isRemoved
            ? new DisabledRaftGroup(membership.member(), settings.scheduler().nanoTime())
            : startRaft(membership, raft, transport, metadata);
    var services =
        new ClusterMetadataServices(
            new MemberParts(
                setup,
                settings,
                started,
                contacts,
                group,
                metadata,
                network,
                liveness,
                transport,
                volume.removal(),
                newHealth(executors),
                executors));
    stops.push(() -> services.stop().toCompletableFuture().join());
    if (!isRemoved && membership.isSole()) {
      register(setup, membership, services);
    }
    return services;
  }

  /** Registers the only peer of a cluster, unless its URI and version are unchanged. */
  private void register(
      DistributedModeSettings setup,
      StoredMembership membership,
      ClusterMetadataServices services) {
    var known = membership.state().peers().of(starter.self());
    if (known
        .filter(peer -> peer.uri().equals(setup.uri()) && peer.version().equals(setup.version()))
        .isEmpty()) {
      services.announce(
          new PeerRegistry.Peer(
              membership.member().value(), setup.uri(), setup.version(), settings.uuids().get()));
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
}
