package io.sampo.cluster.control.catalog;

import static io.sampo.cluster.control.catalog.CatalogFixtures.COLLECTION_ID;
import static io.sampo.cluster.control.catalog.CatalogFixtures.after;
import static io.sampo.cluster.control.catalog.CatalogFixtures.entry;
import static io.sampo.cluster.control.catalog.CatalogFixtures.withShards;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.CatalogCommand.Batch;
import io.sampo.cluster.control.catalog.CatalogCommand.StartTransfer;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.transfer.model.TransferMethod;
import java.util.List;
import org.junit.jupiter.api.Test;

class BatchRulesTest {
  private static StartTransfer start(int shard) {
    return new StartTransfer(
        COLLECTION_ID,
        new ShardId(shard),
        new PeerId(1),
        new PeerId(2),
        true,
        TransferMethod.SNAPSHOT);
  }

  private static CatalogCommandDecision decide(
      CatalogState state, CatalogCommand.Batchable... commands) {
    return CatalogStateMachine.decide(state, new Batch(List.of(commands)), Long.MAX_VALUE);
  }

  @Test
  void hasTheEffectOfItsCommandsInOrder() {
    var state = withShards(2);
    var open = new CatalogCommand.OpenTransfer(COLLECTION_ID, state.index() + 1);

    var batched = after(state, new Batch(List.of(start(0), start(1), open)));

    assertThat(entry(batched))
        .isEqualTo(entry(after(after(after(state, start(0)), start(1)), open)));
    assertThat(entry(batched).transfers()).hasSize(2);
  }

  @Test
  void changesNothingIfOneCommandIsRejected() {
    var decision = decide(withShards(2), start(0), start(1), start(0));

    assertThat(decision.events()).isEmpty();
    assertThat(decision.rejection().orElseThrow().text()).contains("already involved in transfer");
  }

  @Test
  void isRejectedDuringAResharding() {
    var resharding = after(withShards(2), CatalogFixtures.resize(2, 3));

    assertThat(decide(resharding, start(0)).rejection().orElseThrow().text())
        .contains("being resharded");
  }
}
