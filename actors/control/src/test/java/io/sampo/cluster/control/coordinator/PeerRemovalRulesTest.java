package io.sampo.cluster.control.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogCommand.RemovePeer;
import io.sampo.cluster.control.catalog.CatalogStateMachine;
import io.sampo.cluster.control.catalog.CommandOutcome;
import io.sampo.cluster.control.catalog.Successor;
import io.sampo.cluster.control.membership.BalancerState;
import io.sampo.cluster.control.metadata.ClusterState;
import io.sampo.cluster.control.metadata.ClusterStateTransitions;
import io.sampo.cluster.control.metadata.MetadataFixtures;
import io.sampo.cluster.control.metadata.PeerRegistry;
import io.sampo.cluster.control.metadata.RaftLogOperation;
import io.sampo.cluster.raft.MemberId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardId;
import io.sampo.transfer.model.TransferMethod;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PeerRemovalRulesTest {
  private static final UUID WRITER = new UUID(1, 1);
  private static final PeerId OTHER = new PeerId(4);

  /** The peer on which {@link MetadataFixtures#collection} places its replica. */
  private static final PeerId HOST = new PeerId(5);

  private ClusterState state = ClusterState.EMPTY;

  @BeforeEach
  void twoPeers() {
    apply(new RaftLogOperation.Acquire(null, WRITER));
    announce(MemberId.of(OTHER, 0));
    announce(MemberId.of(HOST, 0));
  }

  @Test
  void aForcedRemovalDropsTheReplicasAndKeepsTheAddress() {
    execute(MetadataFixtures.collection("c", null));

    execute(new RemovePeer(HOST, true));

    assertThat(state.catalog().hostingPeers()).isEmpty();
    assertThat(state.peers().isLeaving(HOST)).isTrue();
    assertThat(state.peers().uriOf(MemberId.of(HOST, 0))).isPresent();
  }

  @Test
  void theForcedRemovalOfASourceIsStagedTooAndFailsItsTarget() {
    var create = MetadataFixtures.collection("c", null);
    var shard = new ShardId(0);
    execute(create);
    execute(
        new CatalogCommand.SetReplicaStates(
            create.uuid(), List.of(shard), HOST, ReplicaState.INITIALIZING, ReplicaState.ACTIVE));
    execute(
        new CatalogCommand.StartTransfer(
            create.uuid(), shard, HOST, OTHER, true, TransferMethod.SNAPSHOT));

    execute(new RemovePeer(HOST, true));

    assertThat(state.peers().isLeaving(HOST)).isTrue();
    assertThat(state.catalog().require("c").stateAt(OTHER, shard)).contains(ReplicaState.DEAD);
  }

  @Test
  void theSecondOfTwoPeersStays() {
    execute(MetadataFixtures.collection("c", null));
    execute(new RemovePeer(OTHER, false));

    assertThat(execute(new RemovePeer(HOST, true)).refusal())
        .isEqualTo(
            new Rejection.BadRequest(
                "Cannot remove the only peer of a cluster: all other peers are already leaving"));
    assertThat(state.peers().staying()).containsExactly(HOST);
    assertThat(state.catalog().hostingPeers()).containsExactly(HOST.value());
  }

  @Test
  void aPeerGetsNoReplicaFromItsRemovalUntilItRejoins() {
    var create = MetadataFixtures.collection("c", null);
    var refusal =
        new Rejection.BadRequest(
            "Cannot place a replica on peer 5, which is leaving the cluster or has left");
    execute(new RemovePeer(HOST, false));
    assertThat(execute(create).refusal()).isEqualTo(refusal);

    apply(new RaftLogOperation.Deregister(MemberId.of(HOST, 0).value()));
    assertThat(execute(create).refusal()).isEqualTo(refusal);
    assertThat(state.catalog().collections()).isEmpty();

    announce(MemberId.of(HOST, 1));
    assertThat(execute(create).result()).isTrue();
  }

  @Test
  void aCancelledDrainRemovesNobody() {
    execute(BalancerState.drain(HOST, true));
    execute(BalancerState.drain(HOST, false));
    assertThat(execute(BalancerState.removal(HOST)).result()).isFalse();
    assertThat(state.peers().stays(HOST)).isTrue();

    execute(BalancerState.drain(HOST, true));
    execute(BalancerState.removal(HOST));
    assertThat(state.peers().isLeaving(HOST)).isTrue();
  }

  @Test
  void aReplacementChangesTheRegistryOnceAndRevivesNoMember() {
    var peer = new PeerId(6);
    var successor = new Successor(peer, MemberId.of(peer, 0).value(), "http://p5", "1", WRITER);

    execute(new CatalogCommand.ReplacePeer(HOST, successor));
    assertThat(state.peers().staying()).containsOnly(OTHER, peer);
    assertThat(state.peers().uriOf(MemberId.of(peer, 0))).contains("http://p5");
    assertThat(execute(new CatalogCommand.ReplacePeer(HOST, successor)).result()).isFalse();

    execute(new RemovePeer(peer, false));
    assertThat(execute(new CatalogCommand.ReplacePeer(OTHER, successor)).result()).isFalse();
    apply(new RaftLogOperation.Deregister(successor.member()));
    assertThat(execute(new CatalogCommand.ReplacePeer(OTHER, successor)).result()).isFalse();
  }

  private CommandOutcome execute(CatalogCommand command) {
    var head = state.journal();
    var change =
        PeerRemovalRules.guard(
                state.catalog(),
                state.peers(),
                CatalogStateMachine.decide(state.catalog(), command, Long.MAX_VALUE))
            .change(new UUID(2, head.sequence()));
    apply(
        new RaftLogOperation.Append(head.fencingToken(), WRITER, head.sequence(), List.of(change)));
    return change.outcome();
  }

  private void announce(MemberId member) {
    apply(
        new RaftLogOperation.Announce(
            new PeerRegistry.Peer(member.value(), "http://p" + member.peer(), "1", WRITER)));
  }

  private void apply(RaftLogOperation operation) {
    state = ClusterStateTransitions.apply(state, operation).state();
  }
}
