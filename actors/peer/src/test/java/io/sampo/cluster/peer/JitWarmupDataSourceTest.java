package io.sampo.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.RandomHistory;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import java.util.HashSet;
import java.util.List;
import org.junit.jupiter.api.Test;

class JitWarmupDataSourceTest {
  private static final PeerId SELF = new PeerId(1);

  @Test
  void dataMovesWhileThisPeerRecoversOrTransfersOrAnyPeerReshards() {
    var history = new RandomHistory(1);
    var verdicts = new HashSet<Boolean>();
    for (int step = 0; step < 2_000; step++) {
      var catalog = history.next();
      boolean expected =
          catalog.collections().values().stream().anyMatch(JitWarmupDataSourceTest::involvesSelf);

      assertThat(JitWarmupDataSource.isMovingData(catalog, SELF))
          .as("step %d", step)
          .isEqualTo(expected);
      verdicts.add(expected);
    }
    assertThat(verdicts).hasSize(2);
  }

  private static boolean involvesSelf(CollectionEntry entry) {
    return entry.resharding() != null
        || entry.shards().values().stream()
            .anyMatch(replicas -> replicas.get(SELF.value()) == ReplicaState.DEAD)
        || entry.transfers().stream()
            .anyMatch(transfer -> List.of(transfer.from(), transfer.to()).contains(SELF.value()));
  }
}
