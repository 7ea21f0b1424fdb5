package io.sampo.cluster.control.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogStateMachine;
import io.sampo.cluster.control.metadata.ClusterState;
import io.sampo.cluster.control.metadata.ClusterStateHolder;
import io.sampo.cluster.control.metadata.MemoryStore;
import io.sampo.cluster.control.metadata.MetadataStateMachine;
import io.sampo.cluster.control.metadata.PeerRegistry;
import io.sampo.cluster.control.metadata.RaftLogEntryCodec;
import io.sampo.cluster.control.metadata.RaftLogOperation;
import io.sampo.cluster.raft.FakeGroup;
import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.raft.RaftMemberStatus;
import io.sampo.cluster.raft.RaftMemberStatus.Condition;
import io.sampo.cluster.wire.PeerAddress;
import io.sampo.cluster.wire.PeerClient;
import io.sampo.cluster.wire.PeerDirectory;
import io.sampo.cluster.wire.TestPeer;
import io.sampo.runtime.Scheduler;
import io.sampo.runtime.SystemScheduler;
import io.sampo.shard.hosting.RegistryFixture;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.model.PeerHealth;
import io.sampo.storage.io.DiskBudget;
import io.sampo.storage.model.PeerId;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/** A test peer that serves a status chosen by the test over the network. */
final class StatusTestPeer implements AutoCloseable {
  static final Instant NOW = Instant.ofEpochSecond(1_000_000);
  static final String VERSION = "1.19.0";

  private static final UUID WRITER = new UUID(2, 2);

  final StubPeers peers;

  /** The peers that reject this one. */
  final Set<PeerId> rejecting = ConcurrentHashMap.newKeySet();

  private final TestPeer network = TestPeer.start();
  private final ClusterStateHolder metadata =
      new ClusterStateHolder(ClusterState.EMPTY, SystemScheduler.INSTANCE);
  private final MetadataStateMachine state = new MetadataStateMachine(new MemoryStore(), metadata);
  private final ReplicaRegistry replicas = RegistryFixture.empty();
  private final MemberId self;
  private final FakeGroup group;
  private final PeerStatusService status;
  private volatile RaftMemberStatus view;
  private long index;

  /** Creates a peer with an empty peer list. */
  StatusTestPeer(MemberId self, RaftMemberStatus view) {
    this.self = self;
    this.peers = new StubPeers(self.peer(), PeerHealth.HEALTHY);
    network.as(self.value()).network().follow(metadata.addresses());
    this.view = view;
    this.group = new FakeGroup(view).see(() -> this.view);
    this.status =
        new PeerStatusService(
            new PeerStatusService.Dependencies(
                group,
                metadata,
                PeerClient.over(
                    network.network(),
                    new PeerDirectory(
                        self.peer(),
                        List::of,
                        _ -> true,
                        peer -> metadata.state().peers().of(peer).map(PeerRegistry.Peer::member)),
                    Runnable::run),
                self.peer(),
                VERSION,
                DiskBudget.UNLIMITED,
                InstantSource.fixed(NOW),
                () -> 0));
    status.serve(replicas, Runnable::run);
  }

  void see(RaftMemberStatus next) {
    view = next;
  }

  RaftMemberStatus view() {
    return view;
  }

  PeerStatusService status() {
    return status;
  }

  PeerAddress address() {
    return network.address();
  }

  /** Adds the member to this peer's peer list. */
  void knows(MemberId member, PeerAddress at) {
    apply(
        new RaftLogOperation.Announce(
            new PeerRegistry.Peer(
                member.value(), "http://" + at, VERSION, new UUID(1, member.value()))));
  }

  void knowsItself() {
    knows(self, address());
  }

  /** Applies the command to this peer's metadata, as if the coordinator had committed it. */
  void executes(CatalogCommand command) {
    apply(new RaftLogOperation.Acquire(null, WRITER));
    var change =
        CatalogStateMachine.decide(metadata.catalog().state(), command, Long.MAX_VALUE)
            .change(WRITER);
    var head = metadata.state().journal();
    apply(
        new RaftLogOperation.Append(head.fencingToken(), WRITER, head.sequence(), List.of(change)));
    assertThat(metadata.state().journal().sequence()).isGreaterThan(head.sequence());
  }

  private void apply(RaftLogOperation operation) {
    state.apply(++index, RaftLogEntryCodec.write(operation));
  }

  void detectRemoval(Scheduler scheduler, Runnable onRemoval) {
    LocalPeerRemovalDetector.start(group, metadata, status, scheduler, onRemoval);
  }

  ReadinessCheck.Dependencies readiness(boolean joined) {
    return readiness(joined, SystemScheduler.INSTANCE);
  }

  ReadinessCheck.Dependencies readiness(boolean joined, Scheduler scheduler) {
    return new ReadinessCheck.Dependencies(
        group,
        metadata,
        status,
        self.peer(),
        replicas,
        peers,
        rejecting::contains,
        joined,
        () -> false,
        scheduler);
  }

  /** Returns a copy of the view with the given commit index, applied index and condition. */
  static RaftMemberStatus at(
      RaftMemberStatus view, long commit, long applied, Condition condition) {
    return new RaftMemberStatus(
        view.self(),
        view.role(),
        view.term(),
        view.leader(),
        view.members(),
        view.voters(),
        commit,
        applied,
        commit,
        view.matched(),
        view.steady(),
        condition,
        view.tickNanos());
  }

  static RaftMemberStatus at(RaftMemberStatus view, long commit, long applied) {
    return at(view, commit, applied, new Condition.Working());
  }

  @Override
  public void close() {
    network.close();
  }
}
