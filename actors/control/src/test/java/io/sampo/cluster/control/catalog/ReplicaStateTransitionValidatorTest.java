package io.sampo.cluster.control.catalog;

import static io.sampo.cluster.control.catalog.CatalogFixtures.COLLECTION_ID;
import static io.sampo.cluster.control.catalog.CatalogFixtures.entry;
import static io.sampo.cluster.control.catalog.CatalogFixtures.with;
import static io.sampo.shard.model.ReplicaState.ACTIVE;
import static io.sampo.shard.model.ReplicaState.DEAD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.control.catalog.CatalogEvent.ReplicaStateSet;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ReplicaStateTransitionValidatorTest {
  private static final CatalogState ONE_DEAD =
      with(List.of(Map.of(1L, ACTIVE, 2L, DEAD)), List.of());
  private static final String WHY =
      "The replica of shard 0 on peer 2 cannot become Active, as it is Dead";

  private final ReplicaStateSet revived =
      new ReplicaStateSet(ONE_DEAD.index() + 1, "c", 0, 2, ACTIVE);

  @Test
  void aDeadReplicaCannotServeWithoutATransfer() {
    var revive =
        new CatalogCommand.SetReplicaStates(
            COLLECTION_ID, List.of(new ShardId(0)), new PeerId(2), DEAD, ACTIVE);

    assertThat(ReplicaStateTransitionValidator.illegal(ONE_DEAD, List.of(revived))).contains(WHY);
    assertThatThrownBy(() -> CatalogStateMachine.decide(ONE_DEAD, revive, 1))
        .isInstanceOf(AssertionError.class)
        .hasMessage(WHY);
  }

  /** Earlier releases did not validate this transition, so their logs may contain it. */
  @Test
  void anInvalidTransitionInAnOldLogIsStillApplied() {
    assertThat(
            entry(CatalogStateMachine.evolve(ONE_DEAD, revived))
                .stateAt(new PeerId(2), new ShardId(0)))
        .contains(ACTIVE);
  }

  @Test
  void aDeadReplicaIsNotMarkedDeadAgain() {
    var dead =
        new CatalogCommand.DeclareDead(
            COLLECTION_ID, new ShardId(0), new PeerId(2), DEAD, new PeerId(1));

    assertThat(CatalogStateMachine.decide(ONE_DEAD, dead, 1).events()).isEmpty();
  }
}
