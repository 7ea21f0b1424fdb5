package io.sampo.cluster.placement.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.api.cluster.BalanceReport.Step;
import io.sampo.cluster.placement.balance.core.BalanceStep;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class StepDescriberTest {
  private static final PeerId ONE = new PeerId(1);
  private static final PeerId TWO = new PeerId(2);
  private static final ReplicaId SHARD = new ReplicaId(new UUID(0, 1), new ShardId(4));

  private final StepDescriber describer = new StepDescriber(_ -> "c");

  @Test
  void namesEachStepAfterItsClusterOperation() {
    assertThat(describer.describe(new BalanceStep.Replicate(SHARD, ONE, TWO, "lost"), true))
        .isEqualTo(new Step("replicate_shard", "c", 4, null, null, 1L, 2L, null, "lost", true));
    assertThat(describer.describe(new BalanceStep.Move(SHARD, ONE, TWO, "full"), false))
        .isEqualTo(new Step("move_shard", "c", 4, null, null, 1L, 2L, null, "full", false));
    assertThat(describer.describe(new BalanceStep.Drop(SHARD, ONE, "extra"), true))
        .isEqualTo(new Step("drop_replica", "c", 4, null, null, null, null, 1L, "extra", true));
    assertThat(describer.describe(new BalanceStep.Remove(TWO, "empty"), true))
        .isEqualTo(new Step("remove_peer", null, null, null, null, null, null, 2L, "empty", true));
    var key = new ShardKey.Name("k");
    assertThat(describer.describe(new ShardSplit("c", key, 8, "large"), false))
        .isEqualTo(
            new Step("start_resharding", "c", null, 8, key, null, null, null, "large", false));
  }
}
