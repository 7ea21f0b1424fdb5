package io.sampo.cluster.control.membership;

import static io.sampo.cluster.raft.FakeGroup.failure;
import static io.sampo.cluster.raft.FakeGroup.following;
import static io.sampo.cluster.raft.FakeGroup.leading;
import static io.sampo.cluster.raft.FakeGroup.member;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogStateMachine;
import io.sampo.cluster.control.coordinator.Coordinator.Response;
import io.sampo.cluster.control.coordinator.MetadataCommandClient;
import io.sampo.cluster.control.journal.RaftProposalClient;
import io.sampo.cluster.control.membership.JoinClient.Admitted;
import io.sampo.cluster.control.membership.JoinClient.JoinFailedException;
import io.sampo.cluster.control.metadata.ClusterState;
import io.sampo.cluster.control.metadata.ClusterStateHolder;
import io.sampo.cluster.control.metadata.Lineage;
import io.sampo.cluster.control.metadata.MemoryStore;
import io.sampo.cluster.control.metadata.MetadataFixtures;
import io.sampo.cluster.control.metadata.MetadataStateMachine;
import io.sampo.cluster.control.metadata.PeerRegistry;
import io.sampo.cluster.control.metadata.RaftLogEntryCodec;
import io.sampo.cluster.control.metadata.RaftLogOperation;
import io.sampo.cluster.peer.Polling;
import io.sampo.cluster.raft.ConsensusException.Kind;
import io.sampo.cluster.raft.FakeGroup;
import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.raft.MembershipChange;
import io.sampo.cluster.raft.RaftGroup;
import io.sampo.cluster.raft.RaftGroup.Applied;
import io.sampo.cluster.raft.TestInstruments;
import io.sampo.cluster.wire.FreePortAllocator;
import io.sampo.cluster.wire.PeerAddress;
import io.sampo.cluster.wire.PeerProtocolVersions;
import io.sampo.cluster.wire.PeerRpcService;
import io.sampo.cluster.wire.TestPeer;
import io.sampo.runtime.SystemScheduler;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests a joining peer and an admitting peer over the network, with a single-member Raft log. */
@Timeout(60)
class MembershipServiceTest {
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final UUID CLUSTER = new UUID(1, 2);
  private static final PeerId COMER = new PeerId(5);

  private final TestPeer here = TestPeer.start();
  private final TestPeer there = TestPeer.start();
  private final ExecutorService joins = Executors.newSingleThreadExecutor();
  private final ClusterStateHolder metadata =
      new ClusterStateHolder(ClusterState.EMPTY, SystemScheduler.INSTANCE);
  private final MetadataStateMachine state = new MetadataStateMachine(new MemoryStore(), metadata);
  private final FakeGroup group =
      new FakeGroup(leading(member(1)))
          .withMajority(true)
          .onPropose(operation -> CompletableFuture.completedFuture(apply(operation)));
  private final List<MembershipService> started = new ArrayList<>();
  private final Set<PeerId> alive = ConcurrentHashMap.newKeySet();
  private long index;
  private long tokens;

  @AfterEach
  void stop() {
    started.forEach(MembershipService::close);
    here.close();
    there.close();
    joins.shutdownNow();
  }

  private synchronized Applied apply(byte[] operation) {
    return new Applied(index + 1, state.apply(++index, operation));
  }

  private void log(RaftLogOperation operation) {
    apply(RaftLogEntryCodec.write(operation));
  }

  /** Starts the first peer and announces it, so that it can admit others. */
  private void letIn() {
    begin();
    announceFirst();
  }

  private void announceFirst() {
    log(
        new RaftLogOperation.Announce(
            new PeerRegistry.Peer(member(1).value(), here.uri(), "1", new UUID(0, 0))));
  }

  private void begin() {
    log(new RaftLogOperation.Acquire(null, CLUSTER));
    var log =
        new RaftProposalClient(
            group,
            (_, _, _) -> failure(Kind.UNKNOWN),
            SystemScheduler.INSTANCE,
            TestInstruments.UNREAD);
    AdmissionService.start(dependencies(group, log, here), joins);
    var planner = new MembershipChangePlanner(5, Duration.ofSeconds(2), () -> 0);
    started.add(new MembershipService(group, metadata, planner, () -> {}));
  }

  private AdmissionService.Dependencies dependencies(
      RaftGroup group, RaftProposalClient log, TestPeer network) {
    return new AdmissionService.Dependencies(
        group,
        log,
        commands(),
        metadata,
        network.client(),
        Lineage.of(CLUSTER),
        alive::contains,
        _ -> Optional.empty());
  }

  private MetadataCommandClient commands() {
    return new MetadataCommandClient(
        group,
        (request, _) -> {
          var catalog = metadata.catalog().state();
          var head = metadata.state().journal();
          var change =
              CatalogStateMachine.decide(catalog, request.command(), Long.MAX_VALUE)
                  .change(request.id());
          log(
              new RaftLogOperation.Append(
                  head.fencingToken(), CLUSTER, head.sequence(), List.of(change)));
          return CompletableFuture.completedFuture(
              new Response(change.outcome(), metadata.catalog().state().index()));
        },
        _ -> true,
        metadata.catalog(),
        new PeerId(1),
        InstantSource.system(),
        () -> new UUID(8, ++tokens),
        SystemScheduler.INSTANCE);
  }

  private void execute(CatalogCommand command) {
    assertThat(commands().execute(command, null).toCompletableFuture().join()).isTrue();
  }

  private Admitted join(PeerId peer, String uri, @Nullable MemberId member, long token)
      throws JoinFailedException {
    return join(peer, uri, member, token, here.address(), PATIENCE);
  }

  private Admitted join(
      PeerId peer,
      String uri,
      @Nullable MemberId member,
      long token,
      PeerAddress at,
      Duration limit)
      throws JoinFailedException {
    return new JoinClient(there.client(), System::nanoTime)
        .join(request(peer, uri, member, token), at, limit);
  }

  private static MembershipMessages.JoinRequest request(
      PeerId peer, String uri, @Nullable MemberId member, long token) {
    return new MembershipMessages.JoinRequest(
        peer.value(),
        uri,
        "1.19.0",
        member == null ? null : member.value(),
        new UUID(6, token),
        PeerProtocolVersions.CURRENT,
        null,
        List.of(),
        false);
  }

  /** Gives up after four attempts, however slow: each reading of its clock takes a second. */
  private void joinBriefly(PeerId peer, long token) throws JoinFailedException {
    var seconds = new AtomicLong();
    new JoinClient(there.client(), () -> TimeUnit.SECONDS.toNanos(seconds.getAndIncrement()))
        .join(request(peer, there.uri(), null, token), here.address(), Duration.ofSeconds(9));
  }

  @Test
  void aJoinerGetsItsFirstMemberIdAndThePeerList() throws Exception {
    letIn();

    var admitted = join(COMER, there.uri(), null, 1);

    assertThat(admitted.member()).isEqualTo(member(5));
    assertThat(admitted.leader()).isEqualTo(member(1));
    assertThat(admitted.lineage()).isEqualTo(Lineage.of(CLUSTER));
    assertThat(admitted.peers().of(COMER).map(PeerRegistry.Peer::uri)).contains(there.uri());
    assertThat(metadata.state().peers()).isEqualTo(admitted.peers());
  }

  /** Sends the request of another release, as a follower may forward it, and returns the error. */
  private @Nullable String joinWithProtocol(int protocol, long peer, String uri) {
    var request =
        new MembershipMessages.JoinRequest(
            peer, uri, "1.19.0", null, new UUID(7, peer), protocol, null, List.of(), false);
    var reply =
        there
            .network()
            .ask(
                here.address(),
                PeerRpcService.JOIN,
                MembershipMessages.JOIN.request().write(request),
                PATIENCE);
    return MembershipMessages.JOIN.response().read(reply.toCompletableFuture().join()).refusal();
  }

  @Test
  void anUnsupportedReleaseCannotJoin() throws Exception {
    letIn();

    assertThat(joinWithProtocol(PeerProtocolVersions.MIN_SUPPORTED - 1, COMER.value(), there.uri()))
        .endsWith("upgrade it before it joins");
    assertThat(metadata.state().peers().of(COMER)).isEmpty();
    assertThat(join(COMER, there.uri(), null, 1).member()).isEqualTo(member(5));
  }

  @Test
  void noJoinIsAcceptedBeforeTheLeaderIsAnnounced() throws Exception {
    begin();
    assertThatThrownBy(() -> joinBriefly(COMER, 1))
        .isInstanceOf(JoinFailedException.class)
        .hasMessageEndingWith("this peer is still joining the cluster");
    assertThat(metadata.state().peers().known()).isEmpty();

    announceFirst();

    assertThat(join(COMER, there.uri(), null, 1).peers().uriOf(member(1))).contains(here.uri());
  }

  @Test
  void aRepeatedJoinIsIdempotentAndAnotherGetsANewMemberId() throws Exception {
    letIn();
    join(COMER, there.uri(), null, 1);

    assertThat(join(COMER, there.uri(), null, 1).member()).isEqualTo(MemberId.of(COMER, 0));
    assertThat(join(COMER, there.uri(), null, 2).member()).isEqualTo(MemberId.of(COMER, 1));
    assertThat(metadata.state().peers().known()).containsOnlyKeys(1L, 5L);
  }

  @Test
  void aReplyThatArrivesAfterARetryIsAccepted() throws Exception {
    var late = new CompletableFuture<byte[]>();
    var requests = new AtomicInteger();
    var reply =
        new MembershipMessages.JoinReply(
            null,
            member(5).value(),
            member(1).value(),
            CLUSTER,
            metadata.state().peers(),
            false,
            null,
            null,
            null);
    here.network()
        .onRequest(
            PeerRpcService.JOIN,
            _ -> {
              if (requests.incrementAndGet() == 1) {
                return late;
              }
              late.complete(MembershipMessages.JOIN.response().write(reply));
              return new CompletableFuture<>();
            });

    assertThat(join(COMER, there.uri(), null, 1).member()).isEqualTo(member(5));
  }

  @Test
  void retriesOfAPendingJoinAreCommittedOnce() throws Exception {
    letIn();
    long before = state.applied();
    var busy = new CompletableFuture<Void>();
    joins.execute(busy::join);

    assertThatThrownBy(
            () -> join(COMER, there.uri(), null, 1, here.address(), Duration.ofSeconds(2)))
        .hasMessageContaining("no response from");
    busy.complete(null);
    join(new PeerId(6), "http://elsewhere:1", null, 2);

    assertThat(state.applied() - before).as("one entry per peer").isEqualTo(2);
  }

  @Test
  void aPeerKeepsItsIdWhenItsAddressChanges() throws Exception {
    letIn();
    var member = join(COMER, there.uri(), null, 1).member();

    assertThat(join(COMER, "http://elsewhere:1", member, 2).member()).isEqualTo(member);

    assertThat(metadata.state().peers().uriOf(member)).contains("http://elsewhere:1");
  }

  @Test
  void aRemovedPeerCannotRejoinUnderItsOldIdentity() throws Exception {
    letIn();
    var member = join(COMER, there.uri(), null, 1).member();
    execute(new CatalogCommand.RemovePeer(COMER, true));

    assertThatThrownBy(() -> join(COMER, there.uri(), member, 2))
        .isInstanceOf(JoinFailedException.class)
        .hasMessage("peer 5 was removed from this cluster");
    assertThat(join(COMER, there.uri(), null, 3).member()).isEqualTo(MemberId.of(COMER, 1));
  }

  @Test
  void anAddressOfAPeerThatHoldsNothingPassesOn() throws Exception {
    letIn();
    join(COMER, there.uri(), null, 1);

    join(new PeerId(6), there.uri(), null, 2);

    assertThat(metadata.state().peers().staying()).containsOnly(new PeerId(1), new PeerId(6));
  }

  @Test
  void aLeaderWithoutAMajorityProposesNoEviction() throws Exception {
    letIn();
    join(COMER, there.uri(), null, 1);
    group.withMajority(false);

    assertThatThrownBy(() -> joinBriefly(new PeerId(6), 2)).isInstanceOf(JoinFailedException.class);

    assertThat(metadata.state().peers().staying()).contains(COMER);
  }

  @Test
  void anAddressOfAPeerThatHoldsShardsIsTaken() throws Exception {
    letIn();
    join(COMER, there.uri(), null, 1);
    execute(MetadataFixtures.collection("c", null));

    assertThatThrownBy(() -> join(new PeerId(6), there.uri(), null, 2))
        .isInstanceOf(JoinFailedException.class)
        .hasMessageStartingWith(
            "peer URI %s/ already used by peer 5 which still has shards, remove its shards first or"
                + " use a different URI",
            there.uri());
    assertThat(metadata.state().peers().known()).containsOnlyKeys(1L, 5L);
  }

  private void replaceDisk() throws JoinFailedException {
    letIn();
    join(COMER, there.uri(), null, 1);
    alive.addAll(List.of(new PeerId(1), COMER));
    execute(
        new CatalogCommand.CreateCollection(
            "c",
            new UUID(1, 1),
            MetadataFixtures.collection("c", null).config(),
            Map.of(new ShardId(0), List.of(new PeerId(1), COMER)),
            ReplicaState.ACTIVE));

    assertThatThrownBy(() -> joinBriefly(new PeerId(6), 2))
        .hasMessageContaining("peer 5 is still heard at " + there.uri());
    alive.remove(COMER);
    join(new PeerId(6), there.uri(), null, 2);
  }

  @Test
  void aPeerThatLostItsDiskInheritsItsReplicasEvenIfItLosesItAgain() throws Exception {
    replaceDisk();
    assertThat(join(new PeerId(6), there.uri(), null, 2).member()).isEqualTo(member(6));

    join(new PeerId(7), there.uri(), null, 3);

    assertThat(metadata.catalog().state().require("c").replicas(new ShardId(0)))
        .isEqualTo(Map.of(1L, ReplicaState.ACTIVE, 7L, ReplicaState.DEAD));
  }

  @Test
  void aFollowerForwardsTheJoinRequest() throws Exception {
    letIn();
    try (var between = TestPeer.start().as(2).knowing(here.as(1))) {
      var follower = new FakeGroup(following(member(2), Optional.of(member(1)), member(1)));
      var log =
          new RaftProposalClient(
              follower,
              (_, _, _) -> failure(Kind.UNKNOWN),
              SystemScheduler.INSTANCE,
              TestInstruments.UNREAD);
      AdmissionService.start(dependencies(follower, log, between), joins);

      var admitted = join(COMER, there.uri(), null, 1, between.address(), PATIENCE);

      assertThat(admitted.leader()).isEqualTo(member(1));
      assertThat(metadata.state().peers().known()).containsOnlyKeys(1L, 5L);
    }
  }

  @Test
  void forwardsAddressChangeOfLeaderToItsNewAddress() throws Exception {
    begin();
    log(
        new RaftLogOperation.Announce(
            new PeerRegistry.Peer(member(1).value(), there.uri(), "1", new UUID(0, 0))));
    try (var between = TestPeer.start().as(2).knowing(here.as(1))) {
      var follower = new FakeGroup(following(member(2), Optional.of(member(1)), member(1)));
      var log =
          new RaftProposalClient(
              follower,
              (_, _, _) -> failure(Kind.UNKNOWN),
              SystemScheduler.INSTANCE,
              TestInstruments.UNREAD);
      AdmissionService.start(dependencies(follower, log, between), joins);

      join(member(1).peer(), here.uri(), member(1), 1, between.address(), PATIENCE);

      assertThat(metadata.state().peers().uriOf(member(1))).contains(here.uri());
    }
  }

  @Test
  void withoutALeaderNoJoinIsAccepted() {
    group.see(() -> following(member(1), Optional.empty()));
    letIn();

    assertThatThrownBy(() -> joinBriefly(COMER, 1))
        .isInstanceOf(JoinFailedException.class)
        .hasMessageStartingWith("no peer let this one in within 9 s: 127.0.0.1:")
        .hasMessageContainingAll("no leader is known", "--reinit");
  }

  @Test
  void aJoinWithoutAReachablePeerTimesOut() {
    var nowhere = new PeerAddress("127.0.0.1", FreePortAllocator.next());

    assertThatThrownBy(() -> join(COMER, there.uri(), null, 1, nowhere, Duration.ofMillis(100)))
        .isInstanceOf(JoinFailedException.class)
        .hasMessageStartingWith("no peer let this one in within 0 s: ")
        .hasMessageEndingWith("Check --bootstrap, and start that peer");
  }

  @Test
  void raftMembersFollowThePeerList() throws Exception {
    letIn();
    join(COMER, there.uri(), null, 1);

    Polling.await(() -> !group.changes().isEmpty());
    assertThat(group.changes()).startsWith(new MembershipChange.AddLearner(member(5)));
  }

  @Test
  void aFailedMembershipChangeBacksOff() throws Exception {
    var looks = new LinkedBlockingQueue<Long>();
    group.see(() -> {
      looks.add(System.nanoTime());
      throw new IllegalStateException("stumbles, as the test says");
    });
    letIn();

    long first = looked(looks);
    looked(looks);
    assertThat(Duration.ofNanos(looked(looks) - first)).isGreaterThan(Duration.ofMillis(300));
  }

  private static long looked(LinkedBlockingQueue<Long> looks) throws InterruptedException {
    var look = looks.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    assertThat(look).isNotNull();
    return look == null ? 0 : look;
  }
}
