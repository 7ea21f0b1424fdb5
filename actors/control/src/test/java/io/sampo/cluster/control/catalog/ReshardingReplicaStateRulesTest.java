package io.sampo.cluster.control.catalog;

import static io.sampo.cluster.control.catalog.CatalogFixtures.COLLECTION_ID;
import static io.sampo.cluster.control.catalog.CatalogFixtures.entry;
import static io.sampo.shard.model.ReplicaState.ACTIVE;
import static io.sampo.shard.model.ReplicaState.DEAD;
import static io.sampo.shard.model.ReplicaState.PARTIAL;
import static io.sampo.shard.model.ReplicaState.RECOVERY;
import static io.sampo.shard.model.ReplicaState.RESHARDING_SCALE_DOWN;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.CatalogCommand.AbortResharding;
import io.sampo.cluster.control.catalog.CatalogCommand.AdvanceResharding;
import io.sampo.cluster.control.catalog.CatalogCommand.DeclareDead;
import io.sampo.cluster.control.catalog.CatalogCommand.FinishTransfer;
import io.sampo.cluster.control.catalog.CatalogCommand.OpenTransfer;
import io.sampo.cluster.control.catalog.CatalogCommand.SetReplicaStates;
import io.sampo.cluster.control.catalog.CatalogCommand.StartTransfer;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.schema.ShardingMethod;
import io.sampo.transfer.model.TransferMethod;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReshardingReplicaStateRulesTest {
  private static final PeerId ONE = new PeerId(1);
  private static final PeerId TWO = new PeerId(2);

  private CatalogState state =
      CatalogFixtures.with(
          List.of(Map.of(1L, ACTIVE, 2L, ACTIVE), Map.of(1L, ACTIVE, 2L, ACTIVE)), List.of());

  private CatalogCommandDecision execute(CatalogCommand command) {
    var decision =
        ReshardingReplicaStateRules.align(
            state, CatalogStateMachine.decide(state, command, Long.MAX_VALUE));
    assertThat(ReplicaStateTransitionValidator.illegal(state, decision.events())).isEmpty();
    state = CatalogStateMachine.evolve(state, decision.change(new UUID(0, state.index())));
    return decision;
  }

  private void start(boolean up) {
    execute(CatalogFixtures.reshard(COLLECTION_ID, COLLECTION_ID, up, null, List.of(ONE, TWO)));
    if (up) {
      for (var peer : List.of(ONE, TWO)) {
        execute(
            new SetReplicaStates(COLLECTION_ID, List.of(new ShardId(2)), peer, PARTIAL, ACTIVE));
      }
    }
  }

  private void advance(ReshardingStage next) {
    var resharding = Objects.requireNonNull(entry(state).resharding());
    execute(new AdvanceResharding(COLLECTION_ID, resharding.number(), resharding.since(), next));
  }

  private List<ReplicaState> states(int shard) {
    return List.copyOf(entry(state).shards().getOrDefault(shard, Map.of()).values());
  }

  @ParameterizedTest
  @CsvSource({"true, 2, RESHARDING", "false, 0, RESHARDING_SCALE_DOWN"})
  void receiversHaveTheStateOnlyWhilePointsMigrate(boolean up, int shard, ReplicaState migrating) {
    start(up);
    assertThat(states(shard)).containsExactly(migrating, migrating);
    assertThat(states(1)).containsExactly(ACTIVE, ACTIVE);

    advance(ReshardingStage.HANDING_OVER);
    assertThat(states(shard)).containsExactly(ACTIVE, ACTIVE);

    advance(ReshardingStage.MIGRATING_POINTS);
    assertThat(states(shard)).containsExactly(migrating, migrating);

    execute(new AbortResharding(COLLECTION_ID, 0, "test"));
    assertThat(states(shard)).isEqualTo(up ? List.of() : List.of(ACTIVE, ACTIVE));
  }

  @ParameterizedTest
  @CsvSource({"true, 2, RESHARDING", "false, 0, RESHARDING_SCALE_DOWN"})
  void aFailedReceiverIsRecoveredFromTheLastOne(boolean up, int shard, ReplicaState migrating) {
    var id = new ShardId(shard);
    start(up);

    // The writer saw the failure before the migration started.
    execute(new DeclareDead(COLLECTION_ID, id, TWO, ACTIVE, ONE));
    assertThat(states(shard)).containsExactly(migrating, DEAD);
    assertThat(execute(new DeclareDead(COLLECTION_ID, id, ONE, migrating, ONE)).rejection())
        .isPresent();

    execute(new StartTransfer(COLLECTION_ID, id, ONE, TWO, true, TransferMethod.WAL_DELTA));
    assertThat(states(shard)).containsExactly(migrating, RECOVERY);
    long transfer = entry(state).transfers().getFirst().number();
    execute(new OpenTransfer(COLLECTION_ID, transfer));
    execute(new FinishTransfer(COLLECTION_ID, transfer));
    assertThat(states(shard)).containsExactly(migrating, migrating);
  }

  @Test
  void shardsOfOtherKeysStayActive() {
    state = CatalogState.EMPTY;
    execute(ShardKeyFixtures.collection("c", ShardingMethod.CUSTOM));
    execute(ShardKeyFixtures.key(ShardKeyFixtures.A, ACTIVE, List.of(List.of(1), List.of(1))));
    execute(ShardKeyFixtures.key(ShardKeyFixtures.SEVEN, ACTIVE, List.of(List.of(1))));

    execute(
        CatalogFixtures.reshard(
            entry(state).uuid(), new UUID(5, 6), false, ShardKeyFixtures.A, List.of(ONE)));

    assertThat(List.of(states(1), states(2), states(3)))
        .containsExactly(List.of(RESHARDING_SCALE_DOWN), List.of(ACTIVE), List.of(ACTIVE));
  }
}
