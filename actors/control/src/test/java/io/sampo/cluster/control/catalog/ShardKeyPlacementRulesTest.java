package io.sampo.cluster.control.catalog;

import static io.sampo.cluster.control.catalog.CatalogFixtures.entry;
import static io.sampo.cluster.control.catalog.ShardKeyFixtures.A;
import static io.sampo.cluster.control.catalog.ShardKeyFixtures.SEVEN;
import static io.sampo.shard.model.ReplicaState.ACTIVE;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.schema.ShardingMethod;
import io.sampo.transfer.model.TransferMethod;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Key A has shards 1 and 2 on peer 1, and may be on peers 1 and 2. */
class ShardKeyPlacementRulesTest {
  private CatalogState state = CatalogState.EMPTY;

  @BeforeEach
  void createKey() {
    execute(ShardKeyFixtures.collection("c", ShardingMethod.CUSTOM));
    execute(
        new CatalogCommand.CreateShardKey(
            "c", A, List.of(peers(1), peers(1)), ACTIVE, false, peers(2, 1, 2), null));
  }

  @Test
  void aPlacementLastsAsLongAsItsKey() {
    execute(ShardKeyFixtures.tenant(7, ACTIVE));
    assertThat(listed("c")).containsExactly(1L, 2L);
    assertThat(ShardKeyPlacement.of(state, entry(state).uuid(), SEVEN))
        .isEqualTo(ShardKeyPlacement.ANY);

    execute(new CatalogCommand.DropShardKey("c", A));
    assertThat(state.keys()).isEmpty();
  }

  @Test
  void aKeyThatAStandbyCreatesKeepsItsOwnFactor() {
    var create =
        new CatalogCommand.CreateShardKey("c", SEVEN, List.of(peers(1)), ACTIVE, false, null, 1);

    execute(new CatalogCommand.ChangeStandby(null, null, 0, List.of(create)));

    assertThat(ShardKeyPlacement.of(state, entry(state).uuid(), SEVEN).replicas()).isOne();
  }

  @Test
  void aForkHasThePlacementAfterItsSourceIsDeleted() {
    execute(
        new CatalogCommand.StartFork(
            "fork", new UUID(5, 5), entry(state).uuid(), null, 0, new UUID(6, 6), new PeerId(1)));
    execute(new CatalogCommand.DeleteCollection("c"));

    assertThat(listed("fork")).containsExactly(1L, 2L);
    assertThat(state.keys()).hasSize(1);
  }

  @Test
  void anOperatorsMovesReplaceThePeerWithItsLastReplica() {
    finish(move(1, 3, true));
    assertThat(listed("c")).containsExactly(1L, 2L, 3L);

    finish(move(2, 3, true));
    assertThat(listed("c")).containsExactly(2L, 3L);
  }

  @Test
  void anAbortedMoveAndAMoveOfTheBalancerChangeNothing() {
    execute(new CatalogCommand.AbortTransfer(entry(state).uuid(), move(1, 3, true), "test"));
    finish(move(1, 4, false));

    assertThat(listed("c")).containsExactly(1L, 2L);
    move(2, 5, true);
    assertThat(ShardKeyPlacement.outside(state, entry(state), entry(state).key(A).orElseThrow()))
        .isEqualTo(peers(4));
  }

  @Test
  void aMoveToAPeerThatHasTheShardCountsToo() {
    var uuid = entry(state).uuid();
    execute(
        new CatalogCommand.StartTransfer(
            uuid, new ShardId(1), new PeerId(1), new PeerId(3), true, TransferMethod.SNAPSHOT));
    finish(state.index());
    move(1, 3, true);

    assertThat(listed("c")).containsExactly(1L, 2L, 3L);
  }

  @Test
  void aPeerThatIsNamedForAReshardingJoinsTheList() {
    execute(CatalogFixtures.reshard(entry(state).uuid(), new UUID(7, 7), true, A, peers(5)));

    assertThat(listed("c")).containsExactly(1L, 2L, 5L);
  }

  private long move(int shard, long to, boolean requested) {
    execute(
        new CatalogCommand.StartTransfer(
            entry(state).uuid(),
            new ShardId(shard),
            new PeerId(1),
            new PeerId(to),
            false,
            TransferMethod.STREAM_RECORDS,
            requested));
    return state.index();
  }

  private void finish(long transfer) {
    execute(new CatalogCommand.OpenTransfer(entry(state).uuid(), transfer));
    execute(new CatalogCommand.FinishTransfer(entry(state).uuid(), transfer));
  }

  private List<Long> listed(String collection) {
    return ShardKeyPlacement.of(state, state.require(collection).uuid(), A).peers();
  }

  private void execute(CatalogCommand command) {
    var decision = CatalogStateMachine.decide(state, command, Long.MAX_VALUE);
    assertThat(decision.rejection()).isEmpty();
    for (var event : ShardKeyPlacementRules.record(state, command, decision).events()) {
      state = CatalogStateMachine.evolve(state, event);
    }
  }

  private static List<PeerId> peers(long... ids) {
    return Arrays.stream(ids).mapToObj(PeerId::new).toList();
  }
}
