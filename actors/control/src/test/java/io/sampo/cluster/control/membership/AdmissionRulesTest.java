package io.sampo.cluster.control.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogStateMachine;
import io.sampo.cluster.control.membership.JoinDecision.Admit;
import io.sampo.cluster.control.membership.JoinDecision.Refuse;
import io.sampo.cluster.control.membership.JoinDecision.Retry;
import io.sampo.cluster.control.membership.MembershipMessages.JoinRequest;
import io.sampo.cluster.control.metadata.ClusterState;
import io.sampo.cluster.control.metadata.ClusterStateTransitions;
import io.sampo.cluster.control.metadata.MetadataFixtures;
import io.sampo.cluster.control.metadata.PeerRegistry;
import io.sampo.cluster.control.metadata.RaftLogOperation;
import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.wire.PeerProtocolVersions;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Peers 1 to 3 are registered. Peer 3 is down, and applies in various ways. */
class AdmissionRulesTest {
  private static final UUID CLUSTER = new UUID(1, 1);
  private static final UUID TOKEN = new UUID(2, 2);
  private static final PeerId THIRD = new PeerId(3);
  private static final ShardId SHARD = new ShardId(0);

  private boolean isForked;
  private final Set<PeerId> alive = new HashSet<>(List.of(new PeerId(1), new PeerId(2)));
  private ClusterState state = ClusterState.EMPTY;
  private Optional<UUID> liveRun = Optional.empty();

  @BeforeEach
  void register() {
    for (long peer = 1; peer <= 3; peer++) {
      announce(new PeerRegistry.Peer(peer, uri(peer), "1", new UUID(0, peer)));
    }
  }

  private void announce(PeerRegistry.Peer peer) {
    state = ClusterStateTransitions.apply(state, new RaftLogOperation.Announce(peer)).state();
  }

  private static String uri(long peer) {
    return "http://p" + peer;
  }

  private static UUID uuid(String collection) {
    return new UUID(7, collection.hashCode());
  }

  private void create(String name, long... peers) {
    var command =
        new CatalogCommand.CreateCollection(
            name,
            uuid(name),
            MetadataFixtures.collection(name, null).config(),
            Map.of(SHARD, LongStream.of(peers).mapToObj(PeerId::new).toList()),
            ReplicaState.ACTIVE);
    var catalog = state.catalog();
    var change = CatalogStateMachine.decide(catalog, command, Long.MAX_VALUE).change(uuid(name));
    state =
        new ClusterState(
            CatalogStateMachine.evolve(catalog, change),
            state.peers(),
            state.formation(),
            state.journal());
  }

  private static StoredReplica stored(String name) {
    return new StoredReplica(name, uuid(name), 0, 0);
  }

  private JoinDecision join(long peer, String uri, StoredReplica... replicas) {
    return decide(peer, uri, null, CLUSTER, List.of(replicas));
  }

  private JoinDecision move(String uri) {
    return decide(3, uri, 3L, CLUSTER, null);
  }

  private JoinDecision decide(
      long peer,
      String uri,
      @Nullable Long member,
      UUID cluster,
      @Nullable List<StoredReplica> replicas) {
    return AdmissionRules.decide(
        new JoinRequest(
            peer,
            uri,
            "1",
            member,
            TOKEN,
            PeerProtocolVersions.CURRENT,
            cluster,
            replicas,
            isForked),
        state,
        new AdmissionRules.LeaderView(CLUSTER, alive::contains, _ -> liveRun, _ -> true));
  }

  private static CatalogCommand dead(String name) {
    return new CatalogCommand.SetReplicaStates(
        uuid(name), List.of(SHARD), THIRD, ReplicaState.ACTIVE, ReplicaState.DEAD);
  }

  @Test
  void aJoinerIsInSyncOnlyForTheReplicasThatItLists() {
    for (var name : List.of("kept", "unmarked", "wiped", "recreated", "restored")) {
      create(name, 1, 3);
    }

    var admit =
        (Admit)
            join(
                3,
                uri(3),
                stored("kept"),
                new StoredReplica("unmarked", null, 0, 0),
                new StoredReplica("recreated", uuid("other"), 0, 0),
                new StoredReplica("restored", uuid("restored"), 0, 99));

    assertThat(admit.commands())
        .containsExactlyInAnyOrder(dead("wiped"), dead("recreated"), dead("restored"));
    assertThat(admit.keepsReplicas()).isTrue();
    assertThat(admit.peer().memberId()).isEqualTo(MemberId.of(THIRD, 1));
  }

  @Test
  void aReplicaThatALostHistoryHasAlteredIsRebuiltUnlessItIsTheLast() {
    create("same", 1, 3);
    create("altered", 1, 3);
    create("last", 3);
    var resharded = new StoredReplica.Layout(0, 40, 40, 0, 1, false);

    var admit =
        (Admit)
            join(
                3,
                uri(3),
                stored("same").withLayoutIn(state.catalog(), THIRD),
                new StoredReplica("altered", uuid("altered"), 0, 0, resharded),
                new StoredReplica("last", uuid("last"), 0, 0, resharded));

    assertThat(admit.commands()).containsExactly(dead("altered"));
    assertThat(admit.altered()).containsExactly(state.catalog().require("altered").replica(SHARD));
    assertThat(admit.lost()).isEmpty();
  }

  @Test
  void aLastReplicaWithOtherPointsIsKeptButMustNotServe() {
    var layouts =
        Map.of(
            "restored", new StoredReplica.Layout(40, 0, 0, 0, 1, false),
            "split", new StoredReplica.Layout(0, 40, 40, 0, 2, false),
            "emptied", new StoredReplica.Layout(0, 0, 0, 0, 1, true));
    layouts.keySet().forEach(name -> create(name, 3));
    var stored =
        layouts.entrySet().stream()
            .map(one ->
                new StoredReplica(
                    one.getKey(),
                    uuid(one.getKey()),
                    0,
                    one.getValue().incarnation(),
                    one.getValue()))
            .toArray(StoredReplica[]::new);

    var admit = (Admit) join(3, uri(3), stored);

    assertThat(admit.altered()).hasSize(3).hasSameElementsAs(admit.lost());
    assertThat(admit.commands()).isEmpty();
    assertThat(admit.keepsReplicas()).isTrue();
  }

  @Test
  void anEmptyVolumeCannotTakeTheIdOrAddressOfALastReplica() {
    create("c", 3);

    assertThat(List.of(join(3, uri(3)), join(3, uri(9)), join(9, uri(3))))
        .allSatisfy(decision ->
            assertThat(((Refuse) decision).reason()).endsWith("/cluster/peer/3?force=true"));
  }

  @Test
  void aVolumeWithSomeOfItsLastReplicasIsAdmittedAndToldOfTheOthers() {
    create("kept", 3);
    create("lost", 3);

    var admit = (Admit) join(3, uri(3), stored("kept"));

    assertThat(admit.lost()).containsExactly(new ReplicaId(uuid("lost"), SHARD));
    assertThat(admit.commands()).isEmpty();
  }

  @Test
  void noReplicaIsGivenUpWhileAllOthersAreDown() {
    create("c", 2, 3);
    alive.remove(new PeerId(2));

    assertThat(List.of(join(3, uri(3)), join(9, uri(3))))
        .allSatisfy(decision -> assertThat(((Retry) decision).reason()).contains("Start peer 2"));
  }

  @Test
  void twoForkedPeersWithAllReplicasOfAnAlteredShardDoNotWaitForEachOther() {
    create("c", 2, 3);
    alive.remove(new PeerId(2));
    var resharded = new StoredReplica.Layout(0, 40, 40, 0, 2, false);

    var decision = join(3, uri(3), new StoredReplica("c", uuid("c"), 0, 0, resharded));

    assertThat(decision)
        .isInstanceOfSatisfying(
            Admit.class, admit -> assertThat(admit.commands()).containsExactly(dead("c")));
  }

  @ParameterizedTest
  @CsvSource({"true, true", "true, false", "false, true"})
  void aPeerOnItsOwnVolumeWaitsForNoOtherThatMayLackTheShardToo(boolean forked, boolean hasOthers) {
    create("c", 2, 3);
    create("kept", 1, 3);
    alive.remove(new PeerId(2));
    isForked = forked;

    var decision =
        hasOthers
            ? join(3, uri(3), new StoredReplica("kept", uuid("kept"), 0, 0))
            : join(3, uri(3));

    assertThat(decision)
        .isInstanceOfSatisfying(
            Admit.class, admit -> assertThat(admit.commands()).contains(dead("c")));
  }

  @Test
  void aRunningMemberIsNotDisplaced() {
    alive.add(THIRD);

    assertThat(List.of(join(3, uri(9)), join(9, uri(3))))
        .allSatisfy(decision ->
            assertThat(((Retry) decision).reason()).contains("Stop that process first"));
  }

  @Test
  void aRepeatedRequestGetsTheSameMember() {
    var first = (Admit) join(3, uri(3));
    announce(first.peer());
    alive.add(THIRD);

    assertThat(join(3, uri(3))).isEqualTo(first);
  }

  @Test
  void aMoverDisplacesNobody() {
    create("c", 2);
    alive.remove(new PeerId(2));

    var admit = (Admit) move(uri(2));

    assertThat(admit.evicted()).isEmpty();
    assertThat(admit.peer().memberId()).isEqualTo(MemberId.of(THIRD, 0));
  }

  @Test
  void onlyTheProcessThatIsHeardMovesAMember() {
    liveRun = Optional.of(new UUID(9, 9));
    assertThat(move(uri(9))).isInstanceOf(Retry.class);

    liveRun = Optional.of(TOKEN);
    assertThat(move(uri(9))).isInstanceOf(Admit.class);
  }

  @Test
  void aRequestForAnotherClusterIsRefused() {
    assertThat(decide(3, uri(9), 3L, new UUID(5, 5), null)).isInstanceOf(Refuse.class);
  }
}
