package io.sampo.cluster.control.catalog;

import static io.sampo.cluster.control.catalog.CatalogFixtures.entry;
import static io.sampo.shard.model.ReplicaState.ACTIVE;
import static io.sampo.shard.model.ReplicaState.DEAD;
import static io.sampo.shard.model.ReplicaState.LISTENER;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.membership.BalancerState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.transfer.model.TransferMethod;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Peer 9 replaces peer 2. */
class ReplacementRulesTest {
  private static final PeerId LOST = new PeerId(2);
  private static final PeerId SUCCESSOR = new PeerId(9);
  private static final CatalogCommand REPLACE =
      new CatalogCommand.ReplacePeer(
          LOST, new Successor(SUCCESSOR, 9, "http://p2", "1", new UUID(1, 1)));

  private CatalogState state = CatalogState.EMPTY;

  @Test
  void replicasAreInheritedAsDeadUnlessTheSuccessorHasItsOwn() {
    state =
        CatalogFixtures.with(
            List.of(
                Map.of(1L, ACTIVE, 2L, ACTIVE),
                Map.of(1L, ACTIVE, 2L, LISTENER),
                Map.of(2L, DEAD, 9L, ACTIVE),
                Map.of(1L, ACTIVE)),
            List.of());
    long index = state.index();

    execute(REPLACE);

    assertThat(entry(state).shards().values())
        .containsExactly(
            Map.of(1L, ACTIVE, 9L, DEAD),
            Map.of(1L, ACTIVE, 9L, DEAD),
            Map.of(9L, ACTIVE),
            Map.of(1L, ACTIVE));
    assertThat(state.index()).isEqualTo(index + 1);
  }

  @Test
  void placementsAttributesAndDrainsAreInherited() {
    var collection = new UUID(1, 1);
    var attributes = new BalancerState.PeerAttributes("north", true);
    execute(BalancerState.set(LOST, attributes));
    execute(BalancerState.drain(LOST, true));
    execute(
        new CatalogCommand.SetKey(
            ShardKeyPlacement.name(collection, ShardKeyFixtures.A),
            new ShardKeyPlacement(List.of(2L, 3L), 1).toJson()));

    execute(REPLACE);

    assertThat(ShardKeyPlacement.of(state, collection, ShardKeyFixtures.A))
        .isEqualTo(new ShardKeyPlacement(List.of(3L, 9L), 1));
    assertThat(BalancerState.of(state.keys()).traits()).isEqualTo(Map.of(SUCCESSOR, attributes));
    assertThat(BalancerState.of(state.keys()).draining()).containsOnly(SUCCESSOR);
    assertThat(state.listeners()).containsOnly(SUCCESSOR);
  }

  @Test
  void interruptedTransfersLeaveNoSurplusReplica() {
    state =
        CatalogFixtures.with(
            List.of(
                Map.of(1L, ACTIVE), Map.of(1L, ACTIVE, 2L, ACTIVE), Map.of(1L, ACTIVE, 2L, DEAD)),
            List.of());
    transfer(0, 1, 2, false);
    transfer(1, 2, 3, false);
    transfer(2, 1, 2, true);

    execute(REPLACE);

    assertThat(entry(state).transfers()).isEmpty();
    assertThat(entry(state).shards().values())
        .containsExactly(
            Map.of(1L, ACTIVE), Map.of(1L, ACTIVE, 9L, DEAD), Map.of(1L, ACTIVE, 9L, DEAD));
  }

  @Test
  void aReshardingGoesOnWithTheSuccessor() {
    state = CatalogFixtures.with(Collections.nCopies(2, Map.of(1L, ACTIVE, 2L, ACTIVE)), List.of());
    execute(
        CatalogFixtures.reshard(entry(state).uuid(), new UUID(2, 2), false, null, List.of(LOST)));

    execute(REPLACE);

    assertThat(entry(state).resharding()).extracting(ReshardingEntry::peer).isEqualTo(9L);
  }

  @Test
  void thePeerOfALastInSyncReplicaIsNotReplaced() {
    state = CatalogFixtures.with(List.of(Map.of(1L, DEAD, 2L, ACTIVE)), List.of());

    var decision = CatalogStateMachine.decide(state, REPLACE, Long.MAX_VALUE);

    assertThat(decision.rejection().orElseThrow().text())
        .contains("only in-sync replica of shard 0");
    assertThat(decision.events()).isEmpty();
  }

  private void transfer(int shard, long from, long to, boolean sync) {
    execute(
        new CatalogCommand.StartTransfer(
            entry(state).uuid(),
            new ShardId(shard),
            new PeerId(from),
            new PeerId(to),
            sync,
            TransferMethod.SNAPSHOT));
  }

  private void execute(CatalogCommand command) {
    var decision = CatalogStateMachine.decide(state, command, Long.MAX_VALUE);
    assertThat(decision.rejection()).isEmpty();
    state = CatalogStateMachine.evolve(state, decision.change(new UUID(3, state.index())));
  }
}
